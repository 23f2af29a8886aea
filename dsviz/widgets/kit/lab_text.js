// Text and code in the widgets of a lab. Everything is inserted as text, never as HTML.

// A sentence in which `backticks` mark code.
function inline(text) {
  const parts = text.split("`");
  if (parts.length % 2 === 0) return [text];
  return parts.map((part, i) => (i % 2 ? h("code", { text: part }) : part));
}

// Paragraphs, with blocks of code between lines of three backticks.
function prose(text) {
  return text.split(/^```.*\n?/m).flatMap((part, i) => {
    if (i % 2) return [codeBlock(part.trimEnd(), "Outline")];
    const paragraphs = part.split(/\n\s*\n/).filter((one) => one.trim());
    return paragraphs.map((one) => h("p", {}, ...inline(one.trim())));
  });
}

function codeBlock(text, label) {
  return h("pre", { className: "dk-code", text, tabIndex: 0, role: "group", "aria-label": label });
}

// Without a secure connection a page has no clipboard, so the code is selected instead.
function copyButton(kit, block) {
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(block.textContent);
      node.textContent = "Copied";
    } catch {
      getSelection().selectAllChildren(block);
      node.textContent = "Selected: now copy it";
    }
    kit.announce(node.textContent);
  };
  const node = button("Copy", copy, { "data-key": "copy" });
  return node;
}

function tableRow(cells, tag = "td") {
  return h("tr", {}, ...cells.map((text) => h(tag, { text })));
}
