package dev.faultline.lab;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The outcomes of the tests of one suite, as {@code run_suite.py} prints them. */
final class SuiteResults {

  private static final Pattern RESULT_LINE =
      Pattern.compile("(?m)^RESULT (\\S+) (PASS|FAIL|SKIP|TIMEOUT|ABORTED) (.*)$");

  private enum Outcome {
    PASS,
    FAIL,
    SKIP,
    TIMEOUT,
    /** The simulator hung or failed during the test. */
    ABORTED,
    NOT_RUN
  }

  private record Result(Outcome outcome, String detail) {}

  private final Map<String, Result> byTest = new LinkedHashMap<>();

  /** Adds the results in {@code output}. Returns whether it ends in the middle of a test. */
  boolean add(String output) {
    Outcome last = Outcome.NOT_RUN;
    for (Matcher line = RESULT_LINE.matcher(output); line.find(); ) {
      last = Outcome.valueOf(line.group(2));
      byTest.put(line.group(1), new Result(last, line.group(3)));
    }
    return last == Outcome.ABORTED;
  }

  int size() {
    return byTest.size();
  }

  List<String> passed() {
    return byTest.keySet().stream().filter(test -> result(test).outcome == Outcome.PASS).toList();
  }

  /** Describes each test that passed in {@code baseline}, but not here. */
  List<String> regressionsFrom(SuiteResults baseline) {
    return baseline.passed().stream()
        .filter(test -> result(test).outcome != Outcome.PASS)
        .map(test -> (result(test).outcome + " " + test + " " + result(test).detail).strip())
        .toList();
  }

  private Result result(String test) {
    return byTest.getOrDefault(test, new Result(Outcome.NOT_RUN, ""));
  }
}
