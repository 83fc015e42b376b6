package dev.faultline.raft.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.NodePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AutoCompactionTest {

  @Test
  void forgetsWhatIsOlderThanTheRetention() {
    Compactor compactor = new Compactor(AutoCompaction.olderThan(Duration.ofSeconds(10)));
    // One revision a second: what was new ten seconds ago is the oldest that is kept.
    assertThat(forgottenAfterSeconds(compactor, 35))
        .containsExactly("10: 100", "20: 110", "30: 120");
  }

  @Test
  void forgetsOldRevisionsEveryHourWhereTheyAreKeptForLonger() {
    Compactor compactor = new Compactor(AutoCompaction.olderThan(Duration.ofHours(2)));
    assertThat(forgottenAfterSeconds(compactor, 4 * 3600))
        .containsExactly("7200: 100", "10800: 3700", "14400: 7300");
  }

  @Test
  void keepsTheLastRevisions() {
    Compactor compactor = new Compactor(AutoCompaction.retainingRevisions(50));
    assertThat(forgottenAfterSeconds(compactor, 600))
        .containsExactly("0: 50", "300: 350", "600: 650");
  }

  @Test
  void isDisabledByDefault() {
    Compactor compactor = new Compactor(AutoCompaction.NEVER);
    assertThat(forgottenAfterSeconds(compactor, 600)).isEmpty();
    assertThat(compactor.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theLeaderProposesTheCompaction() {
    var machine =
        new KvStateMachine(
            NodePolicy.SOUND, AutoCompaction.olderThan(Duration.ofNanos(10)), Integer.MAX_VALUE);
    var node = new ImmediateNode(machine);
    EtcdService service = node.service();
    assertThat(machine.dueCommands(0, node::status)).isEmpty();
    for (int i = 0; i < 5; i++) {
      service.put(Requests.put("k", "v" + i));
    }
    assertThat(machine.nextDeadlineNanos()).isEqualTo(10);
    assertThat(machine.dueCommands(10, node::status)).as("nothing was older").isEmpty();
    assertThat(machine.dueCommands(20, node::statusOfFollower)).isEmpty();
    service.put(Requests.put("k", "last"));
    List<byte[]> commands = machine.dueCommands(30, node::status);
    assertThat(commands).hasSize(1);
    node.propose(commands.getFirst());
    assertThat(machine.snapshot().compactedRevision()).isEqualTo(6);
    assertThat(machine.snapshot().revision()).isEqualTo(7);
  }

  /** Asks every second of a store that was at revision 100 first, and has another one each time. */
  private static List<String> forgottenAfterSeconds(Compactor compactor, int seconds) {
    // A monotonic clock shows anything at first.
    long startNanos = -Duration.ofMinutes(1).toNanos();
    List<String> forgotten = new ArrayList<>();
    for (int second = 0; second <= seconds; second++) {
      long oldest =
          compactor.compactionRevision(
              startNanos + Duration.ofSeconds(second).toNanos(), 100L + second);
      if (oldest != Compactor.NO_COMPACTION) {
        forgotten.add(second + ": " + oldest);
      }
    }
    return forgotten;
  }
}
