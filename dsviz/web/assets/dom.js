// Small helpers for elements and files.

export const element = (tag, className, textContent, more) => Object.assign(document.createElement(tag), { className, textContent }, more);

export const button = (className, text, onclick) => element("button", className, text, { type: "button", onclick });

export const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Let the browser save `content` as a file. */
export function download(name, content) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  element("a", "", "", { download: name, href }).click();
}

/** Ask the reader for a file, and call `use` with it unless they cancel. */
export function chooseFile(accept, use) {
  const input = element("input", "", "", { type: "file", accept, hidden: true });
  input.oncancel = () => input.remove();
  input.onchange = () => {
    input.remove();
    use(input.files[0]);
  };
  document.body.append(input);
  input.click();
}
