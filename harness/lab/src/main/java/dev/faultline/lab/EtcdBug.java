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
 * @param symptom its symptom
 * @param introducedIn for each release series that has the bug, the first release with it
 * @param fixedIn for each release series with a fix, the first release with it
 * @param kindPattern matches the kinds of findings that are its symptom; empty if no checker
 *     distinguishes it from other bugs
 */
record EtcdBug(
    String name,
    String symptom,
    List<String> introducedIn,
    List<String> fixedIn,
    Optional<Pattern> kindPattern) {

  private static final String BUGS_FILE = "harness/lab/etcd-bugs.yaml";

  /** Returns all bugs in {@code etcd-bugs.yaml}, in file order. */
  static List<EtcdBug> all() throws IOException {
    return YamlNode.read(PlantedBug.checkoutDirectory().resolve(BUGS_FILE))
        .mapping(BUGS_FILE, List.of())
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
  boolean affects(String version) {
    return introducedIn.stream().anyMatch(first -> isSameSeriesAndNotOlder(version, first))
        && fixedIn.stream().noneMatch(first -> isSameSeriesAndNotOlder(version, first));
  }

  /** Returns whether a finding of the kind {@code findingKind} is a symptom of this bug. */
  boolean hasSymptom(String findingKind) {
    return kindPattern.filter(pattern -> pattern.matcher(findingKind).matches()).isPresent();
  }

  private static boolean isSameSeriesAndNotOlder(String version, String other) {
    int[] parts = parseVersion(version);
    int[] otherParts = parseVersion(other);
    return Arrays.equals(parts, 0, 2, otherParts, 0, 2) && Arrays.compare(parts, otherParts) >= 0;
  }

  private static int[] parseVersion(String version) {
    return Arrays.stream(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }
}
