package dev.faultline.harness.differential;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import dev.faultline.results.text.ResourceText;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.RequestGenerator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Supplies the sequences of a comparison. The fixed ones vary one option at a time, and the random
 * ones combine them.
 */
final class Sequences {

  static final List<List<Step>> KUBERNETES = read("kubernetes.txt");
  static final List<List<Step>> OPTIONS = read("options.txt");

  private static final int RANDOM_STEPS = 40;
  private static final List<Long> LEASES =
      List.of(1L, 1L, 1L, 2L, Normalizer.FIRST_GENERATED_LEASE);

  private Sequences() {}

  static boolean writesBulkData(Step step) {
    return !Collections.disjoint(Features.of(step), List.of("Put.value=large", Features.MANY_KEYS));
  }

  static boolean isSlow(List<Step> steps) {
    return steps.stream().anyMatch(Step.Action.class::isInstance);
  }

  /**
   * Leaves out the steps that take long: large values, many keys, and watches that have to catch
   * up.
   */
  static List<Step> withoutWaits(List<Step> steps) {
    return steps.stream()
        .filter(step ->
            step instanceof Step.Request
                && !writesBulkData(step)
                && !Features.of(step).contains("Watch.start_revision"))
        .toList();
  }

  /**
   * Leaves out the transactions that make the replicas of some etcd versions diverge, which a
   * change of leader would expose. See {@code docs/findings/etcd-refused-transaction.md}.
   */
  static List<Step> withoutPastReadsInWrites(List<Step> steps) {
    return steps.stream()
        .filter(step -> !Features.of(step).containsAll(List.of("Put", "Range.revision")))
        .toList();
  }

  /**
   * Returns a sequence that avoids the step at {@code index}, which a server has answered
   * differently. If that step creates many keys, the server may allow fewer operations per
   * transaction, so all such steps are split. Without them, no large answer would be compared.
   */
  static List<Step> avoiding(List<Step> steps, int index) {
    if (split(steps.get(index)).size() > 1) {
      return steps.stream().flatMap(step -> split(step).stream()).toList();
    }
    List<Step> rest = new ArrayList<>(steps);
    rest.remove(index);
    return Collections.unmodifiableList(rest);
  }

  private static List<Step> split(Step step) {
    if (!(step instanceof Step.Request(Message txn))
        || !Features.of(step).contains(Features.MANY_KEYS)
        || Messages.children(txn, "success").size() <= Features.MAX_SHORT_LIST) {
      return List.of(step);
    }
    List<Step> parts = new ArrayList<>();
    for (List<Message> puts :
        Lists.partition(
            Messages.children(txn, "success"), Messages.children(txn, "success").size() / 2)) {
      String line = new Step.Request(Messages.with(txn, "success", puts)).toString();
      parts.add(
          Step.parse(line.replace(Normalizer.COUNTER, parts.size() + "-" + Normalizer.COUNTER)));
    }
    return Collections.unmodifiableList(parts);
  }

  static List<Step> random(RandomGenerator random) {
    // Waiting for events is slow, so only some sequences have watches.
    boolean hasWatches = random.nextInt(3) == 0;
    List<EtcdCall> calls =
        Stream.of(EtcdCall.values())
            .flatMap(call ->
                Collections.nCopies(
                    switch (call) {
                      case RANGE, TXN -> 9;
                      case PUT -> 7;
                      case WATCH -> hasWatches ? 8 : 0;
                      case DELETE_RANGE -> 2;
                      default -> 1;
                    },
                    call)
                    .stream())
            .toList();
    List<Step> steps = new ArrayList<>(List.of(Step.parse("LeaseGrant ID:1 TTL:3600")));
    List<Long> revisions = new ArrayList<>(List.of(1L));
    long estimatedRevision = 1;
    while (steps.size() < RANDOM_STEPS - 1) {
      EtcdCall call = steps.size() <= 3 ? EtcdCall.PUT : calls.get(random.nextInt(calls.size()));
      Message request = new RequestGenerator(random, revisions, LEASES).next(call);
      Step step = new Step.Request(request);
      if (mayCrashEtcd(step)) {
        continue;
      }
      steps.add(step);
      if (call == EtcdCall.PUT) {
        // Rejected puts and writing transactions roughly cancel out.
        revisions.add(++estimatedRevision);
      } else if (call == EtcdCall.COMPACT) {
        revisions.add(Math.clamp(Messages.number(request, "revision"), 1, estimatedRevision));
      }
    }
    steps.add(Step.parse("Range key:'a' range_end:'z'"));
    return steps;
  }

  /**
   * etcd fails to reject a transaction that puts a key which it also deletes with an unbounded
   * range (etcd issue 22445). It then panics if the put keeps the key's value or lease.
   */
  private static boolean mayCrashEtcd(Step step) {
    return Features.of(step).containsAll(List.of("DeleteRange.range_end=unbounded", "Put"));
  }

  /**
   * Reads a script: a step per line, with indented continuation lines, and an empty line between
   * sequences.
   */
  private static List<List<Step>> read(String name) {
    String script = ResourceText.read(Sequences.class, name);
    return Stream.of(script.replace("\n  ", " ").split("\n\n"))
        .map(block ->
            block
                .lines()
                .filter(line -> !line.startsWith("#"))
                .flatMap(Sequences::withEachAlternative)
                .map(Step::parse)
                .toList())
        .filter(steps -> !steps.isEmpty())
        .toList();
  }

  /** Returns a line for each combination of the alternatives {@code [a|b]} in {@code line}. */
  private static Stream<String> withEachAlternative(String line) {
    int start = line.indexOf('[');
    int end = line.indexOf(']');
    return start < 0
        ? Stream.of(line)
        : Stream.of(line.substring(start + 1, end).split("\\|", -1))
            .flatMap(each ->
                withEachAlternative(line.substring(0, start) + each + line.substring(end + 1)));
  }
}
