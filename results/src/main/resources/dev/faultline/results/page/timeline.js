/* The timeline: faults, nodes, clients, throughput and latency on one time axis, with a shared zoom and cursor. The
   data, which grows with the run, is painted on a canvas only when the view changes. The cursor and the selection are
   painted on a second canvas on top. */

class Timeline {

  constructor() {
    this.begin = Math.min(ops.count ? ops.start[0] : 0, ...story.phases.map(phase => phase.at));
    this.end = Math.max(ops.last, ...story.violations.map(violation => violation.at ?? 0), ...story.faults.map(fault => fault.to ?? 0), ...story.phases.map(phase => phase.at)) || 1;
    [this.a, this.b] = [this.begin, this.end];
    this.marks = [...new Set(story.violations.map(violation => violation.at).filter(time => time !== null))];
    this.faultRows = this.packFaults();
    this.canvas = $("canvas", { role: "img", "aria-label": "Faults, nodes, clients, throughput and latency over time" });
    this.above = $("canvas", { class: "above", tabindex: 0, "aria-label": "Timeline. Arrow keys pan, plus and minus zoom, and 0 shows the whole run." });
    this.host = $("div", { id: "chart" }, this.canvas, this.above);
    this.told = $("p", { class: "told", "aria-live": "polite" }, this.hint());
    const button = (words, does, label) => $("button", { type: "button", onclick: does, "aria-label": label }, words);
    this.whole = button("Whole run", () => this.show(this.begin, this.end));
    this.element = section("run", "Timeline", "",
      $("div", { class: "tools" }, this.legend(), $("span", { class: "buttons" },
        this.marks.length > 0 && button("Go to the violation", () => this.show(this.marks[0] - 1.5e6, this.marks[0] + 1.5e6)),
        button("−", () => this.zoom(2), "Zoom out"), button("+", () => this.zoom(.5), "Zoom in"), this.whole)),
      this.host, this.told);
    this.listen();
    drawnIn(this.host, () => this.draw());
    choice.follow((row, from) => this.reveal(row, from));
  }

  hint() { return "Drag to zoom, Shift-drag to pan. Click an operation to select it on the whole page."; }

  legend() {
    return $("p", { class: "legend" }, this.marks.length > 0 && sign("s-mark", "violation"), story.faults.length > 0 && sign("s-struck", "fault"),
      !story.faults.every(acted) && sign("s-unseen", "fault with no observed effect"),
      story.leaders.length > 0 && sign("s-reign", "leader"), sign("s-ok", "ok or refused"), sign("s-failed", "failed"), sign("s-unknown", "unknown"), sign("s-median", "p50 latency"), sign("s-tail", "p99 latency"));
  }

  /** Assigns faults to rows, so that each row holds one kind of fault and no two faults in a row overlap. */
  packFaults() {
    const rows = [];
    for (const kind of new Set(story.faults.map(fault => fault.kind))) {
      const own = [];
      for (const fault of story.faults.filter(fault => fault.kind === kind)) {
        let row = own.find(row => (row.faults.at(-1).to ?? Infinity) <= fault.from);
        if (!row) own.push(row = { kind: own.length ? "" : kind, faults: [] });
        row.faults.push(fault);
      }
      rows.push(...own);
    }
    return rows;
  }

  layout() {
    const width = this.host.clientWidth, small = width < 560, lane = Math.max(2, Math.min(8, Math.floor(170 / Math.max(1, ops.lanes))));
    const nodes = story.leaders.length || story.roles.length || story.faults.some(fault => fault.nodes.length) ? story.run.nodes : [];
    const g = { width, small, left: small ? 58 : 104, right: width - (small ? 2 : 8), lane, nodes, node: nodes.length > 9 ? 14 : 20 };
    let y = this.marks.length ? 12 : 4;
    const part = (name, height, gap) => { g[name] = y; g[`${name}High`] = height; y += height + gap; };
    part("faults", this.faultRows.length * 20, this.faultRows.length ? 12 : 0);
    part("nodes", nodes.length * g.node, nodes.length ? 14 : 0);
    g.versioned = story.run.nodes.filter(node => story.versions.some(version => version.node === node));
    part("versions", g.versioned.length ? 16 + g.versioned.length * 16 : 0, g.versioned.length ? 14 : 0);
    g.shade = y - 6;
    part("clients", ops.lanes * lane, 22);
    part("rate", 70, 24);
    part("latency", 140, 0);
    g.bottom = y;
    g.height = y + (zeroMicros === null ? 40 : 54);
    return g;
  }

  x(time) { return this.g.left + (time - this.a) / (this.b - this.a) * (this.g.right - this.g.left); }
  time(x) { return this.a + (x - this.g.left) / (this.g.right - this.g.left) * (this.b - this.a); }

  draw() {
    if (!this.host.clientWidth) return;
    const g = this.g = this.layout(), ratio = Math.min(2, devicePixelRatio || 1);
    this.ratio = ratio;
    this.c = colours();
    for (const canvas of [this.canvas, this.above]) {
      canvas.width = g.width * ratio;
      canvas.height = g.height * ratio;
      canvas.style.height = `${g.height}px`;
    }
    const pen = this.pen = this.canvas.getContext("2d");
    pen.scale(ratio, ratio);
    for (const fault of story.faults.filter(acted)) this.fill(fault.from, fault.to ?? this.end, g.shade, g.bottom - g.shade, this.c["fault-wash"]);
    this.drawFaults();
    this.drawNodes();
    this.drawVersions();
    this.measure();
    this.drawClients();
    this.drawRate();
    this.drawLatency();
    this.drawAxis();
    for (const time of this.marks) if (time >= this.a && time <= this.b) {
      const x = this.x(time);
      pen.fillStyle = this.c.bad;
      pen.fillRect(x - .75, 4, 1.5, g.bottom - 4);
      pen.beginPath(); pen.moveTo(x - 6, 0); pen.lineTo(x + 6, 0); pen.lineTo(x, 9); pen.fill();
    }
    this.whole.disabled = this.b - this.a >= this.end - this.begin;
    this.drawAbove();
  }

  write(text, x, y, { colour = this.c.soft, align = "left", font = "12px" } = {}) {
    this.pen.fillStyle = colour;
    this.pen.textAlign = align;
    this.pen.font = `${font} ${this.c.text}`;
    this.pen.fillText(text, x, y);
  }

  /** Fills the visible part of a time range. Returns its [left, right] x coordinates, or null if it is out of view. */
  fill(from, to, y, height, colour) {
    const left = Math.max(this.x(from), this.g.left), right = Math.min(Math.max(this.x(to), this.x(from) + 1), this.g.right);
    if (right <= left) return null;
    if (colour) { this.pen.fillStyle = colour; this.pen.fillRect(left, y, right - left, height); }
    return [left, right];
  }

  /** Draws the first of the texts that fits between the x coordinates left and right. */
  label(texts, left, right, y, colour, font = "600 11px") {
    this.pen.font = `${font} ${this.c.text}`;
    const fitting = texts.find(text => this.pen.measureText(text).width < right - left - 7);
    if (fitting) this.write(fitting, left + 4, y, { colour, font });
  }

  drawFaults() {
    const { g, c, pen } = this;
    this.faultRows.forEach((row, i) => {
      const y = g.faults + i * 20;
      if (row.kind) this.write(row.kind, 0, y + 12, { colour: c.fault, font: g.small ? "600 11px" : "600 12px" });
      for (const fault of row.faults) {
        const seen = acted(fault), span = this.fill(fault.from, fault.to ?? this.end, y, 16, seen ? c.fault : c["fault-wash"]);
        if (!span) continue;
        if (!seen) {
          pen.strokeStyle = c.fault; pen.lineWidth = 1; pen.setLineDash([3, 2]);
          pen.strokeRect(span[0] + .5, y + .5, span[1] - span[0] - 1, 15);
          pen.setLineDash([]);
        }
        this.label([fault.description, fault.nodes.join(" "), fault.nodes.length > 1 && plural(fault.nodes.length, "node")].filter(Boolean), span[0], span[1], y + 12, seen ? c.page : c.fault);
      }
    });
  }

  /** Labels the row of a node. The first node of a role also gets a line above it and, if both fit, the role's name. */
  drawNodeName(node, y) {
    const { g, c, pen } = this, base = y + g.node / 2 + 4, role = story.roles.find(role => role.nodes.includes(node));
    pen.font = `600 12px ${c.text}`;
    const fits = story.roles.length && story.roles.every(role => pen.measureText(role.name + role.nodes[0]).width < g.left - 14);
    if (fits) this.write(node, g.left - 8, base, { align: "right" }); else this.write(node, 0, base, { colour: c.ink });
    if (role?.nodes[0] !== node) return;
    if (fits) this.write(role.name, 0, base, { colour: c.ink, font: "600 12px" });
    pen.fillStyle = c.line;
    pen.fillRect(0, y, g.right, 1);
  }

  drawNodes() {
    const { g, c, pen } = this, high = g.node - 6;
    story.run.nodes.slice(0, g.nodesHigh / g.node).forEach((node, i) => {
      const y = g.nodes + i * g.node, middle = y + g.node / 2;
      this.drawNodeName(node, y);
      this.fill(this.begin, this.end, middle - .5, 1, c.faint);
      for (const lead of story.leaders.filter(lead => lead.node === node)) {
        const span = this.fill(lead.from, lead.to ?? this.end, middle - high / 2, high, c.lead);
        if (span) this.label(lead.term == null ? ["leader"] : [`leader, term ${lead.term}`, `term ${lead.term}`], span[0], span[1], middle + 4, c.page);
      }
      for (const fault of story.faults.filter(fault => acted(fault) && fault.nodes.includes(node))) {
        const down = fault.down ? "down" : { pause: "paused", member: "removed" }[fault.kind], span = this.fill(fault.from, fault.to ?? this.end, down ? middle - high / 2 : middle + high / 2, down ? high : 3, down ? c.page : c.fault);
        if (!span || !down) continue;
        pen.strokeStyle = c.fault; pen.lineWidth = 1; pen.setLineDash(fault.kind === "pause" ? [] : [2, 2]);
        pen.strokeRect(span[0] + .5, middle - high / 2 + .5, span[1] - span[0] - 1, high - 1);
        pen.setLineDash([]);
        this.label([down], span[0], span[1], middle + 4, c.fault);
      }
      for (const refusal of story.toleratedExits.filter(refusal => refusal.node === node)) {
        const upgraded = refusal.after === "rollback" ? story.versions.find(version => version.node === node && version.from > refusal.at) : null;
        const span = this.fill(refusal.at, upgraded?.from ?? this.end, middle - high / 2, high, c["fault-wash"]);
        if (span) this.label([`exited after the ${refusal.after}`, "exited"], span[0], span[1], middle + 4, c.fault);
      }
    });
  }

  /** Draws one row for each node, which shows the version that it had at each time. */
  drawVersions() {
    const { g, c } = this;
    if (g.versioned.length) this.write("versions", 0, g.versions + 10);
    g.versioned.forEach((node, i) => {
      const y = g.versions + 16 + i * 16;
      this.write(node, 0, y + 11, { colour: c.ink });
      for (const version of story.versions.filter(version => version.node === node)) {
        const span = this.fill(version.from || this.begin, version.to ?? this.end, y, 14, version.upgraded ? c.soft : c.line);
        if (span) this.label([version.label, version.upgraded ? "new" : "old"], span[0], span[1], y + 11, version.upgraded ? c.page : c.ink);
      }
    });
  }

  /** Aggregates the visible operations, in one pass, into the data for the client, throughput and latency panels. */
  measure() {
    const { g } = this, [low, high] = ops.between(this.a, this.b), wide = g.right - g.left, pixels = Math.round(wide * this.ratio);
    const bins = Math.max(10, Math.floor(wide / (g.small ? 6 : 8))), step = (this.b - this.a) / bins;
    const m = this.m = { low, high, pixels, bins, step, good: new Uint32Array(bins), bad: new Uint32Array(bins), unknown: new Uint32Array(bins), times: new Uint32Array(bins * 256), lanes: new Uint8Array(ops.lanes * pixels), weights: new Int16Array(ops.lanes * pixels),
      latencyHigh: Math.round(g.latencyHigh * this.ratio) };
    m.points = new Uint16Array(pixels * m.latencyHigh);
    m.failures = new Uint8Array(pixels * m.latencyHigh);
    m.unknowns = new Uint8Array(pixels * m.latencyHigh);
    const scale = pixels / (this.b - this.a), size = high - low < 2000 ? Math.round(4 * this.ratio) : high - low < 40000 ? Math.round(2 * this.ratio) : high - low < 300000 ? Math.round(this.ratio) : 1;
    for (let row = low; row < high; row++) {
      const start = ops.start[row], end = ops.end(row);
      if (end < this.a) continue;
      const good = ops.outcome[row] <= REFUSED, from = Math.max(0, Math.floor((start - this.a) * scale)), to = Math.min(pixels - 1, Math.floor((end - this.a) * scale)), grade = good ? 1 : ops.outcome[row] === FAIL ? 2 : 3;
      const line = ops.lane[row] * pixels;
      for (let x = from; x <= to; x++) { // If operations share a pixel, a majority vote picks its colour.
        const at = line + x;
        if (m.lanes[at] === grade) m.weights[at]++;
        else if (m.weights[at] > 0) m.weights[at]--;
        else [m.lanes[at], m.weights[at]] = [grade, 1];
      }
      if (end > this.b || ops.took[row] < 0) continue;
      const bin = Math.min(bins - 1, Math.floor((end - this.a) / step));
      if (good) { m.good[bin]++; m.times[bin * 256 + this.bucket(ops.took[row])]++; } else { m.bad[bin]++; if (grade === 3) m.unknown[bin]++; }
      const y = Math.round(this.level(ops.took[row]) * (m.latencyHigh - 1)), grid = good ? m.points : grade === 2 ? m.failures : m.unknowns;
      for (let dx = 0; dx < size; dx++) for (let dy = 0; dy < size; dy++) {
        const at = (y - dy) * pixels + to + dx;
        if (to + dx < pixels && y >= dy && grid[at] < 255) grid[at]++;
      }
    }
  }

  /** Returns the histogram bucket of a latency. Buckets are logarithmic, each 9% wider than the previous one. */
  bucket(micros) { return Math.min(255, Math.floor(Math.log2(Math.max(1, micros)) * 8)); }

  /** Returns the vertical position of a latency on the logarithmic scale, from 0 (top) to 1 (bottom). */
  level(micros) {
    if (!this.longest) {
      const some = sampleOfDurations();
      this.shortest = Math.max(50, 10 ** Math.floor(Math.log10(Math.max(1, some[Math.floor(some.length / 100)] ?? 100))));
      this.longest = Math.max(this.shortest * 30, ops.longest) * 1.2;
    }
    return 1 - Math.min(1, Math.max(0, Math.log(Math.max(micros, 1) / this.shortest) / Math.log(this.longest / this.shortest)));
  }

  drawClients() {
    const { g, m, c, pen } = this, shades = [null, c.ok, c.failed, c.unknown], gap = g.lane > 4 ? 2 : g.lane > 2 ? 1 : 0;
    this.write("clients", 0, g.clients + 11);
    for (let lane = 0; lane < ops.lanes; lane++) {
      const y = g.clients + lane * g.lane;
      for (let x = 0, from = 0; x <= m.pixels; x++) {
        const grade = m.lanes[lane * m.pixels + from];
        if (x < m.pixels && m.lanes[lane * m.pixels + x] === grade) continue;
        if (grade) { pen.fillStyle = shades[grade]; pen.fillRect(g.left + from / this.ratio, y, (x - from) / this.ratio, g.lane - gap); }
        from = x;
      }
    }
    if (m.high - m.low < 3000) { // Separate adjacent operations with a gap at the start of each.
      pen.fillStyle = c.page;
      for (let row = m.low; row < m.high; row++) {
        const x = this.x(ops.start[row]);
        if (x > g.left) pen.fillRect(x - .5, g.clients + ops.lane[row] * g.lane, 1, g.lane - gap);
      }
    }
  }

  drawRate() {
    const { g, m, c, pen } = this, wide = (g.right - g.left) / m.bins;
    let most = 1;
    for (let bin = 0; bin < m.bins; bin++) most = Math.max(most, m.good[bin] + m.bad[bin]);
    this.write(g.small ? "ops/s" : "operations/s", 0, g.rate + 10);
    this.write(count(most / m.step * 1e6), g.left - 8, g.rate + 25, { colour: c.faint, align: "right", font: "11px" });
    for (let bin = 0; bin < m.bins; bin++) {
      const x = g.left + bin * wide, good = m.good[bin] / most * g.rateHigh, bad = m.bad[bin] / most * g.rateHigh, unknown = m.unknown[bin] / most * g.rateHigh;
      pen.fillStyle = c.ok; pen.fillRect(x, g.rate + g.rateHigh - good, wide - 1, good);
      pen.fillStyle = c.failed; pen.fillRect(x, g.rate + g.rateHigh - good - bad, wide - 1, bad);
      pen.fillStyle = c.unknown; pen.fillRect(x, g.rate + g.rateHigh - good - bad, wide - 1, unknown);
    }
    pen.fillStyle = c.line; pen.fillRect(g.left, g.rate + g.rateHigh, g.right - g.left, 1);
  }

  drawLatency() {
    const { g, m, c, pen } = this;
    this.write("latency", 0, g.latency + 10);
    this.level(1);
    for (const [time, words] of [[1e2, "0.1 ms"], [1e3, "1 ms"], [1e4, "10 ms"], [1e5, "100 ms"], [1e6, "1 s"], [1e7, "10 s"], [1e8, "100 s"]]) {
      if (time < this.shortest || time > this.longest) continue;
      const y = g.latency + this.level(time) * g.latencyHigh;
      pen.fillStyle = c.line; pen.fillRect(g.left, y, g.right - g.left, 1);
      this.write(words, g.left - 8, y + 4, { colour: c.faint, align: "right", font: "11px" });
    }
    this.paintPoints();
    this.curve(.99, c.faint, 1.2);
    this.curve(.5, c.ink, 1.8);
  }

  /** Paints the latency scatter plot. A pixel is more opaque the more operations it covers. */
  paintPoints() {
    const { g, m, c } = this, image = new ImageData(m.pixels, m.latencyHigh), rgb = colour => [1, 3, 5].map(at => parseInt(colour.slice(at, at + 2), 16));
    const good = rgb(c.ok), failed = rgb(c.failed), unknown = rgb(c.unknown);
    for (let at = 0; at < m.points.length; at++) {
      const failures = m.failures[at] + m.unknowns[at], points = m.points[at];
      if (!failures && !points) continue;
      const colour = m.unknowns[at] ? unknown : failures ? failed : good;
      image.data[at * 4] = colour[0]; image.data[at * 4 + 1] = colour[1]; image.data[at * 4 + 2] = colour[2];
      image.data[at * 4 + 3] = failures ? 230 : Math.min(255, 120 + 40 * Math.log2(points));
    }
    const sheet = $("canvas", { width: m.pixels, height: m.latencyHigh });
    sheet.getContext("2d").putImageData(image, 0, 0);
    this.pen.drawImage(sheet, g.left, g.latency, g.right - g.left, g.latencyHigh);
  }

  /** Returns a latency quantile (part is 0 to 1) of a time bin, in microseconds, or null if it has too few samples. */
  quantile(bin, part) {
    const total = this.m.good[bin];
    if (total < (part > .9 ? 20 : 3)) return null;
    let left = Math.ceil(total * part);
    for (let bucket = 0; bucket < 256; bucket++) if ((left -= this.m.times[bin * 256 + bucket]) <= 0) return 2 ** ((bucket + .5) / 8);
    return null;
  }

  curve(part, colour, width) {
    const { g, m, pen } = this, wide = (g.right - g.left) / m.bins;
    pen.strokeStyle = colour; pen.lineWidth = width; pen.lineJoin = "round";
    pen.beginPath();
    for (let bin = 0, drawing = false; bin < m.bins; bin++) {
      const time = this.quantile(bin, part);
      if (time !== null) pen[drawing ? "lineTo" : "moveTo"](g.left + (bin + .5) * wide, g.latency + this.level(time) * g.latencyHigh);
      drawing = time !== null;
    }
    pen.stroke();
  }

  drawAxis() {
    const { g, c, pen } = this, most = (g.right - g.left) / 104, span = this.b - this.a;
    const steps = [1, 2, 5].flatMap(digit => [...Array(9).keys()].map(power => digit * 10 ** power)).concat([3e7, 6e7, 12e7, 3e8, 6e8, 18e8, 36e8]).sort((a, b) => a - b);
    const step = steps.find(step => span / step <= most) ?? 72e8, digits = step >= 1e6 ? 0 : Math.min(6, Math.ceil(-Math.log10(step / 1e6)));
    pen.fillStyle = c.line; pen.fillRect(g.left, g.bottom, g.right - g.left, 1);
    for (let time = Math.ceil(this.a / step) * step; time <= this.b; time += step) {
      const x = this.x(time);
      pen.fillStyle = c.faint; pen.fillRect(x, g.bottom, 1, 5);
      const align = x > g.right - 24 ? "right" : x < g.left + 20 ? "left" : "center";
      this.write(seconds(time, digits), x, g.bottom + 18, { align });
      this.write(clock(time, digits && 3), x, g.bottom + 33, { align, colour: c.faint, font: "11px" });
    }
    if (span < this.end - this.begin) { // A scrollbar-like indicator of the visible part of the run.
      const all = g.right - g.left, y = g.height - 5;
      pen.fillStyle = c.line; pen.fillRect(g.left, y, all, 4);
      pen.fillStyle = c.soft; pen.fillRect(g.left + (this.a - this.begin) / (this.end - this.begin) * all, y, Math.max(6, span / (this.end - this.begin) * all), 4);
    }
  }

  drawAbove() {
    const pen = this.above.getContext("2d"), { g, c } = this;
    pen.setTransform(this.ratio, 0, 0, this.ratio, 0, 0);
    pen.clearRect(0, 0, g.width, g.height);
    if (choice.row >= 0) {
      const row = choice.row, from = Math.max(g.left, this.x(ops.start[row])), to = Math.min(g.right, this.x(ops.end(row)));
      if (to >= g.left && from <= g.right) {
        pen.strokeStyle = c.ink; pen.lineWidth = 2;
        pen.strokeRect(from - 2, g.clients + ops.lane[row] * g.lane - 2, Math.max(2, to - from) + 4, g.lane + 2);
        if (ops.took[row] >= 0) { pen.beginPath(); pen.arc(to, g.latency + this.level(ops.took[row]) * g.latencyHigh, 6, 0, 7); pen.stroke(); }
      }
    }
    if (this.drag?.moved && !this.drag.pans) {
      pen.globalAlpha = .18; pen.fillStyle = c.lead;
      pen.fillRect(Math.min(this.drag.from, this.hover), 0, Math.abs(this.hover - this.drag.from), g.bottom);
      pen.globalAlpha = 1;
    } else if (this.hover !== undefined && this.hover >= g.left) { pen.fillStyle = c.soft; pen.fillRect(this.hover, 0, 1, g.bottom); }
  }

  /** Zooms to a time range, clamped to the bounds of the run. */
  show(from, to) {
    const span = Math.min(this.end - this.begin, Math.max(2000, to - from));
    this.a = Math.max(this.begin, Math.min((from + to - span) / 2, this.end - span));
    this.b = this.a + span;
    this.frame ??= requestAnimationFrame(() => { this.frame = null; this.draw(); });
  }

  zoom(factor, around = (this.a + this.b) / 2) { this.show(around - (around - this.a) * factor, around + (this.b - around) * factor); }
  move(by) { this.show(this.a + by, this.b + by); }

  /** Describes the selected operation, and brings it into view if it was selected in another part of the page. */
  reveal(row, from) {
    if (row >= 0 && from !== this) {
      const start = ops.start[row], end = ops.end(row), span = this.b - this.a;
      if (start < this.a || start > this.b) this.show(start - span / 2, start + span / 2);
      else if (end - start < span / 400 && from) this.show(start - span / 40, end + span / 40);
    }
    this.told.textContent = row < 0 ? this.hint() : tellOperation(row);
    if (this.g) this.drawAbove();
  }

  /** Returns the row of the operation drawn at or near (x, y), or -1. */
  rowAt(x, y) {
    const { g, m } = this, time = this.time(x), slack = (this.b - this.a) / (g.right - g.left) * 4;
    if (y >= g.clients - 2 && y < g.clients + g.clientsHigh) {
      const lane = Math.floor((y - g.clients) / g.lane);
      let best = -1, distance = slack;
      for (let row = m.low; row < m.high; row++) {
        if (ops.lane[row] !== lane) continue;
        const away = Math.max(ops.start[row] - time, time - ops.end(row), 0);
        if (away < distance) [best, distance] = [row, away];
      }
      return best;
    }
    if (y < g.latency - 8 || y > g.bottom) return -1;
    let best = -1, distance = 144;
    for (let row = m.low; row < m.high; row++) {
      if (ops.took[row] < 0) continue;
      const dx = this.x(ops.end(row)) - x;
      if (dx * dx >= distance) continue;
      const dy = g.latency + this.level(ops.took[row]) * g.latencyHigh - y, away = dx * dx + dy * dy;
      if (away < distance) [best, distance] = [row, away];
    }
    return best;
  }

  tell(x) {
    const { m } = this, time = this.time(x), bin = Math.min(m.bins - 1, Math.max(0, Math.floor((time - this.a) / m.step))), middle = this.quantile(bin, .5);
    const lead = story.leaders.findLast(lead => lead.from <= time), faults = story.faults.filter(fault => fault.effect !== "skipped" && fault.from <= time && (fault.to ?? Infinity) >= time);
    this.told.textContent = [`${seconds(time)}${clocked(time)}`, lead && (time <= (lead.to ?? Infinity) ? `${lead.node} is leader${termOf(lead, " in")}` : "no known leader"),
      `${m.good[bin]} ok and ${m.bad[bin]} failed or unknown in ${lasting(m.step)}`, middle !== null && `p50 latency ${lasting(middle)}`, faults.map(fault => fault.description).join("; "),
      story.versions.filter(version => version.from <= time && time < (version.to ?? Infinity)).map(version => `${version.node} ${version.label}`).sort().join(", ")].filter(Boolean).join(" · ");
  }

  listen() {
    const at = event => Math.min(this.g.right, Math.max(this.g.left, event.clientX - this.above.getBoundingClientRect().left)), touches = new Map();
    const on = (name, does) => this.above.addEventListener(name, does);
    on("pointerdown", event => {
      if (event.button) return;
      touches.set(event.pointerId, at(event));
      this.above.setPointerCapture(event.pointerId);
      this.drag = { from: at(event), a: this.a, b: this.b, pans: event.shiftKey || event.pointerType !== "mouse", moved: touches.size > 1, pinch: touches.size > 1 ? [...touches.values()] : null };
    });
    on("pointermove", event => {
      this.hover = at(event);
      if (touches.has(event.pointerId)) touches.set(event.pointerId, this.hover);
      if (this.drag) {
        this.drag.moved ||= Math.abs(this.hover - this.drag.from) > 5;
        if (this.drag.pinch && touches.size > 1) this.pinch([...touches.values()]);
        else if (this.drag.pans && this.drag.moved) {
          const by = (this.drag.from - this.hover) / (this.g.right - this.g.left) * (this.drag.b - this.drag.a);
          this.show(this.drag.a + by, this.drag.b + by);
        }
      }
      this.tell(this.hover);
      this.drawAbove();
    });
    on("pointerup", event => {
      const drag = this.drag, x = at(event);
      touches.delete(event.pointerId);
      this.drag = null;
      if (!drag) return;
      if (drag.moved && !drag.pans) this.show(this.time(Math.min(drag.from, x)), this.time(Math.max(drag.from, x)));
      else if (!drag.moved) choice.choose(this.rowAt(event.clientX - this.above.getBoundingClientRect().left, event.clientY - this.above.getBoundingClientRect().top), this);
    });
    on("pointercancel", event => { touches.delete(event.pointerId); this.drag = null; });
    on("pointerleave", () => { this.hover = undefined; this.told.textContent = choice.row < 0 ? this.hint() : tellOperation(choice.row); this.drawAbove(); });
    on("dblclick", () => this.show(this.begin, this.end));
    this.above.addEventListener("wheel", event => {
      if (event.ctrlKey || event.metaKey) this.zoom(Math.exp(Math.max(-50, Math.min(50, event.deltaY)) / 100), this.time(at(event)));
      else if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) this.move(event.deltaX / (this.g.right - this.g.left) * (this.b - this.a));
      else return;
      event.preventDefault();
    }, { passive: false });
    on("keydown", event => {
      const does = { ArrowLeft: () => this.move((this.a - this.b) / 5), ArrowRight: () => this.move((this.b - this.a) / 5), "+": () => this.zoom(.5), "=": () => this.zoom(.5), "-": () => this.zoom(2), 0: () => this.show(this.begin, this.end) }[event.key];
      if (does && !event.ctrlKey && !event.metaKey) { event.preventDefault(); does(); }
    });
  }

  /** Handles pinch-to-zoom: each finger stays on the point in time that it first touched. */
  pinch([p, q]) {
    const { a, b, pinch: [first, second] } = this.drag, time = x => a + (x - this.g.left) / (this.g.right - this.g.left) * (b - a);
    if (Math.abs(p - q) < 10) return;
    const scale = (time(second) - time(first)) / (q - p), from = time(first) - (p - this.g.left) * scale;
    if (scale > 0) this.show(from, from + (this.g.right - this.g.left) * scale);
  }
}
