// The end of a lab. A widget cannot save its notebook, so it asks dsviz/labextension to.

async function saveAndGrade(kit) {
  if (!kit.isLive) return kit.send("_grade"); // which says what to do
  const detail = {};
  kit.root.dispatchEvent(new CustomEvent("dsviz:save", { bubbles: true, detail }));
  kit.local.problem = "";
  kit.local.saving = true;
  try {
    if (detail.saved) kit.send("_grade", await detail.saved);
    else kit.local.problem = `This button cannot save the notebook from here. Save it yourself, and run this in a new cell, with your file's name: ${kit.state.command}`;
  } catch {
    kit.local.problem = "The notebook has unsaved changes, so it was not graded. Save it, under another name if necessary, and try again.";
  }
  kit.local.saving = false;
  if (kit.local.problem) kit.draw();
}

const dateOf = (seconds) => new Date(seconds * 1000).toLocaleString("en-US", { dateStyle: "medium", timeStyle: "short" });

function view(kit) {
  const progress = kit.isLive && kit.state.progress;
  const result = progress ? null : kit.state.bookmark;
  const stopped = !progress && (kit.state.stopped || kit.state.progress);
  const onclick = () => progress || kit.local.saving || saveAndGrade(kit);
  const grade = button("Save and grade", onclick, { primary: result?.status !== "passed", "aria-disabled": String(Boolean(progress)), "data-key": "grade" });
  kit.root.setAttribute("aria-label", "Your grade");
  kit.root.classList.add("dk-check");
  kit.root.dataset.status = result?.status ?? "";
  const parts = [
    h("div", { className: "dk-row" }, grade, h("span", { className: "dk-soft", text: progress || "It usually takes less than half a minute, and you can repeat it." })),
    kit.local.problem && h("p", { className: "dk-problem", role: "alert", text: kit.local.problem }),
    stopped && h("p", { className: "dk-problem", role: "alert", text: "Grading was stopped before it finished." }),
    result && h("p", { className: "dk-tally" }, h("b", { className: "dk-verdict", text: result.title })),
    result && h("p", { className: "dk-soft dk-tally", text: `Graded on ${dateOf(result.time)}.` }),
    result && h("pre", { className: "dk-report dk-tally", tabIndex: 0, text: result.report }),
    kit.state.isLast && nextRow(kit, result?.status === "passed"),
  ];
  kit.root.append(...parts.filter(Boolean));
  kit.announce(result?.title);
}
