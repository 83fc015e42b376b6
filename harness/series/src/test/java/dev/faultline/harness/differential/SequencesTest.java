package dev.faultline.harness.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SequencesTest {

  @Test
  void manyKeysAreCreatedInSmallerTransactionsIfALargeOneIsRejected() {
    Step range = Step.parse("Range key:'a' range_end:'z'");
    List<Step> steps = List.of(Step.parse("Txn success{request_put{key:'a<n>'}}*128"), range);

    assertThat(Sequences.avoiding(steps, 0))
        .containsExactly(
            Step.parse("Txn success{request_put{key:'a0-<n>'}}*64"),
            Step.parse("Txn success{request_put{key:'a1-<n>'}}*64"),
            range);
  }

  @Test
  @Tag("nightly")
  void theFixedSequencesTryEveryOptionThatTheGeneratorSets() {
    SplittableRandom random = new SplittableRandom(1);
    Set<String> generated =
        AnswerSummary.featuresOf(
            Stream.generate(() -> Sequences.random(random)).limit(100).toList());
    generated.removeIf(feature -> feature.matches(".*=(negative|reversed|unbounded)"));

    assertThat(generated).contains("Txn.compare.target=LEASE", "Watch.fragment", "LeaseLeases");
    assertThat(AnswerSummary.featuresOf(Sequences.OPTIONS)).containsAll(generated);
  }

  @Test
  void noTransactionThatMakesEtcdDivergePrecedesTheChangeOfLeader() {
    assertThat(
            Stream.concat(Sequences.OPTIONS.stream(), Sequences.KUBERNETES.stream())
                .map(Sequences::withoutPastReadsInWrites)
                .flatMap(List::stream)
                .map(Step::toString))
        .anyMatch(line -> line.contains("request_put"))
        .noneMatch(line -> line.contains(" revision:") && line.matches(".*request_(put|delete).*"));
  }

  @Test
  @Tag("nightly")
  void noRandomTransactionCanCrashEtcdByOverwritingAnUnboundedDeletion() {
    SplittableRandom random = new SplittableRandom(1);
    assertThat(
            Stream.generate(() -> Sequences.random(random))
                .limit(300)
                .flatMap(List::stream)
                .map(Step::toString)
                .filter(
                    line -> line.matches(".*request_delete_range\\{[^}]*range_end:\"\\\\000\".*")))
        .isNotEmpty()
        .noneMatch(line -> line.contains("request_put"));
  }

  @Test
  void aPrintedStepSaysEverythingThatWasSent() {
    assertThat(
            Stream.of(
                    Sequences.OPTIONS,
                    Sequences.KUBERNETES,
                    List.of(Sequences.random(new SplittableRandom(2))))
                .flatMap(List::stream)
                .flatMap(List::stream))
        .isNotEmpty()
        .allSatisfy(step -> assertThat(Step.parse(step.toString())).isEqualTo(step));
  }

  @Test
  void aSizeLimitThatWasNotMinimizedDoesNotCoverSmallRanges() {
    Symptom missing = new Symptom(Symptom.Kind.MISSING, "RangeResponse.kvs");
    Step range = Step.parse("Range key:'a' range_end:'z'");
    List<Step> many = List.of(Step.parse("Txn success{request_put{key:'a<n>'}}*128"), range);

    Signature limit = new Signature(missing, Features.of(many, 1)).withoutOtherRequests();

    assertThat(limit.covers(new Signature(missing, Features.of(range)))).isFalse();
  }

  @Test
  void etcdctlCommandsAreGivenOnlyIfTheyExpressEveryStep() {
    Step grant = Step.parse("LeaseGrant ID:1 TTL:60");

    assertThat(
            EtcdctlCommands.of(
                List.of(grant, Step.parse("Put key:'a' value:'1' lease:1 prev_kv:true"))))
        .containsExactly(
            "lease1=$(etcdctl lease grant 60 | cut -d' ' -f2)",
            "etcdctl put a 1 --lease=$lease1 --prev-kv -w json");
    assertThat(EtcdctlCommands.of(List.of(grant, Step.parse("Range key:'a' min_mod_revision:2"))))
        .isEmpty();
  }
}
