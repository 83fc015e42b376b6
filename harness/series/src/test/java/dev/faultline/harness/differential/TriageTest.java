package dev.faultline.harness.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests with generated servers that an intermittent bug is told apart from a late answer. */
class TriageTest {

  private static final int SERVERS = 200;
  private static final int EXECUTIONS = 30;

  /** A sequence whose first step gets one of two answers. */
  private record Example(List<Step> steps, Answer usual, Answer unusual) {}

  private static final List<Example> EXAMPLES =
      List.of(
          new Example(
              steps("Watch create_request{key:'a'}", "Put key:'a'"),
              answer(EtcdCall.WATCH, "created:true", "events{kv{key:'a'}}"),
              answer(EtcdCall.WATCH, "created:true")),
          new Example(
              steps("Watch progress_request{}"),
              answer(EtcdCall.WATCH, "header{revision:2}"),
              answer(EtcdCall.WATCH, "header{revision:3}")),
          new Example(
              steps("LeaseKeepAlive ID:1"),
              answer(EtcdCall.LEASE_KEEP_ALIVE, "ID:1 TTL:60"),
              answer(EtcdCall.LEASE_KEEP_ALIVE, "ID:1")));

  private enum Cause {
    /** The server sometimes answers wrongly, however long the client waits. */
    BUG,
    /** The server is sometimes too late for the short timeouts. */
    LATE_SERVER,
    LATE_REFERENCE
  }

  @Test
  void intermittentBugsAreReported() throws Exception {
    assertThat(countReported(Cause.BUG)).isGreaterThanOrEqualTo(SERVERS * 95 / 100);
  }

  @Test
  @Tag("nightly")
  void lateAnswersAreNotReported() throws Exception {
    assertThat(countReported(Cause.LATE_SERVER)).isZero();
    assertThat(countReported(Cause.LATE_REFERENCE)).isZero();
  }

  private static int countReported(Cause cause) throws Exception {
    int reported = 0;
    for (int seed = 0; seed < SERVERS; seed++) {
      Example example = EXAMPLES.get(seed % EXAMPLES.size());
      Trials trials = generate(example, cause, new SplittableRandom(seed));
      Triage triage = new Triage("mine", Set.of(), trials, /* prefersBatches= */ seed % 2 == 0);
      for (int i = 0; i < EXECUTIONS; i++) {
        trials.execute(List.of(example.steps), WatchTimeouts.SHORT).forEach(triage::add);
      }
      triage.examine(() -> false, /* areRandom= */ false);
      reported += triage.groups().isEmpty() ? 0 : 1;
    }
    return reported;
  }

  /** Returns servers that give the unusual answer in a tenth to a half of the executions. */
  private static Trials generate(Example example, Cause cause, RandomGenerator random) {
    int period = random.nextInt(2, 11);
    return (sequences, timeouts) -> {
      List<Trial> trials = new ArrayList<>();
      for (List<Step> steps : sequences) {
        boolean isUnusual =
            random.nextInt(period) == 0
                && (cause == Cause.BUG || timeouts.equals(WatchTimeouts.SHORT));
        Transcript steady = transcript(example.usual);
        Transcript varying = transcript(isUnusual ? example.unusual : example.usual);
        trials.add(
            cause == Cause.LATE_REFERENCE
                ? new Trial(steps, varying, steady)
                : new Trial(steps, steady, varying));
      }
      return trials;
    };
  }

  private static List<Step> steps(String... lines) {
    return Stream.of(lines).map(Step::parse).toList();
  }

  private static Answer answer(EtcdCall call, String... responses) {
    return new Answer(
        Stream.of(responses)
            .map(text -> EtcdSchema.parse(call.emptyResponse().getDescriptorForType(), text))
            .toList(),
        Optional.empty(),
        /* splitsRevision= */ false);
  }

  private static Transcript transcript(Answer first) {
    return new Transcript(List.of(first, Answer.NONE), List.of(), /* isDisturbed= */ false);
  }
}
