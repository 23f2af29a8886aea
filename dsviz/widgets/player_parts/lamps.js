// ---- What checks say: a lamp each, its bar along the time axis, and a sentence --------------------

import { ruler, textWidth } from "./canvas.js";
import { keepsSecret, sinceOf } from "./failure.js";
import { FONT, h, ms } from "./helpers.js";
import { shapePath } from "./icons.js";
import { wrapped } from "./labels.js";
import { jumpToVerdict } from "./marking.js";

/** The name of a check as a reader sees it. Most have no label, nor do those in older saved pages. */
export function titleOf(verdict) {
  return verdict.label || verdict.check;
}

export class Lamps {
  constructor(axis) {
    this.axis = axis;
    this.buttons = h("div", { class: "ds-expert" });
    this.sentences = h("div", { class: "ds-expert", "aria-hidden": "true" }); // the lamps say them too
    this.tops = [];
    axis.box.append(this.buttons, this.sentences);
  }

  get verdicts() {
    return this.axis.player.run.verdicts;
  }

  build() {
    const { player } = this.axis;
    this.buttons.replaceChildren(...this.verdicts.map((verdict, i) =>
      h("button", {
        type: "button", class: "ds-lamp", "aria-pressed": "false", onclick: () => jumpToVerdict(player, i),
      }, h("i"), h("span", {}, titleOf(verdict))),
    ));
    this.sentences.replaceChildren(...this.verdicts.map((verdict) => {
      const said = ["violated", "undecided"].includes(verdict.status);
      const text = (verdict.at === null ? "" : `${ms(sinceOf(verdict))}: `) + verdict.sentence;
      return h("p", { class: `ds-sentence ds-${verdict.status}`, hidden: !said }, text);
    }));
  }

  /** Place all below `top`; returns where they end. */
  arrange(top) {
    this.tops = [];
    this.verdicts.forEach((verdict, i) => {
      this.tops.push(top);
      top += this.nameHeight(verdict) + (verdict.tall ?? verdict.status !== "ok" ? 14 * this.linesOf(i) : 0);
    });
    [...this.buttons.children].forEach((lamp, i) => {
      Object.assign(lamp.style, { top: `${this.tops[i]}px`, width: `${this.axis.gutter - 14}px`, height: `${this.nameHeight(this.verdicts[i]) + 2}px` });
    });
    this.placeSentences();
    return top;
  }

  /** A name that is too long for the gutter wraps. */
  nameHeight(verdict) {
    return 4 + 14 * wrapped(titleOf(verdict), this.axis.gutter - 42, `400 12px ${FONT}`).length;
  }

  /** On a phone a sentence takes several lines. Elsewhere one, so that a verdict moves nothing. */
  linesOf(index) {
    const { width } = this.axis;
    ruler.font = `600 12px ${FONT}`;
    return width > 600 ? 1 : Math.ceil((1.12 * textWidth(ruler, this.sentences.children[index].textContent)) / (width - 36));
  }

  /** Sentences begin below their moments, or end at the axis' end; the longest begin before the axis.
      They lie over the lines that cross them. */
  placeSentences() {
    const { gutter, width } = this.axis;
    ruler.font = `600 12px ${FONT}`;
    this.verdicts.forEach((verdict, i) => {
      const sentence = this.sentences.children[i];
      if (sentence.hidden) return;
      const wide = Math.min(Math.ceil(textWidth(ruler, sentence.textContent)) + 5, width - 32);
      const left = Math.min(Math.max(this.axis.x(sinceOf(verdict) ?? 0) - 6, gutter - 2), width - 20 - wide);
      Object.assign(sentence.style, { left: `${left}px`, top: `${this.tops[i] + this.nameHeight(verdict) - 1}px`, width: `${wide}px`, whiteSpace: this.linesOf(i) > 1 ? "normal" : "" });
    });
  }

  /** The verdict whose rows are at this height of the axis, or -1. */
  at(y) {
    return this.tops.findLastIndex((top) => y >= top);
  }

  /** Draw along the axis when each was kept. */
  draw(ctx, c) {
    const { axis } = this;
    const { duration } = axis.player.run;
    this.verdicts.forEach((verdict, i) => {
      const y = this.tops[i] + 8;
      const bar = (from, to, colour) => {
        ctx.fillStyle = colour;
        ctx.fillRect(axis.x(from), y, axis.x(to) - axis.x(from), 4);
      };
      if (keepsSecret(axis.player, verdict) || (verdict.status === "ok" && axis.player.guide.stops.length)) {
        bar(0, duration, c.line);
        return;
      }
      if (verdict.status === "ok") bar(0, duration, c.green);
      if (verdict.status === "undecided") bar(0, duration, c.amber);
      if (verdict.status === "pending") bar(0, duration, c.line);
      if (verdict.status !== "violated") return;
      bar(0, sinceOf(verdict), c.green);
      bar(sinceOf(verdict), duration, c.vermilion);
      shapePath(ctx, "triangle", axis.x(sinceOf(verdict)), y + 2, 7);
      ctx.fillStyle = c.vermilion;
      ctx.fill();
      ctx.lineWidth = 1.5;
      ctx.strokeStyle = c.background;
      ctx.stroke();
    });
  }

  /** A lamp shows what is known at this moment: green until the violation, then not. */
  update(t) {
    this.verdicts.forEach((verdict, i) => {
      const lamp = this.buttons.children[i];
      const state = verdict.status === "violated" && t < sinceOf(verdict) ? "ok" : verdict.status;
      const secret = state !== verdict.status; // the violation is still to come
      const label = `${titleOf(verdict)}: ${secret ? "holding so far." : `${verdict.status}. ${verdict.sentence}`}`;
      if (lamp.title !== label) {
        lamp.title = label;
        lamp.setAttribute("aria-label", label);
        this.sentences.children[i].style.visibility = secret ? "hidden" : "";
      }
      const light = lamp.firstChild;
      if (light.dataset.state !== state) {
        light.dataset.state = state;
        light.className = `ds-${state}`;
        light.style.color = `var(--ds-${{ ok: "green", violated: "vermilion", undecided: "amber", pending: "edge" }[state]})`;
      }
      const pressed = String(this.axis.player.marked.verdict === i);
      if (lamp.getAttribute("aria-pressed") !== pressed) lamp.setAttribute("aria-pressed", pressed);
    });
  }
}
