/* The filterable list of operations. Only the visible lines are in the DOM, so it scrolls smoothly even with a million
   operations. */

class HistoryBrowser {

  static LINE = 26;
  /**
   * The maximum list height in pixels, since browsers limit element heights. Longer lists scroll proportionally faster.
   */
  static HIGHEST = 8e6;

  constructor() {
    this.input = $("input", { type: "search", id: "filter", autocomplete: "off", spellcheck: "false", placeholder: "k3 write failed >500ms 12.4s..13s", "aria-label": "Filter operations", oninput: () => this.soon() });
    this.found = $("p", { class: "note", "aria-live": "polite" });
    this.lines = $("div", { class: "lines", role: "rowgroup" });
    this.spacer = $("div", { class: "spacer" });
    this.window = $("div", { class: "window", tabindex: 0, role: "grid", "aria-label": "Operations", onscroll: () => this.draw(), onkeydown: event => this.key(event) }, this.spacer, this.lines);
    const key = story.violations[0]?.key, slow = this.slow();
    const quick = [["All", ""], ["Failed", "failed"], ["Unknown", "unknown"], slow && [`Slower than ${lasting(slow)}`, `>${Math.round(slow / 1e3)}ms`], key && !/\s/.test(key) && [`Key ${key}`, key]].filter(Boolean);
    this.element = section("history", "Operations", "",
      $("div", { class: "tools" }, this.input, $("span", { class: "buttons" }, quick.map(([words, filter]) => $("button", { type: "button", onclick: () => this.filter(filter, false) }, words)))),
      this.found,
      $("div", { class: `line heads ${zeroMicros === null ? "clockless" : ""}`, "aria-hidden": "true" }, ["#", "start (s)", "UTC", "latency", "client", "node", "key", "operation", "outcome"].map(head => $("span", {}, head))),
      this.window);
    this.rows = null;
    this.seek("");
    new ResizeObserver(() => this.draw()).observe(this.window);
    choice.follow((row, from) => { if (from !== this) this.reveal(row); this.draw(); });
  }

  /** Returns the p99 latency in microseconds, rounded down to one significant digit, or 0 if it is below 2 ms. */
  slow() {
    const some = sampleOfDurations(), tail = some[Math.floor(some.length * .99)] ?? 0, unit = 10 ** Math.floor(Math.log10(Math.max(1, tail)));
    return tail < 2000 ? 0 : Math.floor(tail / unit) * unit;
  }

  /** Applies a filter. If show is true, also scrolls this section into view and focuses the filter field. */
  filter(text, show = true) {
    this.input.value = text;
    this.seek(text);
    if (show) { this.element.scrollIntoView({ behavior: "smooth" }); this.input.focus({ preventScroll: true }); }
  }

  soon() {
    clearTimeout(this.wait);
    this.wait = setTimeout(() => this.seek(this.input.value), ops.count > 1e5 ? 150 : 0);
  }

  seek(text) {
    const tests = text.trim().split(/\s+/).filter(Boolean).map(term => this.test(term));
    if (!tests.length) this.rows = null;
    else {
      const rows = new Int32Array(ops.count);
      let found = 0;
      for (let row = 0; row < ops.count; row++) if (tests.every(test => test(row))) rows[found++] = row;
      this.rows = rows.slice(0, found);
    }
    const length = this.length();
    this.found.textContent = length === ops.count ? `${plural(length, "operation")}. Filter by operation, key, node, value, outcome, #index, client (c5), time range or latency.`
      : length ? `${count(length)} of ${plural(ops.count, "operation")}` : "No operation matches all terms. Examples: k3 write n2 failed timeout #120 c5 >500ms <2ms 12.4s..13s";
    this.spacer.style.height = `${Math.min(HistoryBrowser.HIGHEST, length * HistoryBrowser.LINE)}px`;
    this.window.scrollTop = 0;
    this.window.setAttribute("aria-rowcount", length);
    this.draw();
  }

  /** Parses one filter term into a predicate on rows. */
  test(term) {
    const micros = (number, unit) => number * { s: 1e6, ms: 1e3, us: 1, "µs": 1 }[unit || "s"];
    let match;
    if ((match = /^#(\d+)$/.exec(term))) return row => ops.place[row] === Number(match[1]);
    if ((match = /^[cp](\d+)$/.exec(term)) && !ops.names.keys.includes(term)) return row => ops.process[row] === Number(match[1]);
    if ((match = /^([<>])([\d.]+)(s|ms|us|µs)$/.exec(term))) {
      const limit = micros(match[2], match[3]);
      return match[1] === ">" ? row => ops.took[row] < 0 || ops.took[row] > limit : row => ops.took[row] >= 0 && ops.took[row] < limit;
    }
    if ((match = /^([\d.]+?)s?\.\.([\d.]+)s?$/.exec(term))) return row => ops.start[row] <= match[2] * 1e6 && ops.end(row) >= match[1] * 1e6;
    return this.word(term.toLowerCase());
  }

  word(term) {
    const exact = names => names.map(name => name.toLowerCase() === term), like = names => names.map(name => name !== "" && name.toLowerCase().startsWith(term));
    const [f, key, node, error, outcome] = [like(ops.names.functions), exact(ops.names.keys), exact(ops.names.nodes), like(ops.names.errors), OUTCOMES.map(name => name === term || name === `${term}ed`)];
    const named = [f, key, node, error, outcome].some(names => names.includes(true));
    if (named) return row => f[ops.f[row]] || key[ops.key[row]] || node[ops.node[row]] || error[ops.error[row]] || outcome[ops.outcome[row]];
    const values = new Uint8Array(ops.count), begins = ops.valuesUntil(ops.count - 1), text = ops.text.toLowerCase(), inside = letter => letter !== undefined && /[\p{L}\d]/u.test(letter);
    for (let at = text.indexOf(term), row = 0; at >= 0; at = text.indexOf(term, at + 1)) {
      if (inside(text[at - 1]) || inside(text[at + term.length])) continue;
      let high = ops.count;
      while (row < high) { const middle = (row + high + 1) >> 1; if (begins[middle] <= at) row = middle; else high = middle - 1; }
      values[row] = 1;
    }
    return row => values[row] === 1;
  }

  length() { return this.rows ? this.rows.length : ops.count; }
  rowOf(line) { return this.rows ? this.rows[line] : line; }

  /** Returns the index of the first visible line for the current scroll position. It may be fractional. */
  first() {
    const room = this.window.scrollHeight - this.window.clientHeight, last = this.length() - Math.floor(this.window.clientHeight / HistoryBrowser.LINE);
    return room <= 0 || last <= 0 ? 0 : Math.min(last, this.window.scrollTop / room * last);
  }

  draw() {
    const first = Math.floor(this.first()), lines = Math.ceil(this.window.clientHeight / HistoryBrowser.LINE) + 1, shown = [];
    for (let line = first; line < Math.min(this.length(), first + lines); line++) shown.push(this.line(this.rowOf(line), line));
    this.lines.style.transform = `translateY(${this.window.scrollTop}px)`;
    this.lines.replaceChildren(...shown);
  }

  line(row, number) {
    const error = ops.errorOf(row), grade = ["", "quiet", "failed", "unsure"][ops.outcome[row]];
    return $("div", { class: `line ${row === choice.row ? "on" : ""} ${zeroMicros === null ? "clockless" : ""}`, role: "row", "aria-rowindex": number + 1, "aria-selected": row === choice.row ? "true" : "false", title: ops.words(row), onclick: () => choice.choose(row, this) },
      [`${ops.place[row]}`, (ops.start[row] / 1e6).toFixed(3), clock(ops.start[row]), ops.took[row] < 0 ? "no response" : lasting(ops.took[row]), `${ops.process[row]}`, ops.nodeOf(row), ops.keyOf(row), ops.words(row, 200)].map(text => $("span", { role: "gridcell" }, text)),
      $("span", { role: "gridcell", class: grade }, OUTCOMES[ops.outcome[row]] + (error && ops.outcome[row] !== REFUSED ? ` (${error})` : "")));
  }

  lineOf(row) { return this.rows ? placeOf(this.rows, row) : row; }

  reveal(row) {
    if (row < 0) return;
    let line = this.lineOf(row);
    if (line < 0) { this.filter("", false); line = row; }
    const fit = Math.floor(this.window.clientHeight / HistoryBrowser.LINE), room = this.window.scrollHeight - this.window.clientHeight, first = this.first();
    if (line < first || line >= first + fit - 1) this.window.scrollTop = Math.max(0, line - fit / 2) / Math.max(1, this.length() - fit) * room;
  }

  key(event) {
    const by = { ArrowDown: 1, ArrowUp: -1, PageDown: 12, PageUp: -12, Home: -Infinity, End: Infinity }[event.key];
    if (!by || !this.length()) return;
    event.preventDefault();
    const line = choice.row < 0 ? -1 : this.lineOf(choice.row), next = Math.max(0, Math.min(this.length() - 1, line + by));
    const row = this.rowOf(next);
    this.reveal(row);
    choice.choose(row, this);
  }
}
