// The form in which JupyterLab loads an extension (a module federation container), written by hand
// so that it needs no build. This folder is not called static/, because browsers are told to keep
// such files for a year, and would miss an update.
(() => {
  const plugin = new URL("plugin.js", document.currentScript.src);
  window._JUPYTERLAB ??= {};
  window._JUPYTERLAB.dsviz = {
    init() {},
    async get() {
      const module = await import(plugin);
      return () => ({ __esModule: true, default: module.default });
    },
  };
})();
