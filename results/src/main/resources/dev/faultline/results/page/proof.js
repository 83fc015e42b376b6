/* The evidence for a violation: a space-time diagram of the operations that prove it, next to a chronological list of
   the events in that period. */

const pen = document.createElement("canvas").getContext("2d");
function textWidth(text, font = "12.5px") {
  pen.font = `${font} ${colours().text}`;
  return pen.measureText(text).width;
}

class Proof {
  static MAX_FAULT_ROWS = 16;


  constructor(violation, number) {
    this.violation = violation;
    this.number = number;
    this.rows = ops.last > 0 ? violation.proof : [];
    this.marked = new Map();
    this.element = this.framed(
      violation.cycles.map(svg => $("figure", { class: "cycle wide" }, $("img", { src: `data:image/svg+xml;base64,${svg}`, alt: `The cycle: ${violation.claim}` }),
        $("figcaption", {}, "Each arrow shows why one transaction must precede the next. The arrows form a cycle, so no valid order exists."))),
      this.rows.length > 0 && this.picture(),
      violation.lines.length > 0 && violation.checker !== "rules" && (this.rows.length || violation.cycles.length
        ? $("details", {}, $("summary", {}, "Explanation from the checker"), $("pre", {}, violation.lines.join("\n")))
        : $("pre", {}, violation.lines.join("\n"))));
    choice.follow(row => this.mark(row));
  }

  /** Wraps the content in a section for the first violation, or in a collapsed details element for the others. */
  framed(...parts) {
    return this.number ? $("details", { class: "also" }, $("summary", {}, capital(this.violation.claim)), $("p", { class: "note" }, this.note()), parts)
      : section("violation", "Evidence", this.note(), parts);
  }

  note() {
    const { proof, proofLeftOut, key } = this.violation, all = proof.length + proofLeftOut;
    if (!all && this.violation.checker === "commands") return "From the output of the test commands. Times in a recorded history are not those of the timeline.";
    if (!all) return `Reported by the ${this.violation.checker} checker.`;
    if (this.violation.checker === "rules" && this.violation.lines.length) return this.violation.lines.join(" ");
    return `${plural(all, "operation")}${key ? ` on ${key}` : ""}.${proofLeftOut ? ` Only ${proof.length} are drawn.` : ""}`;
  }

  picture() {
    this.from = Math.min(...this.rows.map(row => ops.start[row]));
    this.to = Math.max(...this.rows.map(row => ops.outcome[row] === INFO ? ops.start[row] : ops.end(row)), this.from + 1000);
    this.bad = this.violation.last;
    this.faults = story.faults.filter(fault => acted(fault) && fault.from < this.to && (fault.to ?? Infinity) > this.from);
    const struck = Math.min(this.from, ...this.faults.map(fault => fault.from)); // A leader deposed by a fault may not know it yet.
    this.leads = story.leaders.filter(lead => lead.from < this.to && (lead.to ?? Infinity) > struck);
    this.others = this.rowsBeside();
    this.host = $("div", { class: "drawing" });
    drawnIn(this.host, () => this.draw());
    return $("div", {}, this.legend(), $("div", { class: "proof" }, $("div", {}, this.host, this.scale()), this.list()),
      story.logs.lines.length > 0 && $("p", { class: "note" }, $("a", { href: "#logs" }, "See what the nodes logged at this time")));
  }

  legend() {
    return $("p", { class: "legend" }, sign("s-proof", "operation"), sign("s-bad", "impossible result"),
      this.others.length > 0 && sign("s-other", "other operations on this key"), this.leads.length > 0 && sign("s-lead", "leader"),
      this.faults.length > 0 && sign("s-fault", `affected by a fault${this.faults.length > Proof.MAX_FAULT_ROWS ? ` (the first ${Proof.MAX_FAULT_ROWS} of ${this.faults.length} are labelled)` : ""}`));
  }

  scale() {
    const box = $("input", { type: "checkbox", onchange: () => { this.exact = box.checked; this.draw(); } });
    return $("p", { class: "note" }, $("label", {}, box, " Draw to scale"), " (by default, short gaps are widened to make the order visible)");
  }

  /** Returns up to 300 other operations on the same keys during the period of the evidence. */
  rowsBeside() {
    const keys = new Set(this.rows.map(row => ops.key[row]).filter(key => key > 0)), proof = new Set(this.rows), rows = [];
    const [low, high] = ops.between(this.from, this.to);
    for (let row = low; row < high && rows.length < 300; row++)
      if (keys.has(ops.key[row]) && !proof.has(row) && ops.end(row) > this.from) rows.push(row);
    return rows;
  }

  laneOf(row) { return ops.nodeOf(row) || `client ${ops.process[row]}`; }

  lanes() {
    const used = new Set([...this.rows.map(row => this.laneOf(row)), ...this.leads.map(lead => lead.node), ...this.faults.flatMap(fault => fault.nodes)]);
    const known = story.run.nodes.length > 7 ? story.run.nodes.filter(node => used.has(node)) : story.run.nodes;
    const nodes = this.rows.some(row => ops.nodeOf(row)) ? known : [];
    return [...new Set([...nodes, ...this.rows.map(row => this.laneOf(row))])];
  }

  /**
   * Builds the mapping from times to x coordinates. Unless drawing to scale, it keeps a minimum gap between consecutive
   * events so that their order is visible.
   */
  axis(left, right) {
    const moments = [this.from, this.to, ...this.rows.flatMap(row => [ops.start[row], ops.end(row)]), ...this.faults.flatMap(fault => [fault.from, fault.to ?? Infinity]), ...this.leads.map(lead => lead.from)];
    const marks = [...new Set(moments.filter(time => time >= this.from && time <= this.to))].sort((a, b) => a - b);
    const least = this.exact ? 0 : Math.min(46, (right - left) * .6 / Math.max(1, marks.length - 1)), free = right - left - 20 - least * (marks.length - 1);
    const places = [];
    marks.forEach((time, i) => places.push(i ? places[i - 1] + least + free * (time - marks[i - 1]) / (this.to - this.from) : left + 8));
    const x = time => {
      if (time < this.from) return left;
      if (time > this.to) return right;
      const i = Math.max(1, marks.findIndex(mark => mark >= time));
      return places[i - 1] + (places[i] - places[i - 1]) * (time - marks[i - 1]) / (marks[i] - marks[i - 1] || 1);
    };
    return { x, marks };
  }

  /** Assigns a lane's operation bars and their labels to lines, so that none overlap. */
  pack(lane, x, left, right) {
    const taken = [], longest = Math.max(12, Math.floor((right - left) / 8));
    return this.rows.filter(row => this.laneOf(row) === lane).map(row => {
      const words = ops.words(row, longest), begin = x(ops.start[row]), end = ops.outcome[row] === INFO ? right : Math.max(begin + 3, x(ops.end(row)));
      const width = textWidth(words, "600 12.5px") + 6, turned = begin + width > right, from = turned ? Math.min(begin, right - width) : begin, to = Math.max(end, from + width);
      let line = taken.findIndex(spans => spans.every(([a, b]) => to + 6 < a || from - 6 > b));
      if (line < 0) line = taken.push([]) - 1;
      taken[line].push([from, to]);
      return { row, words, begin, end, line, label: from };
    });
  }

  draw() {
    const width = Math.max(300, this.host.clientWidth), small = width < 520, left = small ? 58 : 92, right = width - 4, { x, marks } = this.axis(left, right);
    const lanes = this.lanes().map(name => ({ name, bars: this.pack(name, x, left, right) }));
    const strip = this.faults.slice(0, Proof.MAX_FAULT_ROWS), top = strip.length * 22 + (this.violation.newest === null ? 8 : 26);
    let y = top;
    for (const lane of lanes) {
      lane.y = y;
      lane.height = Math.max(44, 12 + 34 * Math.max(1, ...lane.bars.map(bar => bar.line + 1)));
      y += lane.height;
    }
    const svg = $("svg", { width, height: y + 42, viewBox: `0 0 ${width} ${y + 42}`, role: "group", "aria-label": this.violation.claim });
    const hatch = `cut-${this.number}`;
    svg.append($("defs", {}, $("pattern", { id: hatch, width: 7, height: 7, patternUnits: "userSpaceOnUse", patternTransform: "rotate(45)" },
      $("line", { x1: 0, y1: 0, x2: 0, y2: 7, stroke: "var(--fault)", "stroke-width": 1.6, opacity: .42 }))));
    for (const lane of lanes) this.ground(svg, lane, x, left, right, hatch);
    svg.append($("line", { x1: 0, x2: right, y1: y, y2: y, stroke: "var(--line)" }));
    strip.forEach((fault, i) => this.fault(svg, fault, i * 22, x, right));
    this.ticks(svg, marks, x, y);
    if (this.violation.newest !== null) this.argument(svg, x, top, y, right);
    this.marked.clear();
    for (const lane of lanes) for (const bar of lane.bars) svg.append(this.bar(bar, lane));
    this.host.replaceChildren(svg);
    this.mark(choice.row);
  }

  ground(svg, lane, x, left, right, hatch) {
    svg.append($("line", { x1: 0, x2: right, y1: lane.y, y2: lane.y, stroke: "var(--line)" }));
    const leads = this.leads.filter(lead => lead.node === lane.name);
    for (const lead of leads) {
      const from = x(lead.from), to = x(lead.to ?? Infinity);
      svg.append($("rect", { x: from, y: lane.y + 1, width: Math.max(1, to - from), height: lane.height - 1, fill: "var(--lead-wash)" }, $("title", {}, `${lead.node} was leader${termOf(lead, " in")}, first observed at ${seconds(lead.from)}`)));
    }
    for (const fault of this.faults.filter(fault => fault.nodes.includes(lane.name))) {
      const from = x(fault.from), to = x(fault.to ?? Infinity);
      svg.append($("rect", { x: from, y: lane.y + 1, width: Math.max(1, to - from), height: lane.height - 1, fill: `url(#${hatch})` }, $("title", {}, fault.description)));
    }
    svg.append($("text", { x: 0, y: lane.y + 18, "font-weight": 650 }, lane.name));
    if (leads.length) svg.append($("text", { x: 0, y: lane.y + 33, class: "lead" }, leads[0].term == null ? "leader" : `term ${[...new Set(leads.map(lead => lead.term))].slice(-2).join(", ")}`));
    for (const row of this.others.filter(row => this.laneOf(row) === lane.name)) {
      const from = x(ops.start[row]), to = x(ops.end(row));
      svg.append($("rect", { class: "other", x: from, y: lane.y + lane.height - 6, width: Math.max(2, to - from), height: 3, onclick: () => choice.choose(row) }, $("title", {}, `${ops.words(row)}, ${OUTCOMES[ops.outcome[row]]}`)));
    }
  }

  fault(svg, fault, y, x, right) {
    const label = shortened(fault.description, Math.floor(right / 7.3));
    const from = x(fault.from), to = x(fault.to ?? Infinity), words = textWidth(label, "600 12.5px") + 14;
    svg.append($("rect", { x: from, y: y + 1, width: Math.max(2, to - from), height: 18, fill: "var(--fault-wash)" }), $("rect", { x: from, y: y + 1, width: 2, height: 18, fill: "var(--fault)" }),
      $("text", { x: words < right - from ? from + 8 : Math.max(0, from - words), y: y + 14, class: "fault" }, label));
  }

  /** Draws a vertical line where the newer write was acknowledged. Reads that start after it must see that write. */
  argument(svg, x, top, bottom, right) {
    const newest = this.violation.newest, at = x(ops.end(newest)), words = `${ops.words(newest, 24)} acknowledged: later reads must see it`, fits = at + textWidth(words) + 8 < right;
    svg.append($("line", { x1: at, x2: at, y1: top - 16, y2: bottom, stroke: "var(--ink)", "stroke-width": 1.4, "stroke-dasharray": "2 4" }),
      $("text", { x: fits ? at + 6 : at - 6, y: top - 7, "text-anchor": fits || at < right / 2 ? "start" : "end", class: "halo" }, words));
  }

  ticks(svg, marks, x, y) {
    let free = -Infinity;
    const half = zeroMicros === null ? 28 : 40;
    for (const time of marks) {
      const at = x(time), turned = at + half > this.host.clientWidth;
      svg.append($("line", { x1: at, x2: at, y1: y, y2: y + 4, stroke: "var(--faint)" }));
      if (at - (turned ? 2 * half : half) < free) continue;
      free = at + half;
      const anchor = turned ? "end" : "middle";
      svg.append($("text", { x: at, y: y + 18, class: "time", "text-anchor": anchor }, seconds(time)),
        $("text", { x: at, y: y + 33, class: "time faint", "text-anchor": anchor }, clock(time)));
    }
  }

  bar(bar, lane) {
    const { row } = bar, bad = row === this.bad, y = lane.y + 6 + bar.line * 34, open = ops.outcome[row] === INFO, colour = bad ? "var(--bad)" : "var(--ink)";
    const choose = () => choice.choose(row, this);
    const node = $("g", { class: "bar", tabindex: 0, role: "button", "aria-label": `${ops.words(row)}, ${seconds(ops.start[row])}, ${OUTCOMES[ops.outcome[row]]}`,
      onclick: choose, onkeydown: event => { if (event.key === "Enter" || event.key === " ") { event.preventDefault(); choose(); } }, onpointerenter: () => this.mark(row), onpointerleave: () => this.mark(choice.row) },
      $("rect", { x: bar.begin, y: y + 16, width: bar.end - bar.begin, height: 11, rx: 2, fill: open ? "var(--page)" : colour, stroke: colour, "stroke-width": open ? 1.3 : 0, "stroke-dasharray": open ? "4 3" : null }),
      $("text", { x: bar.label, y: y + 11, class: "halo", "font-weight": 600, style: `fill:${colour}` }, bar.words), $("title", {}, tellOperation(row)));
    this.marked.set(row, [...(this.marked.get(row) ?? []), node]);
    return node;
  }

  /** Names an operation's outcome. "ok" would suggest that a rule's query had the right result. */
  outcomeOf(row) {
    if (row === this.bad && this.violation.checker === "rules") return "violates the rule";
    return ops.outcome[row] === INFO ? "outcome unknown" : OUTCOMES[ops.outcome[row]];
  }

  list() {
    const lines = [], margin = 5e5;
    const add = (at, node, words, kind, row = -1) => lines.push({ at, node, words, kind, row });
    const who = row => ops.nodeOf(row) || `c${ops.process[row]}`, knowsNodes = this.rows.some(row => ops.nodeOf(row));
    for (const row of this.rows) {
      const bad = row === this.bad, asked = ops.functionOf(row) === "read" ? "read" : ops.words(row, 80);
      add(ops.start[row], who(row), `${asked} invoked`, bad ? "op bad" : "op", row);
      if (ops.took[row] >= 0) add(ops.end(row), who(row), `${ops.words(row, 80)}: ${this.outcomeOf(row)}`, bad ? "op bad end" : "op", row);
    }
    for (const fault of story.faults.filter(fault => fault.effect !== "skipped")) {
      if (fault.from <= this.to + margin && (fault.to ?? Infinity) >= this.from) add(fault.from, "", fault.description, "fault");
      if (fault.to !== null && fault.to >= this.from - margin && fault.to <= this.to + margin) add(fault.to, "", fault.endDescription, "fault");
    }
    const next = story.leaders.find(lead => lead.from > this.to);
    for (const lead of [...this.leads, next].filter(Boolean)) add(lead.from, lead.node, `observed as leader${termOf(lead, " in")}`, "lead");
    // If the end of a term was not recorded, it extends to the start of the next term. That is not a real event.
    const ended = lead => lead.to !== null && lead.to <= this.to + margin && !story.leaders.some(next => next.from === lead.to);
    for (const lead of this.leads.filter(ended)) add(lead.to, lead.node, `no longer leader${termOf(lead, " of")}`, "lead");
    lines.sort((a, b) => a.at - b.at);
    this.items = new Map();
    const list = $("ol", { tabindex: 0, "aria-label": "Events in time order" }, lines.map(line => {
      const item = $("li", { class: line.kind, onclick: () => line.row >= 0 && choice.choose(line.row, this) },
        $("time", {}, (line.at / 1e6).toFixed(3)), $("time", {}, clock(line.at)), $("span", {}, line.node), $("span", {}, line.words));
      if (line.row >= 0) this.items.set(line.row, [...(this.items.get(line.row) ?? []), item]);
      return item;
    }));
    requestAnimationFrame(() => { list.scrollTop = Math.max(0, (this.items.get(this.bad ?? this.rows[0])?.at(-1)?.offsetTop ?? 0) - list.clientHeight + 80); });
    return $("div", { class: `log ${zeroMicros === null ? "clockless" : ""}` }, $("p", { class: "cols" }, $("span", {}, "time (s)"), $("span", {}, zeroMicros === null ? "" : "UTC"), $("span", {}, knowsNodes ? "node" : "client"), $("span", {}, "event")), list);
  }

  mark(row) {
    for (const [marked, nodes] of this.marked) nodes.forEach(node => node.classList.toggle("on", marked === row));
    for (const [marked, items] of this.items ?? []) items.forEach(item => item.classList.toggle("on", marked === row));
  }
}

/** Returns a one-line description of an operation. */
function tellOperation(row) {
  const node = ops.nodeOf(row), error = ops.errorOf(row);
  return [`${ops.words(row)}${ops.keyOf(row) ? ` of ${ops.keyOf(row)}` : ""}`,
    `${OUTCOMES[ops.outcome[row]]}${error ? ` (${error})` : ""}`,
    `client ${ops.process[row]}${node ? ` at ${node}` : ""}`,
    ops.last > 0 && `${seconds(ops.start[row])}${clocked(ops.start[row])}`,
    ops.took[row] >= 0 ? ops.last > 0 && `took ${lasting(ops.took[row])}` : "no response",
    `#${ops.place[row]}`].filter(Boolean).join(" · ");
}
