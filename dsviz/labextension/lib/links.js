// Links between the course's notebooks, which also find a renamed or fetched lab.

import { config, panelOf } from "./page.js";

const ASSIGNMENTS = "nbgrader:open-assignment-list";
const LAB_LINK = /\/(?:files|tree|workspaces\/[^/]+(?:\/tree)?)\/(?!(?:.*\/)?solutions\/)((?:.*\/)?([\w-]+)\/\2\.ipynb)$/;
// JupyterLab's name for the command, and Notebook 7's.
const OPEN_LINK = ["rendermime:handle-local-link", "application:handle-local-link"];

// On a hub, nbgrader's Fetch puts a lab into the home folder, and Submit hands in that copy.
async function openLab({ commands, serviceManager }, slug, linked, open) {
  for (const path of [`${slug}/${slug}.ipynb`, linked]) {
    const exists = await serviceManager.contents.get(path, { content: false }).catch(() => false);
    if (exists) return open(path);
  }
  const message = `Fetch ${slug} in the Assignment List, then follow the link again. If it is not listed, it is not released yet.`;
  const actions = [{ label: "Open the Assignment List", commandId: ASSIGNMENTS }];
  return commands.execute("apputils:notify", { message, type: "info", options: { autoClose: false, actions } });
}

// The linked file, or else the copy of that lab in its folder that was saved last.
async function findLab({ contents }, slug, linked) {
  const { content: files } = await contents.get(linked.replace(/\/[^/]+$/, ""));
  if (files.some(({ path }) => path === linked)) return linked;
  const isUpdate = ({ name }) => name.startsWith(`${slug}-newer`);
  files.sort((a, b) => isUpdate(a) - isUpdate(b) || b.last_modified.localeCompare(a.last_modified));
  for (const { path } of files.filter(({ type }) => type === "notebook")) {
    const notebook = await contents.get(path).catch(() => null);
    if (notebook?.content.metadata.dsviz?.lab === slug) return path;
  }
  return linked;
}

export function followLink(app, event) {
  const link = event.composedPath().find((one) => one instanceof HTMLAnchorElement);
  if (link?.origin !== location.origin || !link.closest(".jp-Notebook")) return;
  const href = link.getAttribute("href");
  const panel = link.closest(".ds-kit") && panelOf(app.shell, link);
  // A widget's link is relative to its notebook, which the browser's address need not name.
  const target = panel && new URL(href, `${location.origin}/${panel.context.path.split("/").map(encodeURIComponent).join("/")}`);
  const [, linked, slug] = (target ? `/tree${target.pathname}` : link.pathname).match(LAB_LINK) ?? [];
  const command = OPEN_LINK.find((one) => app.commands.hasCommand(one));
  if (href.startsWith("#") || !command) return;
  const isHub = config().hubUser && app.commands.hasCommand(ASSIGNMENTS);
  const inPlace = !event.ctrlKey && !event.metaKey;
  const open = (path) => app.commands.execute(command, { path, id: link.hash });
  if (slug && (isHub || inPlace)) {
    event.preventDefault();
    // JupyterLab would follow a link in the text itself. A widget's link has to record the click.
    if (!panel) event.stopPropagation();
    const path = decodeURIComponent(linked);
    if (isHub) openLab(app, slug, path, open);
    else findLab(app.serviceManager, slug, path).catch(() => path).then(open);
  } else if (target?.pathname.endsWith(".ipynb") && inPlace) {
    event.preventDefault();
    open(decodeURIComponent(target.pathname.slice(1)));
  }
}
