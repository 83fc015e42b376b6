/* A panel with the details of the selected operation: its request and response, and the messages and log lines beside it. */

class OperationPanel {

  static MAX_ROWS = 200;
  /** How far before and after an operation log lines are shown, in microseconds. */
  static LOG_MARGIN = 1e5;

  constructor() {
    this.element = $("aside", { id: "operation", hidden: true, "aria-label": "Selected operation" });
    choice.follow(row => this.show(row));
    addEventListener("keydown", event => { if (event.key === "Escape" && !this.element.hidden) choice.choose(-1); });
  }

  show(row) {
    this.element.hidden = row < 0;
    if (row < 0) return;
    const details = story.details.rows[row - story.details.firstRow], outcome = OUTCOMES[ops.outcome[row]];
    const field = (name, text) => text && [$("dt", {}, name), $("dd", {}, text)];
    this.element.replaceChildren(
      $("div", { class: "top" }, $("h2", {}, `#${ops.place[row]} ${ops.keyOf(row)} ${ops.words(row, 80)}: ${outcome}`),
        $("button", { type: "button", onclick: () => choice.choose(-1) }, "Close")),
      $("div", { class: "columns" },
        $("dl", {},
          field("client", [ops.process[row], ops.nodeOf(row)].filter(part => part !== "").join(" → ")),
          ops.last > 0 && field("time", `${seconds(ops.start[row])}, ${ops.took[row] < 0 ? "no response" : `for ${lasting(ops.took[row])}`}`),
          field("request", `${ops.functionOf(row)} ${ops.keyOf(row)} ${details?.request ?? ""}`.trim()),
          field("response", details ? `${outcome} ${details.response}`.trim() : `${outcome}; the details are only in history.ndjson`),
          field("error", details?.error),
          Object.entries(details?.metadata ?? {}).map(([name, value]) => field(name, value))),
        !story.foreign && [this.column("Messages", this.messages(row), story.explanation ? "None were captured." : "'faultline explain' captures those of a simulated run."),
          this.column("Log lines", this.logLines(row), "None at that time.")]));
  }

  column(title, rows, ifEmpty) {
    return $("div", {}, $("h3", {}, title), rows.length ? eventList(rows.slice(0, OperationPanel.MAX_ROWS)) : $("p", { class: "note" }, ifEmpty));
  }

  /** Returns the operation's own messages, and those that its node exchanged with other nodes meanwhile. */
  messages(row) {
    const node = ops.nodeOf(row), index = ops.place[row], from = ops.start[row], to = ops.end(row);
    const isBeside = message => ![message.from, message.to].includes("client") && [message.from, message.to].includes(node)
      && fromNanos(message.sentNanos) >= from && fromNanos(message.sentNanos) <= to;
    const own = story.messages.filter(message => message.operation === index);
    return [...own, ...story.messages.filter(isBeside).slice(0, OperationPanel.MAX_ROWS - own.length)].sort((a, b) => a.id - b.id)
      .map(message => ({ ...messageRow(message), ...message.operation === index && { kind: "own" } }));
  }

  logLines(row) {
    const from = ops.start[row] - OperationPanel.LOG_MARGIN, to = ops.end(row) + OperationPanel.LOG_MARGIN;
    return story.logs.lines.filter(line => line.at !== null && line.at >= from && line.at <= to)
      .map(line => ({ at: line.at, label: line.node, text: line.text, kind: line.node === ops.nodeOf(row) && "own" }));
  }
}
