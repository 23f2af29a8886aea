// Tells labs from lessons in the tabs of JupyterLab and of the browser.

const KINDS = { labs: "Lab", solutions: "Solution" };

// A lesson, its lab and its solution have one file name, which links and gradebooks rely on.
function kindOf(widget) {
  const context = widget?.context;
  if (!context?.model?.getMetadata?.("dsviz")?.lab) return undefined;
  return KINDS[context.path.split("/").at(-3)] ?? KINDS.labs;
}

export function nameBrowserTab(shell) {
  const kind = kindOf(shell.currentWidget);
  const plain = document.title.replace(/^(Lab|Solution) · /, "");
  const title = kind ? `${kind} · ${plain}` : plain;
  if (document.title !== title) document.title = title;
}

export function nameTabs(shell) {
  for (const widget of shell.widgets("main")) {
    widget.context?.ready.then(() => {
      const kind = kindOf(widget);
      // Not the label: JupyterLab renames the file when that changes.
      if (kind) widget.title.dataset = { ...widget.title.dataset, dsviz: kind };
      nameBrowserTab(shell);
    });
  }
}
