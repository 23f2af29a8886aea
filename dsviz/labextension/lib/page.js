// Lookups in the page that several parts need.

export const config = () => JSON.parse(document.getElementById("jupyter-config-data").text);

export const panelOf = (shell, node) => [...shell.widgets("main")].find((widget) => widget.context && widget.node.contains(node));
