/* The report's tables: recovery times, errors and checker verdicts. */

/**
 * Returns, for each function (such as read or write), the delay from the given time until the first success of an
 * operation that started after that time.
 */
function firstSuccesses(time) {
  const first = ops.names.functions.map(() => Infinity);
  for (let row = ops.from(time), latest = Infinity; row < ops.count && ops.start[row] < latest; row++) {
    if (ops.outcome[row] === OK && ops.end(row) - time < first[ops.f[row]]) {
      first[ops.f[row]] = ops.end(row) - time;
      latest = time + Math.max(...first.slice(1));
    }
  }
  return Object.fromEntries(ops.names.functions.map((f, number) => [f, first[number]]).filter(([, after]) => after < Infinity));
}

/** Returns, for each kind of fault, how many were planned and took effect, and the recovery times after each. */
function recoveries() {
  const kinds = new Map();
  for (const fault of story.faults) {
    const kind = fault.shape && fault.shape !== fault.kind ? `${fault.kind}:${fault.shape}` : fault.kind;
    kinds.set(kind, [...kinds.get(kind) ?? [], fault]);
  }
  return [...kinds].map(([faults, all]) => ({ faults, planned: all.length, effective: all.filter(acted).length, times: all.filter(fault => acted(fault) && fault.to !== null).map(fault => firstSuccesses(fault.to)) }));
}

function recoveryTable() {
  const kinds = recoveries().map(kind => ({ ...kind, all: kind.times.map(Object.values).filter(times => times.length).map(times => Math.min(...times)) }));
  if (!kinds.length) return null;
  const functions = ops.names.functions.slice(1), most = Math.max(1000, ...kinds.flatMap(kind => kind.all));
  const time = times => {
    const sorted = times.filter(time => time !== undefined).sort((a, b) => a - b);
    return sorted.length ? [lasting(sorted[sorted.length >> 1]), sorted.length > 1 && $("small", {}, `max ${lasting(sorted.at(-1))}`)] : "–";
  };
  return section("recovery", "Recovery", "Median and maximum time from the end of a fault until a new operation succeeded.",
    table(["fault", "took effect", `each fault, 0 to ${lasting(most)}`, ...functions.map(f => `#${f}`)], kinds.map(kind => [
      kind.faults,
      `${kind.effective} of ${kind.planned}`,
      $("svg", { class: "dots", width: "100%", height: 20, "aria-hidden": "true" }, $("line", { x1: "0%", x2: "100%", y1: 10, y2: 10, stroke: "var(--line)" }),
        kind.all.map(time => $("circle", { cx: `${2 + time / most * 96}%`, cy: 10, r: 4, fill: "var(--fault)", "fill-opacity": .7 }, $("title", {}, lasting(time))))),
      ...functions.map(f => time(kind.times.map(times => times[f])))])));
}

function meaning(group) {
  if (group.code === "compare-failed") return "refused: the compared value did not match";
  if (group.outcome === "info") return "unknown: may or may not have taken effect";
  return group.definite ? "failed: did not take effect" : "failed: no response, but it changes nothing";
}

function errorTable() {
  if (!story.errors.length) return null;
  return section("errors", "Errors", "Click an error to list its operations.",
    table(["error", "outcome", "first and last occurrence", "#count"], story.errors.map(group => [
      [$("button", { type: "button", class: "link", onclick: () => browser.filter(`${group.code} ${group.outcome === "info" ? "unknown" : group.code === "compare-failed" ? "refused" : "failed"}`) }, group.code),
        group.messages.map(message => $("small", {}, message))],
      [meaning(group), $("small", {}, Object.entries(group.functions).map(([f, number]) => `${f} ${count(number)}`).join(", "))],
      [`${seconds(group.from, 1)} – ${seconds(group.to, 1)}`, zeroMicros !== null && $("small", {}, `${clock(group.from, 0)} – ${clock(group.to, 0)}`)],
      count(group.count)]), r => ({ class: story.errors[r].code === "compare-failed" && "quiet" })));
}

function propertyTable() {
  const verdict = result => ({ held: "VALID", violated: "INVALID" })[result] ?? "UNKNOWN";
  return story.properties.length > 0 && section("properties", "Properties", "",
    table(["property", "result", "evidence"], story.properties.map(([name, result, evidence]) => [name, $("span", { class: `word ${verdict(result)}` }, result), evidence])));
}

function checkTable() {
  return section("checks", "Checkers", "",
    table(["checker", "verdict", "summary"], story.checks.map(check => [check.checker, $("span", { class: `word ${check.verdict}` }, check.verdict), check.summary])));
}
