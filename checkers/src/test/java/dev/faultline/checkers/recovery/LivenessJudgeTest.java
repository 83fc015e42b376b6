package dev.faultline.checkers.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Judges generated toy clusters, each of which knows what is wrong with it. */
class LivenessJudgeTest {
  private static final int SEEDS = 200;
  private static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

  /** What happens to the cluster from a random moment on, and the right answer. */
  enum Condition {
    HEALTHY("converging"),
    SLOW_ELECTION("converging"),
    LONG_FAULT("converging"),
    SUSPENDED_MACHINE("converging"),
    SLOW_FOLLOWER("converging"),
    LAZY_FOLLOWER("converging"),
    WITNESS("converging"),
    OVERLOADED("service BACKLOG"),
    DEADLOCKED("service STUCK"),
    ENDLESS_ELECTIONS("service STUCK"),
    APPLIES_WITHOUT_ANSWERING("service STUCK"),
    HUNG_FOLLOWER("follower STUCK"),
    EMPTY_FOLLOWER_THAT_SERVES_READS("follower STUCK"),
    SILENT_FOLLOWER("follower SILENT");

    final String answer;

    Condition(String answer) {
      this.answer = answer;
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("nightly")
  void theJudgeRecognizesEachCondition(Condition condition) {
    for (int seed = 0; seed < SEEDS; seed++) {
      assertThat(new ToyCluster(condition, seed).run())
          .as("seed %d", seed)
          .isEqualTo(condition.answer);
    }
  }

  /** Compares with every assignment of votes that fits the observations. */
  @Test
  void aStallIsExcusedIfAndOnlyIfTheMajorityMayBeNoQuorum() {
    int healthy = 0b00111;
    for (int campaigned = 0; campaigned < 32; campaigned++) {
      List<String> known = new ArrayList<>();
      for (int node = 0; node < 5; node++) {
        if ((campaigned & (1 << node)) != 0) {
          known.add("n" + node);
        }
      }
      boolean mayLackQuorum = false;
      for (int voters = 1; voters < 32; voters++) {
        mayLackQuorum |=
            (voters & campaigned) == campaigned
                && 2 * Integer.bitCount(voters & healthy) <= Integer.bitCount(voters);
      }
      WaitFact.Majority majority =
          new WaitFact.Majority(
              List.of("n0", "n1", "n2"),
              List.of("n3", "n4"),
              known,
              List.of(),
              0,
              Optional.empty());
      assertThat(ProgressView.excuseVoters(majority).isPresent()).isEqualTo(mayLackQuorum);
    }
  }

  /** A leader and a follower under a trickle of writes. Times are in ticks. */
  private static final class ToyCluster {
    final Condition condition;
    final SplittableRandom random;
    final int limit;
    final int onset;
    final int delay;
    final int pollInterval;
    final int writeInterval;
    final LivenessJudge judge;
    final MemberKinds members = new MemberKinds();
    int tick;
    long term = 1;
    long leader;
    long follower;

    ToyCluster(Condition condition, int seed) {
      this.condition = condition;
      random = new SplittableRandom(seed);
      limit = random.nextInt(100, 600);
      onset = random.nextInt(100, 300);
      delay = random.nextInt(1, limit - 40);
      pollInterval = random.nextInt(1, 6);
      writeInterval = random.nextInt(1, 9);
      judge = new LivenessJudge(0, Duration.ofNanos(limit * TICK_NANOS));
    }

    boolean is(Condition expected) {
      return condition == expected && tick >= onset;
    }

    String run() {
      for (; tick < onset + 4 * limit; tick++) {
        if (is(Condition.SUSPENDED_MACHINE) && tick >= suspension() && tick < onset + 2 * limit) {
          continue;
        }
        lead();
        follow();
        Optional<String> answer = tick % pollInterval == 0 ? poll() : Optional.empty();
        if (answer.isPresent()) {
          return tick < limit ? "too early" : answer.get();
        }
      }
      return "converging";
    }

    /** The machine is suspended just after a write. */
    int suspension() {
      return Math.ceilDiv(onset, writeInterval) * writeInterval + 1;
    }

    void lead() {
      if (is(Condition.LONG_FAULT) && tick < onset + 2 * limit) {
        judge.disturbed(tick * TICK_NANOS);
      } else if (is(Condition.ENDLESS_ELECTIONS)
          || (is(Condition.SLOW_ELECTION) && tick < onset + delay)) {
        int elections = random.nextInt(2);
        term += elections;
        leader += elections;
      } else if (tick % writeInterval == 0) {
        if (is(Condition.OVERLOADED)) {
          leader += random.nextInt(5, 50);
        } else if (!is(Condition.DEADLOCKED)) {
          leader++;
        }
        if (is(Condition.OVERLOADED)
            || is(Condition.DEADLOCKED)
            || is(Condition.APPLIES_WITHOUT_ANSWERING)) {
          judge.writeUnanswered();
        } else {
          judge.served(tick * TICK_NANOS);
        }
      }
    }

    void follow() {
      if (condition == Condition.EMPTY_FOLLOWER_THAT_SERVES_READS) {
        members.holdsData("follower");
      } else if (is(Condition.SLOW_FOLLOWER)) {
        follower += tick % delay == 0 && follower < leader ? 1 : 0;
      } else if (is(Condition.LAZY_FOLLOWER)) {
        follower = tick % delay == 0 ? leader : follower;
      } else if (condition != Condition.WITNESS && !is(Condition.HUNG_FOLLOWER)) {
        follower = leader;
      }
    }

    Optional<String> poll() {
      long now = tick * TICK_NANOS;
      Map<String, Long> positions = new LinkedHashMap<>(Map.of("leader", leader));
      if (follower > 0) {
        members.holdsData("follower");
      }
      if (!members.mayBeWitness("follower")
          && !is(Condition.SILENT_FOLLOWER)
          && random.nextInt(10) > 0) {
        positions.put("follower", follower);
      }
      judge.observe(now, positions, 0, term);
      return describe("service", judge.judgeService(now))
          .or(() -> describe("leader", judge.judgeReplica("leader", now)))
          .or(() -> describe("follower", judge.judgeReplica("follower", now)));
    }

    static Optional<String> describe(String subject, Judgment judgment) {
      return judgment.isConverging()
          ? Optional.empty()
          : Optional.of(
              subject + " " + judgment.excuse().map(each -> each.kind().name()).orElse("STUCK"));
    }
  }
}
