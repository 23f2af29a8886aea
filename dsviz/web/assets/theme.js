// Runs before the page is painted. It gives the site its own part of the browser's storage, and
// chooses the light or the dark theme for all parts of the page.

(() => {
  // Sites on one host share a storage, so each key gets this site's path. That is done in Storage
  // itself because the theme and the player have keys too. Properties still reach the real keys.
  //
  // Earlier releases wrote keys without a path, which may belong to any site on the host. So each
  // site reads such a key until it has its own, never changes it, and hides it with an empty one.
  const site = new URL("..", document.currentScript.src).pathname;
  const { getItem, setItem, removeItem } = Storage.prototype;
  Object.assign(Storage.prototype, {
    getItem(key) {
      return (getItem.call(this, `${site} ${key}`) ?? getItem.call(this, key)) || null;
    },
    setItem(key, text) {
      setItem.call(this, `${site} ${key}`, text);
    },
    removeItem(key) {
      if (getItem.call(this, key) === null) removeItem.call(this, `${site} ${key}`);
      else this.setItem(key, "");
    },
  });

  // The theme's scripts fail where the browser denies storage, so they get one that keeps nothing.
  for (const name of ["localStorage", "sessionStorage"]) {
    try {
      window[name].getItem("mode");
    } catch {
      Object.defineProperty(window, name, { value: { getItem: () => null, setItem() {}, removeItem() {} } });
    }
  }

  // Without a remembered position, the theme scrolls the sidebar to the current page.
  sessionStorage.removeItem("sidebar-scroll-top");

  const root = document.documentElement;
  const mode = localStorage.getItem("mode") ?? "auto";
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  Object.assign(root.dataset, { mode, theme: mode === "auto" ? system : mode });

  // Widgets follow the attribute that JupyterLab sets.
  const tellWidgets = () => document.body?.setAttribute("data-jp-theme-light", root.dataset.theme !== "dark");
  new MutationObserver(tellWidgets).observe(root, { attributeFilter: ["data-theme"], childList: true });
})();
