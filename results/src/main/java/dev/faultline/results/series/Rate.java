package dev.faultline.results.series;

import dev.faultline.results.text.NumberText;

/** How many of some runs had a finding. */
public record Rate(long failures, long runs) {
  public static final Rate NONE = new Rate(0, 0);

  public Rate plus(Rate other) {
    return new Rate(failures + other.failures, runs + other.runs);
  }

  double fraction() {
    return runs == 0 ? 0 : (double) failures / runs;
  }

  String describe() {
    return NumberText.count(failures) + " of " + NumberText.count(runs, "run");
  }
}
