package dev.faultline.lab;

import dev.faultline.harness.YamlNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A bug in the track record of etcd's robustness tests.
 *
 * @param name the number of its etcd issue
 * @param what its symptom
 * @param since for each release series that has the bug, the first release with it
 * @param fixed for each release series with a fix, the first release with it
 * @param kind matches the kinds of findings that are its symptom; empty if no checker tells it
 *     apart from other bugs
 */
record EtcdBug(
    String name, String what, List<String> since, List<String> fixed, Optional<Pattern> kind) {

  private static final String DATA = "harness/lab/etcd-bugs.yaml";

  /** Returns all bugs in {@code etcd-bugs.yaml}, in file order. */
  static List<EtcdBug> all() throws IOException {
    return YamlNode.read(PlantedBug.checkout().resolve(DATA))
        .mapping(DATA, List.of())
        .entries()
        .entrySet()
        .stream()
        .map(entry -> of(entry.getKey(), entry.getValue().value()))
        .toList();
  }

  private static EtcdBug of(String name, YamlNode node) {
    YamlNode.Mapping bug = node.mapping(name, List.of("what", "since", "fixed", "kind"));
    return new EtcdBug(
        name,
        bug.required("what", "every bug needs this key").value(),
        bug.list("since").stream().map(YamlNode.Text::value).toList(),
        bug.list("fixed").stream().map(YamlNode.Text::value).toList(),
        bug.text("kind").map(text -> Pattern.compile(text.value())));
  }

  /** Returns whether the release {@code version}, such as 3.4.23, has this bug. */
  boolean isIn(String version) {
    return since.stream().anyMatch(first -> isSameSeriesAndNotOlder(version, first))
        && fixed.stream().noneMatch(first -> isSameSeriesAndNotOlder(version, first));
  }

  /** Returns whether a finding of the kind {@code found} is a symptom of this bug. */
  boolean hasSymptom(String found) {
    return kind.filter(pattern -> pattern.matcher(found).matches()).isPresent();
  }

  private static boolean isSameSeriesAndNotOlder(String version, String other) {
    int[] mine = numbers(version);
    int[] theirs = numbers(other);
    return Arrays.equals(mine, 0, 2, theirs, 0, 2) && Arrays.compare(mine, theirs) >= 0;
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
