// Facts about a notebook's cells that several parts need. These take models, except for the last two.

export const sourceOf = (cell) => cell.sharedModel.getSource();

export const outputsOf = ({ outputs }) => Array.from({ length: outputs?.length ?? 0 }, (_, index) => outputs.get(index));

export const hasFailed = (cell) => outputsOf(cell).some(({ type }) => type === "error");

export const codeCells = (notebook) => [...notebook.cells].filter(({ type }) => type === "code");

export const isLab = (notebook) => Boolean(notebook.getMetadata("dsviz")?.lab);

export const isCheck = (cell) => /^check\(/m.test(sourceOf(cell));

/** Whether a notebook uses the course. Any other one is left to Jupyter. */
export const isOurs = (notebook) => Boolean(notebook) && [...notebook.cells].some((cell) => sourceOf(cell).includes("dsviz"));

/** Whether several cells have this id. After a cut, JupyterLab's Duplicate keeps the original's. */
export const isSharedId = (notebook, id) => [...notebook.cells].filter((cell) => cell.id === id).length > 1;

export const cellById = (panel, id) => panel.content.widgets.find((cell) => cell.model.id === id);

export const hasSeveralSelected = (notebook) => notebook.widgets.some((cell) => cell !== notebook.activeCell && notebook.isSelected(cell));
