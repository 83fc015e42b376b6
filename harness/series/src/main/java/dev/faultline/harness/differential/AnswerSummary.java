package dev.faultline.harness.differential;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.faultline.harness.Seed;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.workloads.etcd.EtcdCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the state of a finished comparison into its stored form.
 *
 * @param accepted the reason for each accepted difference, by its identifier
 */
record AnswerSummary(Server reference, Map<Server, Triage> others, Map<String, String> accepted) {

  private static final String ABSENT = "–";
  private static final int MAX_LISTED_ELEMENTS = 12;
  private static final int MAX_MESSAGE_LENGTH = 400;

  /** Kubernetes' leases are long, and it never renews them. */
  private static final Set<String> FOR_TESTING_EXPIRY =
      ImmutableSet.of("LeaseGrant.TTL=short", "LeaseKeepAlive");

  AnswerComparison build(
      Seed seed,
      int requests,
      Duration duration,
      List<String> knownProblems,
      boolean failsIfDifferent) {
    List<AnswerComparison.Difference> differences = new ArrayList<>();
    others.forEach((server, triage) ->
        triage
            .groups()
            .forEach(group -> differences.add(describe(server, group, triage.occurrences(group)))));
    differences.sort(Comparator.comparing(each -> each.acceptedBecause() != null));
    Map<String, String> versions = new LinkedHashMap<>();
    List<String> problems = new ArrayList<>(knownProblems);
    for (Server server : Iterables.concat(List.of(reference), others.keySet())) {
      versions.put(server.name(), server.version().orElse(""));
      server.exits().stream()
          .findFirst()
          .ifPresent(exit ->
              problems.add(
                  "node %s of %s exited with code %s"
                      .formatted(exit.node(), server.name(), exit.exitCode())));
    }
    return new AnswerComparison(
        reference.name(),
        versions,
        seed.toString(),
        requests,
        duration.toNanos(),
        failsIfDifferent,
        differences,
        others.values().stream().mapToInt(Triage::unexamined).sum(),
        table(),
        problems.stream().distinct().toList());
  }

  private List<AnswerComparison.Feature> table() {
    Set<String> kubernetes = Sets.difference(featuresOf(Sequences.KUBERNETES), FOR_TESTING_EXPIRY);
    List<String> calls = Stream.of(EtcdCall.values()).map(EtcdCall::methodName).toList();
    return Sets.union(featuresOf(Sequences.OPTIONS), kubernetes).stream()
        .sorted(
            Comparator.comparingInt((String each) ->
                    each.startsWith(Features.AFTER)
                        ? calls.size()
                        : calls.indexOf(Features.callOf(each)))
                .thenComparing(Comparator.naturalOrder()))
        .map(feature -> {
          Map<String, AnswerComparison.Support> support = new LinkedHashMap<>();
          others.forEach((server, triage) ->
              support.put(
                  server.name(),
                  triage
                      .counts()
                      .support(
                          feature,
                          triage.groups().stream().map(Triage.Group::signature).toList(),
                          kubernetes)));
          return new AnswerComparison.Feature(feature, kubernetes.contains(feature), support);
        })
        .toList();
  }

  static Set<String> featuresOf(List<List<Step>> sequences) {
    Set<String> features = new TreeSet<>();
    sequences.forEach(steps ->
        IntStream.range(0, steps.size()).forEach(i -> features.addAll(Features.of(steps, i))));
    features.removeIf(Features::isOfOtherRequest);
    return features;
  }

  private AnswerComparison.Difference describe(Server server, Triage.Group group, int occurrences) {
    Mismatch example = group.example();
    String id = group.signature().id(server.systemName());
    // A new store needs the compaction that the compared clusters already had.
    boolean lacksCompaction =
        example.expected().isCompacted()
            && example.evidence().stream()
                .limit(example.index())
                .noneMatch(step -> step.is(EtcdCall.COMPACT));
    List<Step> steps = new ArrayList<>(lacksCompaction ? Server.PREPARATION : List.of());
    int index = steps.size() + example.index();
    steps.addAll(example.evidence());
    return new AnswerComparison.Difference(
        id,
        server.name(),
        group.signature().describe(),
        occurrences,
        accepted.get(id),
        group.isMinimal(),
        steps.stream().map(Step::toString).toList(),
        index,
        fieldsOf(example),
        EtcdctlCommands.of(steps));
  }

  private static List<AnswerComparison.Field> fieldsOf(Mismatch mismatch) {
    List<AnswerComparison.Field> fields = new ArrayList<>();
    Answer expected = mismatch.expected();
    Answer actual = mismatch.actual();
    if (expected.error().isPresent() || actual.error().isPresent()) {
      fields.add(
          new AnswerComparison.Field(
              "status",
              expected.error().map(Object::toString).orElse("OK"),
              actual.error().map(Object::toString).orElse("OK")));
    }
    if (actual.splitsRevision() && !expected.splitsRevision()) {
      fields.add(new AnswerComparison.Field("responses per revision", "one", "several"));
    }
    if (mismatch.step().is(EtcdCall.WATCH)) {
      add("", expected.responses(), actual.responses(), fields);
    } else if (expected.responses().size() != actual.responses().size()) {
      add(
          "response",
          Iterables.getFirst(expected.responses(), null),
          Iterables.getFirst(actual.responses(), null),
          fields);
    } else if (!expected.responses().isEmpty()) {
      add("", expected.responses().getFirst(), actual.responses().getFirst(), fields);
    }
    return fields;
  }

  /** Adds a row for each part, and divides only the parts that differ. */
  private static void add(
      String path,
      @Nullable Object expected,
      @Nullable Object actual,
      List<AnswerComparison.Field> fields) {
    if (expected instanceof List<?> left && actual instanceof List<?> right) {
      int from = 0;
      int to = Math.max(left.size(), right.size());
      if (to > MAX_LISTED_ELEMENTS) { // Only the lengths, and the first element that differs.
        fields.add(
            new AnswerComparison.Field(
                path, left.size() + " elements", right.size() + " elements"));
        from = Arrays.mismatch(left.toArray(), right.toArray());
        to = from < 0 ? from : from + 1;
      }
      for (int i = from; i < to; i++) {
        add(
            path + "[" + i + "]",
            i < left.size() ? left.get(i) : null,
            i < right.size() ? right.get(i) : null,
            fields);
      }
    } else if (expected instanceof Message left
        && actual instanceof Message right
        && !left.equals(right)
        && Messages.get(left, "key").equals(Messages.get(right, "key"))) {
      for (FieldDescriptor field : left.getDescriptorForType().getFields()) {
        if (Messages.has(left, field.getName()) || Messages.has(right, field.getName())) {
          add(
              (path.isEmpty() ? "" : path + ".") + field.getName(),
              valueOf(left, field),
              valueOf(right, field),
              fields);
        }
      }
    } else {
      fields.add(new AnswerComparison.Field(path, format(expected), format(actual)));
    }
  }

  private static @Nullable Object valueOf(Message message, FieldDescriptor field) {
    return field.hasPresence() && !message.hasField(field) ? null : message.getField(field);
  }

  private static String format(@Nullable Object value) {
    return switch (value) {
      case null -> ABSENT;
      case Message message ->
          "{" + Ascii.truncate(Messages.format(message), MAX_MESSAGE_LENGTH, "…") + "}";
      default -> Messages.format(value);
    };
  }
}
