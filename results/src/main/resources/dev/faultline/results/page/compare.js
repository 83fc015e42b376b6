/* The comparison page, which shows several systems side by side under the same faults. */

const LINES = [["var(--ink)", null], ["var(--lead)", "7 3"], ["var(--good)", "2 3"], ["var(--unsure)", "10 3 2 3"]];
let story;

const stroke = i => ({ fill: "none", stroke: LINES[i % 4][0], "stroke-width": 2, "stroke-dasharray": LINES[i % 4][1], "stroke-linejoin": "round" });
const sample = i => $("svg", { width: 30, height: 10, "aria-hidden": "true", style: "margin-right:8px" }, $("line", { x1: 0, x2: 30, y1: 5, y2: 5, ...stroke(i) }));
const legend = () => $("p", { class: "legend" }, story.systems.map((system, i) => $("span", {}, sample(i), system)));
const path = points => points.map((at, i) => at && `${points[i - 1] ? "L" : "M"}${at[0].toFixed(1)} ${at[1].toFixed(1)}`).filter(Boolean).join("");

function head() {
  const [first, ...others] = story.sentences;
  return $("header", {}, $("div", { class: "top" }, verdictMark(story.verdict), $("span", { class: "about" }, (story.heads.length ? story.heads : Object.entries(story.answers.versions).map(each => each.join(" "))).join(" · "))),
    $("h1", { class: first.length > 130 && "long" }, first), others.map(sentence => $("p", { class: "why" }, cell(sentence))));
}

/**
 * Formats a cell: a trailing parenthesis becomes small print, verdicts are styled, and run directories become links to
 * their reports.
 */
function cell(text) {
  return text.split(/( \([^()]*\)$|\b(?:IN)?VALID\b|\bUNKNOWN\b|NOT STARTED|[^ ]*[/\\]runs[/\\][^ ]+)/).map(part =>
    part.startsWith(" (") ? $("small", {}, part.slice(2, -1))
      : /^((IN)?VALID|UNKNOWN|NOT STARTED)$/.test(part) ? $("span", { class: `word ${part.replace(" ", "")}` }, part)
      : /[/\\]runs[/\\]/.test(part) ? $("a", { href: `runs/${encodeURIComponent(part.split(/[/\\]/).at(-1))}/report.html`, title: part }, "report") : part);
}

const rows = sections => table(["", ...story.heads], sections.flatMap(({ title, rows }) => [[$("b", {}, title)], ...rows.map(row => [row.label, ...row.cells.map(cell)])]));

function sideBySide() {
  return section("systems", "Side by side", null, rows(story.sections.filter(each => each.brief)),
    $("details", {}, $("summary", {}, "More statistics, common settings and all runs"), rows(story.sections.filter(each => !each.brief))));
}

/** Returns drop-down menus for the choices, and a chart that is redrawn whenever a selection changes. */
function chosen(choices, draw) {
  const picked = choices.map(choice => choice.options[0]), host = $("div", { class: "drawing" }), again = () => draw(host, ...picked);
  const tools = choices.map((choice, i) => choice.options.length > 1 && $("label", {}, `${choice.label} `, $("select", { onchange: event => { picked[i] = choice.options[event.target.selectedIndex]; again(); } }, choice.options.map(option => $("option", {}, String(option || choice.all))))));
  drawnIn(host, again);
  return [$("div", { class: "tools" }, legend(), $("span", { class: "buttons" }, tools)), host];
}

function courses() {
  if (!story.courses.length) return null;
  return section("faults", "Faults, throughput and latency over time", "Within a round, every system runs the same fault plan and the same workload.",
    chosen([{ label: "round", options: [...new Set(story.courses.map(course => course.round))].sort((a, b) => a - b) }], drawCourses));
}

function drawCourses(host, round) {
  const width = Math.max(300, host.clientWidth), left = 104, right = width - 8, runs = story.systems.map((system, i) => ({ i, course: story.courses.find(course => course.round === round && course.system === system) })).filter(run => run.course);
  const end = Math.max(...runs.map(({ course }) => course.step * course.ok.length)), x = time => left + Math.min(1, Math.max(0, time / end)) * (right - left), svg = $("svg", { role: "img", "aria-label": `Round ${round}: faults, successful operations per second and median latency` });
  let y = 4;
  for (const { course } of runs) {
    const rows = [];
    svg.append($("text", { x: 0, y: y + 13, "font-weight": 600 }, course.system.slice(0, 14)));
    for (const fault of course.faults.filter(fault => fault.effect !== "skipped" && fault.from < end)) {
      let row = rows.findIndex(until => until <= fault.from);
      if (row < 0) row = rows.push(0) - 1;
      rows[row] = fault.to ?? Infinity;
      const from = x(fault.from), wide = Math.max(2, x(fault.to ?? end) - from), top = y + row * 19, seen = fault.effect !== "ineffective";
      const words = [`${fault.kind} ${fault.nodes.join(" ")}`, fault.kind].find(words => wide > words.length * 6.6 + 8);
      svg.append($("g", {}, $("title", {}, `${fault.description}, ${seconds(fault.from, 1)}`), $("rect", { x: from, y: top, width: wide, height: 16, fill: seen ? "var(--fault-wash)" : "none", stroke: "var(--fault)", "stroke-dasharray": seen ? null : "3 2" }),
        words && $("text", { x: from + 5, y: top + 12, class: "fault", style: "font-size:11px" }, words)));
    }
    y += Math.max(1, rows.length) * 19 + 8;
  }
  y += 16;
  const most = Math.max(1, ...runs.flatMap(({ course }) => course.ok.map(ok => ok / course.step * 1e6)));
  const panel = (name, high, marks, level, value) => {
    svg.append($("text", { x: 0, y: y + 10, class: "s" }, name));
    for (const [at, words] of marks) svg.append($("line", { x1: left, x2: right, y1: y + level(at) * high, y2: y + level(at) * high, stroke: "var(--line)" }), $("text", { x: left - 8, y: y + level(at) * high + 4, class: "time faint", "text-anchor": "end" }, words));
    for (const { i, course } of runs) svg.append($("path", { d: path(course.ok.map((ok, slice) => { const at = value(course, slice); return at === null ? null : [x((slice + .5) * course.step), y + level(at) * high]; })), ...stroke(i) }));
    y += high + 30;
  };
  panel("ok ops/s", 110, [[0, "0"], [most, count(most)]], rate => 1 - rate / most, (course, slice) => course.ok[slice] / course.step * 1e6);
  const scale = logarithmic(runs.flatMap(({ course }) => course.medians.filter(time => time >= 0)));
  panel("p50 latency", 130, scale.marks, scale.level, (course, slice) => course.medians[slice] < 0 ? null : course.medians[slice]);
  y -= 18;
  const step = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600].find(step => end / 1e6 / step <= (right - left) / 70) ?? 7200;
  for (let time = 0; time <= end; time += step * 1e6) svg.append($("text", { x: x(time), y: y + 8, class: "time", "text-anchor": time ? "middle" : "start" }, `${time / 1e6} s`));
  show(svg, host, width, y + 14);
}

function show(svg, host, width, height) {
  svg.setAttribute("width", width);
  svg.setAttribute("height", height);
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  host.replaceChildren(svg);
}

/**
 * Returns a logarithmic scale for the times: tick marks at powers of ten, and a function that maps a time to a position
 * from 0 (top) to 1 (bottom).
 */
function logarithmic(times) {
  const least = 10 ** Math.floor(Math.log10(Math.max(1, Math.min(...times, 1e6)))), most = Math.max(least * 10, ...times) * 1.1, marks = [];
  for (let time = least; time <= most; time *= 10) marks.push([time, time < 1e3 ? `${time} µs` : time < 1e6 ? `${time / 1e3} ms` : `${time / 1e6} s`]);
  return { marks, level: time => 1 - Math.log(Math.max(time, least) / least) / Math.log(most / least) };
}

function latencies() {
  const functions = [...new Set(story.curves.map(curve => curve.function))], conditions = [...new Set(story.curves.map(curve => curve.condition))];
  if (!functions.length) return null;
  return section("latency", "Latency percentiles", "Successful operations only. Both axes are logarithmic.",
    chosen([{ label: "operation", options: functions, all: "all" }, { label: "phase or fault", options: conditions }], drawLatencies));
}

function drawLatencies(host, f, condition) {
  const width = Math.max(300, host.clientWidth), left = 64, right = width - 30, high = 220, curves = story.systems.map((system, i) => ({ i, curve: story.curves.find(curve => curve.system === system && curve.function === f && curve.condition === condition) })).filter(({ curve }) => curve);
  const svg = $("svg", { role: "img", "aria-label": `Latencies of ${f || "all operations"}, ${condition}` });
  if (!curves.length) return host.replaceChildren($("p", { class: "note" }, "No operation succeeded in this phase."));
  const scale = logarithmic(curves.flatMap(({ curve }) => curve.latencies)), last = Math.max(20, ...curves.map(({ curve }) => curve.latencies.length - 1)), x = tenth => left + tenth / last * (right - left);
  for (const [time, words] of scale.marks) svg.append($("line", { x1: left, x2: right, y1: 6 + scale.level(time) * high, y2: 6 + scale.level(time) * high, stroke: "var(--line)" }), $("text", { x: left - 8, y: 10 + scale.level(time) * high, class: "time faint", "text-anchor": "end" }, words));
  for (const [tenth, words] of [[3.01, "p50"], [10, "p90"], [20, "p99"], [30, "p99.9"], [40, "p99.99"], [50, "p99.999"]])
    if (tenth <= last) svg.append($("line", { x1: x(tenth), x2: x(tenth), y1: 6, y2: high + 10, stroke: "var(--line)" }), $("text", { x: x(tenth), y: high + 26, class: "time", "text-anchor": "middle" }, words));
  for (const { i, curve } of curves) svg.append($("path", { d: path(curve.latencies.map((time, tenth) => [x(tenth), 6 + scale.level(time) * high])), ...stroke(i) }, $("title", {}, curve.system)));
  show(svg, host, width, high + 34);
}

(async () => {
  story = JSON.parse(new TextDecoder().decode(await unpack("story")));
  document.getElementById("page").replaceChildren(...[head(), ...answerSections(story.answers), courses(), latencies(), story.systems.length && sideBySide()].filter(Boolean));
  noteWhenDrawn();
})().catch(error => { document.getElementById("page").textContent = `This page could not be rendered: ${error}`; throw error; });
