/* The compatibility table and the differences of the comparison page. */

const SUPPORT_CLASSES = { same: "quiet", different: "bad failed", "not implemented": "bad failed", "not tested": "unsure" };

function answerSections(answers) {
  if (!answers) return [];
  return [
    section("compatibility", `Compatibility with ${answers.reference}`, `${plural(answers.requests, "request")}. ★ marks what Kubernetes needs.`, compatibilityTable(answers)),
    answers.differences.length && section("differences", "Differences", "Each example starts on an empty store at revision 1.",
      answers.differences.map((difference, i) => differenceDetails(answers.reference, difference, i < 3)))];
}

/** Has one row per call. A cell lists the call and its options by their support, the worst first. */
function compatibilityTable({ features }) {
  const systems = Object.keys(features[0].support), callOf = feature => feature.name.split(/[. ]/)[0];
  const label = feature => (feature.name.replace(/^\w+[. ]?/, "") || "the call itself") + (feature.kubernetes ? "\u00a0★" : "");
  const supportOf = (call, system) => ["not implemented", "different", "not tested", "same"].map(support => {
    const labels = features.filter(feature => callOf(feature) === call && feature.support[system] === support).map(label);
    return labels.length > 0 && $("div", { class: "support" }, $("span", { class: SUPPORT_CLASSES[support] }, support), $("span", { class: support === "same" && "quiet" }, labels.join(", ")));
  });
  return table(["call", ...systems], [...new Set(features.map(callOf))].map(call => [$("b", {}, call), ...systems.map(system => supportOf(call, system))]));
}

function differenceDetails(reference, difference, isOpen) {
  const { fields, acceptedBecause } = difference;
  return $("details", { id: difference.id, open: isOpen && !acceptedBecause },
    $("summary", {}, $("code", {}, difference.id), ` ${difference.system}: `, $(acceptedBecause ? "span" : "b", {}, difference.summary),
      ` (${plural(difference.occurrences, "time")})`, acceptedBecause && `. Accepted: ${acceptedBecause}`),
    $("pre", { class: "wrapped" }, difference.requests.map((request, i) => `${i + 1}  ${request}`).join("\n")),
    table([`answer to ${difference.answered + 1}`, reference, difference.system],
      fields.map(field => [field.path, field.expected, field.actual].map(text => $("code", {}, text))),
      i => ({ class: fields[i].expected === fields[i].actual ? "quiet" : "bad failed" })),
    difference.commands.length > 0 && $("pre", { class: "wrapped" }, difference.commands.join("\n")));
}
