// What the course needs of JupyterLab before any cell has run. It imports nothing, so it is written
// in the form that JupyterLab loads (a module federation container), and needs no build.
(() => {
  const here = document.currentScript.src;
  const KINDS = { labs: "Lab", solutions: "Solution" };
  const ASSIGNMENTS = "nbgrader:open-assignment-list";
  const LAB_LINK = /\/(?:files|tree|workspaces\/[^/]+(?:\/tree)?)\/(?!(?:.*\/)?solutions\/)((?:.*\/)?([\w-]+)\/\2\.ipynb)$/;

  const config = () => JSON.parse(document.getElementById("jupyter-config-data").text);

  function addStyles() {
    for (const name of ["tabs.css", "pictures.css"]) {
      const link = document.createElement("link");
      document.head.append(Object.assign(link, { rel: "stylesheet", href: new URL(name, here) }));
    }
  }

  // A lesson, its lab and its solution have one file name, which links and gradebooks rely on.
  function kindOf(widget) {
    const context = widget?.context;
    if (!context?.model?.getMetadata?.("dsviz")?.lab) return undefined;
    return KINDS[context.path.split("/").at(-3)] ?? KINDS.labs;
  }

  function nameBrowserTab(shell) {
    const kind = kindOf(shell.currentWidget);
    const plain = document.title.replace(/^(Lab|Solution) · /, "");
    const title = kind ? `${kind} · ${plain}` : plain;
    if (document.title !== title) document.title = title;
  }

  function nameTabs(shell) {
    for (const widget of shell.widgets("main")) {
      widget.context?.ready.then(() => {
        const kind = kindOf(widget);
        // Not the label: JupyterLab renames the file when that changes.
        if (kind) widget.title.dataset = { ...widget.title.dataset, dsviz: kind };
        nameBrowserTab(shell);
      });
    }
  }

  // The terminal's own startup files may have put another Python first. No notebook has a say in
  // what is typed.
  async function goOnCall(commands) {
    const { staticDir = "" } = config();
    const prefix = staticDir.match(/^(\/[^']*)\/share\/jupyter\//)?.[1];
    const line = `${prefix ? `PATH='${prefix}/bin':"$PATH" ` : ""}python -m dsviz oncall\r`;
    const terminal = await commands.execute("terminal:create-new");
    terminal.content.session.send({ type: "stdin", content: [line] });
  }

  // On a hub, nbgrader's Fetch puts a lab into the home folder, and Submit hands in that copy.
  async function openLab({ commands, serviceManager }, slug, linked, id) {
    for (const path of [`${slug}/${slug}.ipynb`, linked]) {
      const exists = await serviceManager.contents.get(path, { content: false }).catch(() => false);
      if (exists) return commands.execute("rendermime:handle-local-link", { path, id });
    }
    const message = `Fetch ${slug} in the Assignment List, then follow the link again. If it is not listed, it is not released yet.`;
    const actions = [{ label: "Open the Assignment List", commandId: ASSIGNMENTS }];
    return commands.execute("apputils:notify", { message, type: "info", options: { autoClose: false, actions } });
  }

  function followLabLink(app, event) {
    const link = event.composedPath().find((one) => one instanceof HTMLAnchorElement);
    if (link?.origin !== location.origin || !link.closest(".jp-Notebook") || !app.commands.hasCommand(ASSIGNMENTS)) return;
    const [, linked, slug] = link.pathname.match(LAB_LINK) ?? [];
    if (!slug || link.getAttribute("href").startsWith("#") || !config().hubUser) return;
    event.preventDefault();
    // JupyterLab would follow a link in the text itself. A widget's link has to record the click.
    if (!link.closest(".ds-kit")) event.stopPropagation();
    openLab(app, slug, decodeURIComponent(linked), link.hash);
  }

  function activate(app) {
    const { commands, shell, restored } = app;
    addEventListener("click", (event) => followLabLink(app, event), true);
    addStyles();
    addEventListener("dsviz:on-call", () => goOnCall(commands));
    shell.currentChanged?.connect(() => nameTabs(shell));
    restored.then(() => nameTabs(shell));
    const titles = new MutationObserver(() => nameBrowserTab(shell));
    titles.observe(document.querySelector("title"), { childList: true });
  }

  const plugin = { id: "dsviz:course", autoStart: true, activate };
  window._JUPYTERLAB ??= {};
  window._JUPYTERLAB.dsviz = {
    init() {},
    get: async () => () => ({ __esModule: true, default: plugin }),
  };
})();
