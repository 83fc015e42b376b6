/* The sections that `faultline explain` adds to a run's report. Its data has times in nanoseconds. */

const fromNanos = nanos => nanos / 1e3;
const shortened = (text, length) => text.length > length ? `${text.slice(0, length - 1)}…` : text;

/** Describes an unusual delivery, like Message.deliveryNote in Java. Returns an empty string for a normal one. */
function fateOf({ sentNanos, arrivedNanos, readNanos }) {
  if (arrivedNanos === null) return "lost";
  if (arrivedNanos - sentNanos > 1e8) return `delayed ${lasting(fromNanos(arrivedNanos - sentNanos))}`;
  if (readNanos === null) return "never read";
  return readNanos - arrivedNanos > 1e8 ? `read after ${lasting(fromNanos(readNanos - arrivedNanos))}` : "";
}

/** Lists rows that each have a time in microseconds or null, a label, a text and optionally a class. */
const eventList = rows => $("ol", { class: "events" }, rows.map(({ at, label, text, kind }) =>
  $("li", { class: kind }, $("time", {}, at === null ? "" : (at / 1e6).toFixed(3)), $("b", {}, label), $("span", {}, text))));

function messageRow(message) {
  const fate = fateOf(message);
  return { at: fromNanos(message.sentNanos), label: `${message.from} → ${message.to}`, text: (fate ? `[${fate}] ` : "") + message.text, kind: fate && "fault" };
}

const logRow = (line, prefix = "") => ({ at: line.nanos === null ? null : fromNanos(line.nanos), label: line.node, text: prefix + line.text });

function explanationSections({ notes, operations, causes, branchPoints, onset, trace, logs, violationNanos }) {
  return [
    notes.length > 0 && $("div", { class: "advice", id: "notes" }, $("h2", {}, "Limits of this explanation"), $("ul", {}, notes.map(note => $("li", {}, note)))),
    operations.some(operation => operation.observations.length) && handlingSection(operations),
    causes.length > 0 && causeSection(causes),
    branchPoints.length > 0 && branchSection(branchPoints, onset, fromNanos(violationNanos)),
    trace?.messages.length > 0 && new SequenceDiagram(trace, violationNanos).element,
    trace && diskSection(trace),
    trace && codeSection(trace),
    relevantLogSection(logs)];
}

/** Shows the application's frames of a stack, and the others on request. */
const stackView = ({ frames, applicationFrames }) => applicationFrames.length > 0 && applicationFrames.length < frames.length
  ? $("div", {}, $("pre", {}, applicationFrames.join("\n")),
    $("details", {}, $("summary", {}, `With ${plural(frames.length - applicationFrames.length, "library frame")}`), $("pre", {}, frames.join("\n"))))
  : $("pre", {}, frames.join("\n"));

function likelyCauseSection({ likelyCause, operations, trace }) {
  const { inferred, observations, faults, messages, logLines, exception } = likelyCause;
  const operation = operations.find(each => each.index === likelyCause.operation), stack = trace?.stacks[0];
  return observations.length + faults.length + messages.length + logLines.length > 0 && section("likely-cause", "Likely cause",
    inferred ? "The finding names no single operation. This one is a guess." : "",
    exception && $("pre", {}, `${exception.node}: ${exception.lines.join("\n  ")}`),
    operation && $("p", {}, $("a", { href: `#op=${operation.index}`, onclick: () => choice.choose(ops.rowAt(operation.index)) }, `#${operation.index} ${operation.summary}`)),
    observations.length > 0 && $("p", { class: "claim" }, observations.join(" ")),
    faults.length > 0 && $("ul", {}, faults.map(fault => $("li", {}, fault))),
    messages.length > 0 && eventList([...messages].sort((a, b) => a.id - b.id).map(messageRow)),
    stack?.applicationFrames.length > 0 && [$("h3", {}, stack.title), stackView(stack)],
    logLines.length > 0 && $("details", {}, $("summary", {}, "What the application logged"), eventList(logLines.map(line => logRow(line)))));
}

const handlingSection = operations => section("handling", "What the nodes did", "Between each request of the evidence and its response.",
  table(["operation", "observations"], operations.map(({ index, summary, impossible, observations }) => [
    $("a", { href: `#op=${index}`, class: impossible && "bad", onclick: () => choice.choose(ops.rowAt(index)) }, `#${index} ${summary}`), observations.join(" ")])));

function causeSection(causes) {
  const counts = rate => rate.runs ? `${rate.failures} of ${rate.runs}` : "no runs";
  const method = causes.some(cause => cause.conclusion === "decisive")
    ? "All runs lack the later faults, which might do the same damage. Some also lack this one."
    : "Each fault is removed alone.";
  return section("causes", "What was necessary", `${method} The other runs keep it, and make other random choices from the same moment on.`,
    table(["conclusion", "fault", "#failures with it", "#failures without it"],
      causes.map(cause => [$("b", {}, cause.conclusion), [cause.fault, cause.otherViolations > 0 && $("small", {}, `${cause.otherViolations} without it have another violation`)], counts(cause.with), counts(cause.without)]),
      row => ({ class: causes[row].conclusion === "unnecessary" && "quiet" })));
}

function branchSection(points, onset, violationAt) {
  const host = $("div", { class: "drawing" });
  drawnIn(host, () => {
    const width = host.clientWidth, left = 48, right = width - 24, top = 26, bottom = 186, first = fromNanos(points[0].nanos);
    const x = at => left + 14 + (right - left - 14) * (at - first) / Math.max(1, violationAt - first), y = share => bottom - (bottom - top) * share;
    const spots = points.map(({ nanos, rate }) => ({ at: fromNanos(nanos), rate, x: x(fromNanos(nanos)), y: y(rate.failures / rate.runs) }));
    let lastLabel = -Infinity;
    host.replaceChildren($("svg", { width, height: bottom + 40, role: "img", "aria-label": onset },
      story.faults.filter(fault => acted(fault) && fault.from < violationAt).map(fault => {
        const from = Math.max(left, x(fault.from)), to = x(Math.min(fault.to ?? violationAt, violationAt));
        return $("rect", { x: from, y: top, width: Math.max(2, to - from), height: bottom - top, fill: "var(--fault-wash)" }, $("title", {}, fault.description));
      }),
      [0, .5, 1].map(share => [$("line", { x1: left, x2: right, y1: y(share), y2: y(share), stroke: "var(--line)" }),
        $("text", { class: "time", x: left - 8, y: y(share) + 4, "text-anchor": "end" }, `${share * 100}%`)]),
      $("line", { x1: right, x2: right, y1: top - 8, y2: bottom, stroke: "var(--bad)", "stroke-width": 2 }),
      $("text", { class: "time", x: right, y: top - 13, "text-anchor": "end" }, `violation at ${seconds(violationAt)}`),
      $("path", { d: spots.map((spot, i) => `${i ? "L" : "M"}${spot.x} ${spot.y}`).join(""), fill: "none", stroke: "var(--faint)" }),
      spots.map(({ at, rate, x, y: middle }) => {
        const hasRoom = x - lastLabel > 56;
        if (hasRoom) lastLabel = x;
        return $("g", { class: "branch" }, $("title", {}, `${seconds(at)}: ${rate.failures} of ${rate.runs} branches fail (95% interval: ${percent(rate.low)} to ${percent(rate.high)})`),
          $("path", { d: `M${x - 4} ${y(rate.low)}h8M${x} ${y(rate.low)}V${y(rate.high)}M${x - 4} ${y(rate.high)}h8`, stroke: "var(--lead)", "stroke-width": 1.5 }),
          $("circle", { cx: x, cy: middle, r: 4.5, fill: "var(--lead)" }),
          hasRoom && [$("text", { class: "time", x, y: bottom + 18, "text-anchor": "middle" }, seconds(at)), $("text", { class: "time", x, y: bottom + 33, "text-anchor": "middle" }, `${rate.failures} of ${rate.runs}`)]);
      })));
  });
  return section("branches", "When it became inevitable", "The share of branches from each time that fail, with 95% confidence intervals. Faults are shaded.", $("p", { class: "claim" }, onset), host);
}

/** Draws messages as arrows between the lifelines of the clients and the nodes, one row per message. */
class SequenceDiagram {

  static ROW = 24;
  static MAX_ROWS = 1500;

  constructor(trace, violationNanos) {
    this.trace = trace;
    this.interval = story.messages.filter(message => message.sentNanos >= trace.fromNanos && message.sentNanos <= violationNanos
      && (message.operation !== null || ![message.from, message.to].includes("client"))).slice(-SequenceDiagram.MAX_ROWS);
    this.parties = [...new Set(["client", ...story.run.nodes, ...trace.messages.flatMap(message => [message.from, message.to])])];
    this.all = $("input", { type: "checkbox", onchange: () => this.draw() });
    this.host = $("div", { class: "drawing sequence" });
    this.details = $("p", { class: "told", "aria-live": "polite" }, "Point at a message to see all of it. Click one of a client to select its operation.");
    drawnIn(this.host, () => this.draw());
    this.element = section("messages", "Messages", `The ${trace.messages.length} most relevant of ${count(trace.messageCount)} since ${seconds(fromNanos(trace.fromNanos))}.`,
      $("div", { class: "tools" }, $("label", {}, this.all, ` Show ${this.interval.length < trace.messageCount ? "the last" : "all"} ${count(this.interval.length)}`),
        $("span", { class: "note" }, `Beside this page: ${trace.files.join(", ")}`)),
      this.host, this.details);
  }

  rows() {
    const messages = this.all.checked ? this.interval : this.trace.messages, from = fromNanos(this.trace.fromNanos), to = fromNanos(story.explanation.violationNanos);
    const faults = story.faults.filter(acted).flatMap(fault => [{ at: fault.from, fault: fault.description }, { at: fault.to, fault: fault.endDescription }]);
    return [
      ...this.trace.diskCalls.map(call => ({ at: fromNanos(call.nanos), call })),
      ...messages.map(message => ({ at: fromNanos(message.sentNanos), message })),
      ...[...faults, ...this.trace.powerLosses.map(loss => ({ at: fromNanos(loss.nanos), fault: `${loss.node} loses unsynced data` }))].filter(({ at }) => at !== null && at >= from && at <= to)
    ].sort((a, b) => a.at - b.at);
  }

  draw() {
    const rows = this.rows(), { ROW } = SequenceDiagram, width = Math.max(this.host.clientWidth - 16, 640), height = ROW * (rows.length + 1) + 8;
    const gap = Math.min(84, width * .4 / this.parties.length), lane = party => 84 + gap * this.parties.indexOf(party), textLeft = lane(this.parties.at(-1)) + 28;
    const label = (y, text, kind) => $("text", { x: textLeft, y: y + 4, class: `label ${kind}` }, shortened(text, Math.floor((width - textLeft) / 7.3)));
    const impossible = story.explanation.operations.find(operation => operation.impossible)?.index;
    this.host.replaceChildren($("svg", { width, height, role: "img", "aria-label": "Sequence diagram" },
      this.parties.map(party => [$("text", { x: lane(party), y: 14, "text-anchor": "middle", "font-weight": 600 }, party),
        $("line", { x1: lane(party), x2: lane(party), y1: 22, y2: height, stroke: "var(--line)", "stroke-width": 2 })]),
      rows.map(({ at, message, call, fault }, i) => {
        const y = ROW * (i + 1.6), time = $("text", { class: "time", x: 50, y: y + 4, "text-anchor": "end" }, (at / 1e6).toFixed(3));
        if (fault) return $("g", {}, $("rect", { x: 0, y: y - ROW / 2 + 1, width, height: ROW - 2, fill: "var(--fault-wash)" }), time, label(y, fault, "fault"));
        if (call) return $("g", {}, time, $("rect", { x: lane(call.node) - 5, y: y - 5, width: 10, height: 10, fill: "var(--soft)" }), label(y, `${call.node} disk: ${call.text}`, "faint"));
        const { text } = messageRow(message), fate = fateOf(message), isWrong = message.operation === impossible && message.to === "client";
        return $("g", { class: `message ${message.arrivedNanos === null ? "lost" : ""}`,
          onpointerenter: () => { this.details.textContent = this.describe(message); },
          onclick: () => message.operation !== null && choice.choose(ops.rowAt(message.operation)) },
        $("rect", { x: 0, y: y - ROW / 2, width, height: ROW }), time,
        this.arrow(lane(message.from), lane(message.to), y, message, isWrong ? "--bad" : fate ? "--fault" : message.operation === null ? "--lead" : "--ink"),
        label(y, (message.operation === null ? "" : `#${message.operation} `) + text, isWrong ? "wrong" : fate ? "fault" : ""));
      })));
  }

  /** Draws an arrow. That of a lost message ends early in a cross, and that of a delayed one is dashed. */
  arrow(from, to, y, message, colour) {
    const isLost = message.arrivedNanos === null, way = Math.sign(to - from), end = isLost ? to - way * 16 : to, stroke = `var(${colour})`;
    return [$("line", { x1: from, x2: end, y1: y, y2: y, stroke, "stroke-width": 1.5, "stroke-dasharray": !isLost && fateOf(message) ? "4 3" : null }),
      $("circle", { cx: from, cy: y, r: 2.5, fill: stroke }),
      isLost ? $("path", { d: `M${end - 4} ${y - 4}l8 8m0 -8l-8 8`, stroke, "stroke-width": 2 }) : $("path", { d: `M${end} ${y}l${-8 * way} -4v8z`, fill: stroke })];
  }

  describe({ from, to, sentNanos, arrivedNanos, readNanos, sizeBytes, text }) {
    const when = (verb, nanos) => nanos === null ? `never ${verb}` : `${verb} at ${seconds(fromNanos(nanos), 6)}`;
    return `${from} → ${to}, ${sizeBytes ? `${plural(sizeBytes, "byte")}, ` : ""}${when("sent", sentNanos)}, ${when("arrived", arrivedNanos)}, ${when("read", readNanos)}: ${text}`;
  }
}

const diskSection = ({ powerLosses, harmlessPowerLosses }) => section("disk", "Disk", "What each power loss discarded.",
  powerLosses.length === 0 && $("p", {}, harmlessPowerLosses ? "No power loss before the violation discarded any data." : "No node lost power before the violation, so no written data was discarded."),
  powerLosses.map(({ nanos, node, files, sent, sentCount }) => [
    $("h3", {}, `${node} lost power at ${seconds(fromNanos(nanos))}`),
    files.map(file => [$("p", {}, file.summary), file.sample && $("pre", { class: "wrapped" }, file.sample)]),
    sentCount > 0 && [$("p", {}, `After the first lost change, ${node} sent ${plural(sentCount, "message")}${sentCount > sent.length ? ", including" : ""}:`), eventList(sent.map(messageRow))]]));

const codeSection = ({ stacks, callTrees }) => stacks.length + callTrees.length > 0 && section("code", "Code", "The most relevant stacks, innermost frame first, and the functions that ran.",
  [...stacks, ...callTrees].map((stack, i) => $("details", { open: i < 2 || i === stacks.length },
    $("summary", {}, `${seconds(fromNanos(stack.nanos))}: ${stack.title}`), stackView(stack))));

const relevantLogSection = ({ panics, distinctive, recent, failingRuns, passingRuns }) => panics.length + distinctive.length + recent.length > 0 &&
  section("relevant-logs", "Relevant log lines", "",
    panics.map(({ node, lines }) => [$("h3", {}, `${node} logged a panic or an uncaught exception`), $("pre", {}, lines.join("\n"))]),
    distinctive.length > 0 && [$("h3", {}, "Lines that are typical of failures"),
      eventList(distinctive.map(each => logRow(each.line, `[${each.failingRuns} of ${failingRuns} failing, ${each.passingRuns} of ${passingRuns} passing runs] `)))],
    recent.length > 0 && [$("h3", {}, "The last lines before the violation"), eventList(recent.map(line => logRow(line)))]);
