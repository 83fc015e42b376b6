/* The report's summary: the verdict, the commands to reproduce the run, and whether the run was a meaningful test. */

function verdictHead() {
  const { run } = story, first = story.violations[0];
  const sentence = run.verdict === "INVALID" && first ? first.claim : story.headline;
  return $("header", {},
    $("div", { class: "top" }, verdictMark(run.verdict),
      $("span", { class: "about" }, [run.name, [run.system, [...new Set(story.versions.map(version => version.label))].join(" to ") || run.systemVersion].filter(Boolean).join(" "), run.cluster, !story.foreign && `${run.started.slice(0, 19).replace("T", " ")} UTC`].filter(Boolean).join(" · "))),
    $("h1", { class: sentence.length > 130 && "long" }, capital(sentence).split(/([\d.]+ (?:µs|ms|s|min|h)\b)/).map((part, i) => i % 2 ? $("span", { class: "time" }, part) : part)),
    first && $("p", { class: "why" }, whereAndWhen(first)),
    story.advice.length > 0 && $("div", { class: "advice" }, $("h2", {}, "What to do"), $("ul", {}, story.advice.map(line => $("li", {}, line)))),
    $("div", { class: "commands" }, run.again.map((line, i) => command(i ? "or" : "Reproduce", line)), command("Recheck", run.recheck)));
}

/** Describes when a violation occurred, which faults were active, and how many operations the evidence has. */
function whereAndWhen(violation) {
  const rows = violation.proof;
  if (!rows.length || !ops.last) return `Reported by the ${violation.checker} checker.`;
  const from = ops.start[rows[0]], to = Math.max(...rows.map(row => ops.took[row] < 0 ? ops.start[row] : ops.end(row)));
  const near = story.faults.filter(fault => fault.from <= to && (fault.to ?? Infinity) >= from), active = near.filter(acted);
  const likely = story.explanation?.likelyCause?.faults ?? [];
  const what = likely.length ? likely : [...new Set((active.length ? active : near).map(fault => fault.description))];
  return [
    $("b", {}, `${seconds(from)} to ${seconds(to)}`), zeroMicros === null ? "" : ` (${clock(from)} to ${clock(to)} UTC)`,
    what.length ? [likely.length ? ". Most relevant faults: " : ". Faults in that period: ", $("b", {}, what.slice(0, 3).join("; ")), what.length > 3 ? ` and ${what.length - 3} more` : "", active.length || likely.length ? "" : " (no effect was observed)"] : ". No planned fault was active",
    violation.checker === "rules" && violation.lines.length ? `. ${violation.lines.slice(0, 2).join(" ")}` :
    `. The evidence is ${count(rows.length + violation.proofLeftOut)} of ${plural(ops.count, "operation")}.`];
}

/** Counts the operations that overlapped an effective fault (met), and those of them that got a response (answered). */
function duringFaults() {
  const spans = [];
  for (const fault of story.faults.filter(fault => fault.effect === "effective")) {
    const last = spans.at(-1), to = fault.to ?? ops.last;
    if (last && fault.from <= last[1]) last[1] = Math.max(last[1], to); else spans.push([fault.from, to]);
  }
  let met = 0, answered = 0;
  for (let row = 0, span = 0; row < ops.count; row++) {
    while (span < spans.length && spans[span][1] < ops.start[row]) span++;
    if (span < spans.length && ops.end(row) >= spans[span][0]) {
      met++;
      if (ops.isAnswered(row)) answered++;
    }
  }
  return { met, answered };
}

function realTest() {
  if (story.foreign) return null; // An imported history has no fault plan.
  const { run, rate } = story, struck = new Set(story.faults.filter(fault => fault.effect === "effective").map(fault => fault.kind));
  const missing = run.faults.filter(kind => !struck.has(kind)), effective = story.faults.filter(fault => fault.effect === "effective").length;
  const { met, answered } = duringFaults(), late = run.harness.loopLatenessMaxNanos / 1e3;
  const doubts = [
    !run.faults.length && "no faults were planned",
    missing.length > 0 && `${listed(missing)} never took effect`,
    run.faults.length > 0 && !missing.length && !answered && "no operation got a response during a fault",
    rate?.isTooLow && `only ${count(rate.succeeded)} operations succeeded`,
    late >= 1e6 && "the machine running Faultline was overloaded"].filter(Boolean);
  const fact = (figure, words, doubt) => $("li", { class: doubt && "doubt" }, $("b", {}, figure), $("span", {}, words));
  return section("test", "Was it a real test?", doubts.length ? `Only partly: ${listed(doubts)}.` : "Yes: every planned kind of fault took effect while the workload was running.",
    $("ul", { class: "facts" },
      run.deviation && fact(run.deviation, "bug injected on purpose", true),
      fact(`${effective} of ${story.faults.length}`, `faults took effect${missing.length ? `; no effect from ${listed(missing)}` : ""}`, missing.length > 0),
      fact(count(met), story.checks.some(check => check.checker === "commands") ? "test commands ran during a fault" : `operations ran during a fault${met ? `; ${percent(answered / met)} got a response` : ""}`, effective > 0 && !answered),
      run.leaderChanges !== null && fact(count(run.leaderChanges), run.leaderChanges === 1 ? "leader change" : "leader changes"),
      fact(run.recoveryNanos === null ? "not observed" : lasting(run.recoveryNanos / 1e3), "recovery time after the main phase", run.recoveryNanos === null && run.faults.length > 0),
      rate && fact(`${count(rate.achieved)}/s`, rate.achieved < rate.planned * .9 ? `request rate instead of ${count(rate.planned)}/s: clients were waiting for responses` : "request rate, as configured"),
      fact(late ? lasting(late) : "none", late ? "maximum scheduling lag in Faultline" : "scheduling lag in Faultline", late >= 1e6)));
}
