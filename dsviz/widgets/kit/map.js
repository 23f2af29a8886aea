// The map of concepts: rows from what needs nothing down to what builds on most.

function view(kit) {
  const { concepts, rows, chosen, next } = kit.state;
  const first = concepts.find((one) => one.number === next);
  kit.root.setAttribute("aria-label", "Map of the concepts");
  kit.root.classList.add("dk-map");
  const ground = h("div", { className: "dk-ground", style: `--rows: ${rows}` });
  ground.append(ways(kit));
  for (const one of concepts) ground.append(station(kit, one));
  const done = concepts.filter((one) => one.share >= 1).length;
  kit.root.append(
    h(
      "div",
      { className: "dk-head" },
      h("span", { className: "dk-tag", text: "Map" }),
      h("span", { className: "dk-soft" }, h("span", { className: "dk-of-ways", text: "Lines lead down to what builds on it. " }), `${done} of ${concepts.length} done.`),
      first ? h("b", { text: `${done ? "Next" : "First"}, of those that are ready: ${first.number} ${first.title}` }) : "",
    ),
    ground,
    about(kit, concepts.find((one) => one.number === chosen)),
  );
}

const STEP = 62; // px from row to row
const TALL = 40; // px of a station

function middle(one) {
  return [11 + one.column * 78, one.row * STEP + TALL / 2];
}

const HALF = 11.5; // % of the width that a station may take to each side of its middle

/** The way from one station to another: past those in the rows between, not behind them. */
function between([x1, y1], [x2, y2], concepts) {
  const down = y2 > y1 ? 1 : -1;
  const half = (down * TALL) / 2;
  let [x, y] = [x1, y1 + half];
  let path = `M${x},${y}`;
  const bendTo = (nx, ny) => {
    const bend = (ny - y) / 2;
    path += ` C${x},${y + bend} ${nx},${ny - bend} ${nx},${ny}`;
    [x, y] = [nx, ny];
  };
  for (let row = y1 + down * STEP; (y2 - row) * down > 1; row += down * STEP) {
    bendTo(gap(x, row, concepts), row - half);
    y = row + half;
    path += ` L${x},${y}`;
  }
  bendTo(x2, y2 - half);
  return path;
}

/** The place in a row that is nearest to x and has no station. */
function gap(x, y, concepts) {
  const taken = concepts.map(middle).filter((spot) => Math.abs(spot[1] - y) < 1).map((spot) => spot[0]);
  const free = (at) => at >= 0 && at <= 100 && taken.every((spot) => Math.abs(spot - at) >= HALF);
  const near = [x, ...taken.flatMap((spot) => [spot - HALF - 1, spot + HALF + 1])].filter(free);
  return near.sort((a, b) => Math.abs(a - x) - Math.abs(b - x))[0] ?? x;
}

function ways(kit) {
  const { edges, concepts, rows, chosen } = kit.state;
  const by = Object.fromEntries(concepts.map((one) => [one.number, one]));
  const high = (rows - 1) * STEP + TALL;
  const svg = s("svg", { class: "dk-ways", viewBox: `0 0 100 ${high}`, preserveAspectRatio: "none", "aria-hidden": "true" });
  const near = (a, b) => a === chosen || b === chosen;
  const sorted = [...edges].sort((one, other) => near(one[0], one[1]) - near(other[0], other[1]));
  for (const [a, b, hard] of sorted) {
    const [x1, y1] = middle(by[a]);
    const [x2, y2] = middle(by[b]);
    if (!hard && !near(a, b)) continue;
    if (y1 === y2) {
      const low = y1 + TALL / 2;
      svg.append(
        s("path", {
          d: `M${x1},${low} C${x1},${low + 14} ${x2},${low + 14} ${x2},${low}`,
          "vector-effect": "non-scaling-stroke",
          class: "dk-way dk-near dk-dashed",
        }),
      );
      continue;
    }
    const way = s("path", {
      d: between([x1, y1], [x2, y2], concepts),
      "vector-effect": "non-scaling-stroke",
      class: `dk-way${near(a, b) ? " dk-near" : ""}${hard ? "" : " dk-dashed"}`,
    });
    svg.append(way);
  }
  return svg;
}

function station(kit, one) {
  const { chosen, concepts } = kit.state;
  const [x, y] = middle(one);
  const needed = concepts.find((other) => other.number === chosen).after.includes(one.number);
  const leads = one.after.includes(chosen);
  const state = one.share >= 1 ? "done" : one.share > 0 ? "begun" : one.there ? "there" : "planned";
  const words = { done: "done", begun: `${Math.round(one.share * 100)} % done`, there: "not begun", planned: "not written yet" };
  const node = h(
    "button",
    {
      type: "button",
      className: "dk-station",
      style: `left: ${x}%; top: ${y}px; --share: ${one.share}; order: ${one.row}`,
      "data-state": state,
      "data-near": String(needed || leads),
      "aria-pressed": String(one.number === chosen),
      "aria-label": `${one.number} ${one.title}, ${words[state]}`,
      "data-key": one.number,
      onclick: () => kit.send("choose", { number: one.number }),
      onkeydown: (event) => walk(kit, one, event),
    },
    h("b", { text: one.number }),
    h("span", { text: one.title }),
    state === "done" ? h("i", { text: "✓", "aria-hidden": "true" }) : "",
  );
  node.tabIndex = one.number === chosen ? 0 : -1;
  return node;
}

// Arrow keys go to the nearest station in that direction.
function walk(kit, from, event) {
  const way = { ArrowUp: [0, -1], ArrowDown: [0, 1], ArrowLeft: [-1, 0], ArrowRight: [1, 0] }[event.key];
  if (!way) return;
  event.preventDefault();
  const [x, y] = [from.column * 10, from.row];
  const ahead = kit.state.concepts
    .map((one) => ({ one, dx: one.column * 10 - x, dy: one.row - y }))
    .filter(({ dx, dy }) => (way[0] ? dy === 0 && dx * way[0] > 0 : dy * way[1] > 0))
    .sort((a, b) => (way[0] ? Math.abs(a.dx) - Math.abs(b.dx) : Math.abs(a.dy) * 20 + Math.abs(a.dx) - Math.abs(b.dy) * 20 - Math.abs(b.dx)));
  if (!ahead.length) return;
  const { number } = ahead[0].one;
  kit.root.querySelector(`[data-key="${number}"]`).focus();
  kit.send("choose", { number });
}

function about(kit, one) {
  const { concepts } = kit.state;
  const names = (found) => found.map((other) => `${other.number} ${other.title}`).join(", ");
  const after = concepts.filter((other) => one.after.includes(other.number));
  const leads = concepts.filter((other) => other.after.includes(one.number));
  const row = (label, text) => (text ? [h("dt", { text: label }), h("dd", { text })] : []);
  return h(
    "div",
    { className: "dk-about" },
    h("p", {}, h("b", { text: `${one.number} ${one.title}` }), `: ${one.line}${/[.?!]$/.test(one.line) ? "" : "."}`),
    h(
      "dl",
      { className: "dk-pair" },
      ...row("Builds on", names(after) || "nothing: start here if you like"),
      ...row("Leads to", names(leads)),
      ...row("Thread", one.threads.join(", ")),
      ...row("You", one.parts.map(([name, done, of]) => `${name} ${done} of ${of}`).join(" · ")),
    ),
    ...one.dives.map(([slug, title, why]) =>
      h(
        "p",
        {},
        h("a", { href: `deep-dives/${slug}/1-build-it.ipynb`, target: "_blank", text: `Deep dive ${title}` }),
        `: ${why}.`,
      ),
    ),
    one.there
      ? h("a", { className: "dk-btn dk-primary", href: `${one.slug}.ipynb`, target: "_blank", text: "Open the lesson", "data-key": "open" })
      : h("span", { className: "dk-soft", text: "This lesson is not written yet." }),
  );
}
