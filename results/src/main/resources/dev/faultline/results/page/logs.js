/* The logs of all nodes, merged by time with the faults and the violation, and searchable. */

class LogView {

  constructor() {
    const lines = [...story.logs.lines.map(line => ({ ...line, kind: "" })), ...this.events()];
    lines.sort((a, b) => (a.at ?? -Infinity) - (b.at ?? -Infinity) || 0);
    this.rows = lines.map(line => ({ line, lower: `${line.node} ${line.text}`.toLowerCase(), element: this.row(line) }));
    this.input = $("input", { type: "search", autocomplete: "off", spellcheck: "false", placeholder: "Search the logs", "aria-label": "Search the node logs", oninput: () => this.search() });
    this.node = $("select", { "aria-label": "Node", onchange: () => this.search() },
      $("option", { value: "" }, "all nodes"), this.nodeOptions());
    this.found = $("p", { class: "note", "aria-live": "polite" });
    this.list = $("ol", { tabindex: 0, "aria-label": "Node logs" }, this.rows.map(row => row.element));
    this.violation = this.rows.find(row => row.line.kind === "bad");
    this.element = section("logs", "Node logs", "Merged by time, with the faults and violations in between.",
      $("div", { class: "tools" }, this.input, $("span", { class: "buttons" }, this.node,
        this.violation && $("button", { type: "button", onclick: () => this.reveal(this.violation) }, "Go to the violation"))),
      this.found, this.list);
    this.search();
    if (this.violation) requestAnimationFrame(() => this.reveal(this.violation));
  }

  /** The choices of the node filter, grouped by role. The value of a choice lists its nodes. */
  nodeOptions() {
    const option = (nodes, text) => $("option", { value: nodes.join(" ") }, text);
    const others = [...new Set(story.logs.lines.map(line => line.node))].filter(node => !story.roles.some(role => role.nodes.includes(node)));
    return [story.roles.map(role => $("optgroup", { label: role.hasClients ? `${role.name} (gets the clients)` : role.name },
      role.nodes.length > 1 && option(role.nodes, `all of ${role.name}`), role.nodes.map(node => option([node], node)))), others.sort().map(node => option([node], node))];
  }

  /** Faults and violations, as lines that give the logs their context. */
  events() {
    const faults = story.faults.filter(fault => fault.effect !== "skipped").flatMap(fault => [
      { at: fault.from, text: fault.description }, fault.to !== null && { at: fault.to, text: fault.endDescription }]);
    return [
      ...faults.filter(Boolean).map(line => ({ ...line, node: "", kind: "fault" })),
      ...story.violations.filter(violation => violation.at !== null).map(violation => ({ at: violation.at, node: "", text: violation.claim, kind: "bad" }))];
  }

  row(line) {
    const timed = line.at !== null;
    return $("li", { class: line.kind, ondblclick: () => this.reveal(this.rows.find(row => row.line === line)) },
      $("time", {}, timed ? (line.at / 1e6).toFixed(3) : ""), $("time", {}, timed ? clock(line.at) : ""), $("b", {}, line.node), $("span", {}, line.text));
  }

  /** Shows the log lines that contain every word of the search. Faults and violations stay visible. */
  search() {
    const words = this.input.value.toLowerCase().split(/\s+/).filter(Boolean), node = this.node.value, total = story.logs.lines.length;
    let matches = 0;
    for (const { line, lower, element } of this.rows.filter(row => !row.line.kind)) {
      element.hidden = (node !== "" && !node.split(" ").includes(line.node)) || !words.every(word => lower.includes(word));
      if (!element.hidden) matches++;
    }
    this.list.scrollTop = 0;
    const omitted = story.logs.omitted ? ` ${count(story.logs.omitted)} more, further from ${this.violation ? "the violation" : "the end of the run"}, are only in the logs directory beside this page.` : "";
    this.found.textContent = (matches === total ? `${plural(total, "line")}.` : `${count(matches)} of ${plural(total, "line")} match. Double-click a line to see it in context.`) + omitted;
  }

  /** Clears any search and scrolls to a row, leaving most of the space for the lines before it. */
  reveal(row) {
    if (!this.input.value && !this.node.value && row !== this.violation) return;
    this.input.value = this.node.value = "";
    this.search();
    this.list.querySelector(".on")?.classList.remove("on");
    if (!row.line.kind) row.element.classList.add("on");
    this.list.scrollTop = row.element.offsetTop - this.list.clientHeight * .7;
  }
}
