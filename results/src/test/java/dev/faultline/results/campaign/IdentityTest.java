package dev.faultline.results.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.FindingKind;
import dev.faultline.results.series.Identity;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IdentityTest {

  private static Identity exit(String system, String workload, String symptom) {
    return new Identity(system, workload, new FindingKind("logs", "exited unasked: " + symptom));
  }

  @Test
  void acceptingOneCrashAcceptsNoOther() {
    List<Identity> crashes =
        Stream.of(
                "logged KeyError: 'absent'",
                "logged panic: corrupt",
                "killed by SIGSEGV",
                "last logged bye",
                "exit code 1",
                "exit code 3")
            .map(symptom -> exit("store", "register", symptom))
            .toList();
    for (Identity crash : crashes) {
      Set<String> precise = Set.of(crash.shortName());
      assertThat(crashes)
          .filteredOn(each -> each.acceptedAs(precise).isPresent())
          .containsExactly(crash);
      assertThat(crash.acceptedAs(Set.of("F-37b95648"))).as("any crash").isPresent();
    }
  }

  @Test
  void theVersionDoesNotMatter() {
    Identity plain =
        new Identity("etcd", "register", new FindingKind("linearizable", "stale-read"));
    Identity versioned = new Identity("etcd:3.4.23", "register", plain.kind());
    assertThat(versioned).isEqualTo(plain).hasSameHashCodeAs(plain);
    assertThat(versioned.shortName()).isEqualTo(plain.shortName());
    Set<String> released = Set.of("F-51dc0507");
    assertThat(versioned.acceptedAs(released)).isPresent();
  }

  @Test
  void anInvariantHasOneIdentifierForAllWorkloads() {
    assertThat(exit("raft", "register", "one-vote").shortName())
        .isEqualTo(exit("raft", "set", "one-vote").shortName());
  }

  @Test
  void aFormerNameAcceptsItsHarmButNoOther() {
    FindingKind stale = new FindingKind("linearizable", "stale-read");
    RunOutcome renamed =
        Campaigns.broken(new FindingKind("linearizable", "lost-write", "stale-read"));
    RunOutcome lost = Campaigns.broken(new FindingKind("linearizable", "lost-write"));
    RunOutcome garbage = Campaigns.broken(new FindingKind("linearizable", "garbage-read"));

    var one = Campaigns.compare(Campaigns.accepting(Campaigns.night(0, renamed), stale), List.of());
    assertThat(one.assessment().findings())
        .singleElement()
        .matches(finding -> !finding.status().isOpen());
    assertThat(CampaignReports.of(one).markdown())
        .containsIgnoringWhitespaces("may accept other bugs");
    var all =
        Campaigns.compare(
            Campaigns.accepting(Campaigns.night(0, renamed, lost, garbage), stale), List.of());
    assertThat(all.assessment().openFindings())
        .singleElement()
        .matches(finding -> finding.title().startsWith("Data that nobody wrote"));
    assertThat(all.assessment().findings()).hasSize(2);
  }
}
