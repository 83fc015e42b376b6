package dev.faultline.harness.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.faultline.results.compare.AnswerComparison;
import dev.faultline.workloads.etcd.EtcdCall;
import dev.faultline.workloads.etcd.EtcdSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TrialTest {

  private static final String EVENT_2 = "events{kv{key:'a' mod_revision:2}} ";
  private static final String EVENT_3 = "events{kv{key:'a' mod_revision:3}} ";

  @Test
  void answersAfterAWriteWithAnotherEffectAreNotCompared() {
    List<Step> steps = List.of(Step.parse("DeleteRange key:'a'"), Step.parse("Range key:'a'"));
    Transcript expected =
        transcript(answer(EtcdCall.DELETE_RANGE, "deleted:1"), answer(EtcdCall.RANGE, ""));
    Transcript actual =
        transcript(
            Answer.of(new Answer.Status("UNIMPLEMENTED", "")), answer(EtcdCall.RANGE, "count:1"));

    // Users store this identifier in accepted.yaml.
    assertThat(new Trial(steps, expected, actual).mismatches())
        .extracting(each -> each.signature().id("shim"))
        .containsExactly("F-7584c308");
  }

  @Test
  void anIdentifierAcceptsOnlyItsFieldOptionAndSystem() {
    Set<String> accepted = Set.of(signature("limit:1", "count:1").id("mine"));

    assertThat(signature("limit:2 keys_only:true", "count:2").findAccepted("mine", accepted))
        .isPresent();
    assertThat(signature("keys_only:true", "count:1").findAccepted("mine", accepted)).isEmpty();
    assertThat(signature("limit:1", "more:true").findAccepted("mine", accepted)).isEmpty();
    assertThat(signature("limit:1", "count:1").findAccepted("other", accepted)).isEmpty();
  }

  @Test
  void eventsMayBeBatchedButARevisionMayNotBeSplit() {
    assertThat(watch(EVENT_2 + EVENT_3)).isEqualTo(watch(EVENT_2, EVENT_3));
    assertThat(watch(EVENT_2 + EVENT_2)).isEqualTo(watch(EVENT_2 + "fragment:true", EVENT_2));
    assertThat(Symptom.between(watch(EVENT_2 + EVENT_2), watch(EVENT_2, EVENT_2))).isNotEmpty();
  }

  /** Otherwise accepting the one would hide the other, or the one would have many identifiers. */
  @Test
  void splitRevisionsAndLostEventsAreDifferentSymptoms() {
    Random random = new Random(1);
    Set<Symptom> ofSplitting = new LinkedHashSet<>();
    Set<Symptom> ofLosing = new LinkedHashSet<>();
    for (int i = 0; i < 200; i++) {
      List<String> events = new ArrayList<>();
      for (int revision = 2; revision <= 3; revision++) {
        for (int key = random.nextInt(2, 5); key > 0; key--) {
          events.add(
              "events{kv{key:'k%d' mod_revision:%d version:%d}} "
                  .formatted(key, revision, random.nextInt(1, 4)));
        }
      }
      Answer expected = watch(String.join("", events));
      ofSplitting.addAll(Symptom.between(expected, watch(events.toArray(String[]::new))));
      events.remove(random.nextInt(events.size()));
      ofLosing.addAll(Symptom.between(expected, watch(String.join("", events))));
      assertThat(Symptom.between(expected, watch(events.toArray(String[]::new))))
          .containsAll(ofLosing);
    }

    assertThat(ofSplitting).hasSize(1).doesNotContainAnyElementsOf(ofLosing);
    assertThat(ofLosing).containsExactly(new Symptom(Symptom.Kind.MISSING, "WatchResponse.events"));
  }

  @Test
  void aLargeResponseMustArriveInFragments() {
    String large = "events{kv{key:'a' mod_revision:2 value:'<1500000 bytes>'}} ";

    assertThat(Symptom.between(watch(large + "fragment:true", large), watch(large + large)))
        .isNotEmpty();
  }

  @Test
  void aMissingValueIsNotTheSameDifferenceAsAWrongOne() {
    Answer expected = answer(EtcdCall.RANGE, "count:3");

    assertThat(Symptom.between(expected, answer(EtcdCall.RANGE, "count:1")))
        .doesNotContainAnyElementsOf(Symptom.between(expected, answer(EtcdCall.RANGE, "")));
  }

  @Test
  void aRepeatedLeaseOfAnotherSequenceIsNotNormalizedAway() {
    Message list =
        answer(EtcdCall.LEASE_LEASES, "leases{ID:5} leases{ID:5} leases{ID:6}")
            .responses()
            .getFirst();

    assertThat(
            Messages.children(
                new Normalizer(1)
                    .fromServer(EtcdCall.LEASE_LEASES.request(""), list, Duration.ZERO),
                "leases"))
        .hasSize(1);
  }

  @Test
  void theTableBlamesOnlyTheOptionThatADifferenceNeeds() {
    List<Signature> differences =
        List.of(
            new Signature(
                new Symptom(Symptom.Kind.UNIMPLEMENTED, ""), Set.of("Range", "Range.keys_only")));
    FeatureCounts counts = new FeatureCounts();
    counts.add(
        new Trial(
            List.of(Step.parse("Range key:'a' keys_only:true limit:1")),
            transcript(answer(EtcdCall.RANGE, "")),
            transcript(Answer.of(new Answer.Status("UNIMPLEMENTED", "")))));

    assertThat(counts.support("Range.keys_only", differences, Set.of()))
        .isEqualTo(AnswerComparison.Support.NOT_IMPLEMENTED);
    assertThat(counts.support("Range.limit", differences, Set.of()))
        .isEqualTo(AnswerComparison.Support.NOT_TESTED);
  }

  @Test
  void theTableBlamesNeitherTheWritesNorTheCommonOptionsThatAWatchNeeds() {
    List<Signature> differences =
        List.of(
            new Signature(
                new Symptom(Symptom.Kind.VALUE, "WatchResponse.fragment"),
                Set.of("Watch", "Watch.fragment", "Watch.prev_kv", "after DeleteRange")));
    Set<String> common = Set.of("Watch", "Watch.prev_kv", "DeleteRange");

    assertThat(List.of("Watch.fragment", "Watch.prev_kv", "DeleteRange"))
        .filteredOn(each ->
            new FeatureCounts().support(each, differences, common)
                == AnswerComparison.Support.DIFFERENT)
        .containsExactly("Watch.fragment");
  }

  @Test
  void acceptingALimitOfOperationsDoesNotAcceptTheRejectionOfSmallTransactions() {
    String txn = "Txn success{request_range{key:'a'}}";
    Set<String> accepted = Set.of(rejection(txn + "*128").id("mine"));

    assertThat(rejection(txn + "*101").findAccepted("mine", accepted)).isPresent();
    assertThat(rejection(txn).findAccepted("mine", accepted)).isEmpty();
  }

  @Test
  void aRoundedLeaseIdIsShownAsTheExampleWouldGetIt() {
    Normalizer normalizer = new Normalizer(7);
    Message request = EtcdCall.LEASE_GRANT.request("ID:9007199254740993 TTL:60");
    long rounded = (long) (double) Messages.number(normalizer.toServer(request), "ID");
    Message response = answer(EtcdCall.LEASE_GRANT, "ID:" + rounded).responses().getFirst();

    assertThat(Messages.number(normalizer.fromServer(request, response, Duration.ZERO), "ID"))
        .isEqualTo(9_007_199_254_740_992L);
  }

  private static Signature rejection(String txn) {
    return new Trial(
            List.of(Step.parse(txn)),
            transcript(answer(EtcdCall.TXN, "")),
            transcript(Answer.of(new Answer.Status("INVALID_ARGUMENT", ""))))
        .mismatches()
        .getFirst()
        .signature();
  }

  private static Answer watch(String... responses) {
    WatchLog log = new WatchLog();
    log.sent(0, EtcdCall.WATCH.request("create_request{key:'a' fragment:true}"));
    Stream.concat(Stream.of("created:true"), Stream.of(responses))
        .forEach(text ->
            log.received(
                answer(EtcdCall.WATCH, "header{revision:3} " + text).responses().getFirst()));
    List<Answer> answers = new ArrayList<>(List.of(Answer.NONE));
    log.copyTo(answers, 3);
    return answers.getFirst();
  }

  private static Signature signature(String options, String response) {
    return new Trial(
            List.of(Step.parse("Range key:'a' " + options)),
            transcript(answer(EtcdCall.RANGE, "")),
            transcript(answer(EtcdCall.RANGE, response)))
        .mismatches()
        .getFirst()
        .signature();
  }

  private static Answer answer(EtcdCall call, String text) {
    return Answer.of(EtcdSchema.parse(call.emptyResponse().getDescriptorForType(), text));
  }

  private static Transcript transcript(Answer... answers) {
    return new Transcript(List.of(answers), List.of(), false);
  }
}
