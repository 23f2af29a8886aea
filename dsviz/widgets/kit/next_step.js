// The end of a page: where the learner's path goes on.

function view(kit) {
  kit.root.setAttribute("aria-label", "Your path");
  kit.root.append(nextRow(kit));
}
