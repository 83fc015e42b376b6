/* The entry point of a run's report: decodes the embedded data and assembles the sections. */

let story, ops, timeline, browser, logView;

(async () => {
  const page = document.getElementById("page");
  try {
    const [told, columns] = await Promise.all([unpack("story"), unpack("columns")]);
    story = JSON.parse(new TextDecoder().decode(told));
    ops = new Operations(columns, story.names);
    zeroMicros = story.epochMicros;
    const timed = ops.last > 0;
    timeline = timed ? new Timeline() : null;
    browser = new HistoryBrowser();
    logView = story.logs.lines.length ? new LogView() : null;
    const steps = story.explanation?.story.map(({ nanos, text }) => ({ at: (nanos / 1e9).toFixed(3), what: text })) ?? story.steps;
    page.replaceChildren(...[
      verdictHead(),
      story.explanation?.likelyCause && likelyCauseSection(story.explanation),
      steps.length > 0 && section("story", "Steps that led to the violation", story.checks.filter(check => check.checker === "shrink").map(check => check.summary).join(" "),
        $("ol", {}, steps.map(({ at, what }) => $("li", { class: what.startsWith("=>") ? "end" : what.startsWith("fault:") || what.startsWith("over:") ? "fault" : "" },
          $("time", {}, at), $("span", {}, what.replace(/^=> /, "")))))),
      story.violations.slice(0, 1).map(violation => new Proof(violation, 0).element),
      story.explanation && explanationSections(story.explanation),
      story.violations.length > 1 && section("also", "Other violations", "",
        story.violations.slice(1).map((violation, i) => new Proof(violation, i + 1).element),
        story.violationsLeftOut > 0 && $("p", { class: "note" }, `results.json has ${plural(story.violationsLeftOut, "more violation")}.`)),
      realTest(),
      propertyTable(),
      timeline?.element,
      logView?.element,
      timed && recoveryTable(),
      errorTable(),
      browser.element,
      checkTable(),
      new OperationPanel().element,
      !story.foreign && $("footer", {}, story.isClockApproximate && zeroMicros !== null && "This run did not record the wall clock, so UTC times may be off by 0.2 s. ", `Seed ${story.run.seed} · Faultline ${story.run.faultline} · ${[story.run.system, story.run.cluster, story.run.links].filter(Boolean).join(", ")} · workload ${story.run.workload}`)
    ].flat().filter(Boolean));
    const wanted = /^#op=(\d+)$/.exec(location.hash), row = wanted ? ops.rowAt(Number(wanted[1])) : -1;
    if (row >= 0) choice.choose(row);
    noteWhenDrawn();
  } catch (error) {
    page.replaceChildren($("h1", {}, "This page could not be rendered"), $("p", {}, String(error)), $("p", {}, "It requires a browser from 2023 or later. summary.md in the same directory has a text version."));
    throw error;
  }
})();
