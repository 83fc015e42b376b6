package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the histories of simulated try-locks, some of which refuse a call without a reason. */
class GeneratedTryLocksTest {

  private static final int SEEDS = Integer.getInteger("locks.count", 40);

  /** The time between two calls' effects. A call that is not alone overlaps several others. */
  private static final int STEP = 10;

  enum Kind {
    MUTEX("mutex", 1),
    OWNED("owned-mutex", 1),
    REENTRANT("reentrant-mutex", 1),
    SEMAPHORE("semaphore=2", 2),
    OWNED_SEMAPHORE("owned-semaphore=2", 2),
    FENCED("fenced-lock", 1);

    private final String model;
    private final int permits;

    Kind(String model, int permits) {
      this.model = model;
      this.permits = permits;
    }
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void aRefusalWithoutAReasonIsNotValid(Kind kind) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      boolean isFaulty = seed % 2 == 1;
      String file = write(seed, history(new SplittableRandom(seed), kind, 40, isFaulty));

      var result = run("check", "--model", kind.model, file);
      if (result.status() != (isFaulty ? 2 : 0)) {
        wrong.add(Files.readString(Path.of(file)) + result.out());
      } else if (isFaulty) {
        String weaker = kind.model + (kind.permits > 1 ? "," : "=") + "spurious";
        assertThat(result.out()).contains(weaker);
        assertThat(run("check", "--model", weaker, file).status()).isZero();
      }
    }
    assertThat(wrong.stream().limit(1)).as("%d of %d are wrong", wrong.size(), SEEDS).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aLongHistoryWithTimeoutsIsDecided(Kind kind) throws IOException {
    String file = write(0, history(new SplittableRandom(0), kind, 20_000, false));

    var result = run("check", "--model", kind.model, file);

    assertThat(result.status()).as("%s", result.out()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"`granted`,`busy`", "1,0"})
  void theRemedyForOtherResultsWorks(String granted, String refused) throws IOException {
    String history =
        history(new SplittableRandom(0), Kind.OWNED, 40, false)
            .replace("true", granted)
            .replace("false", refused)
            .replace('`', '"');
    String file = write(0, history);
    String mapping =
        """
        model: owned-mutex
        functions:
          - {when: {.result: %s}, f: .op, result: false}
          - {f: .op}
        """
            .formatted(refused.replace("`", ""));

    assertThat(run("check", "--model", "owned-mutex", file).out()).contains("use a mapping");
    assertThat(run("check", "--mapping", write(1, mapping), file).status()).isZero();
  }

  private String write(int seed, String history) throws IOException {
    return Files.writeString(directory.resolve("history" + seed), history).toString();
  }

  /**
   * Lets eight clients take turns, so that each one's calls are sequential. Calls to a correct lock
   * may time out. A faulty one instead refuses a last, legal call, which overlaps no other.
   */
  private static String history(RandomGenerator random, Kind kind, int calls, boolean isFaulty) {
    StringBuilder history = new StringBuilder();
    List<Integer> holders = new ArrayList<>();
    int token = 0;
    boolean isLast = false;
    for (int i = 0; i < calls || (isFaulty && !isLast); i++) {
      int client = i % 8;
      boolean holds = holders.contains(client);
      boolean releases = random.nextInt(8) < (holds ? 6 : 1) && (holds || kind != Kind.FENCED);
      boolean isLegal =
          releases
              ? holds || ((kind == Kind.MUTEX || kind == Kind.SEMAPHORE) && !holders.isEmpty())
              : holders.size() < kind.permits || (kind == Kind.REENTRANT && holds);
      // A model with an inferred number of permits explains any refusal while one is held.
      isLast = i >= calls && isLegal && (releases || holders.isEmpty());
      boolean timesOut = !isFaulty && random.nextInt(50) == 0;
      boolean succeeds = isLegal && !isLast && (!timesOut || random.nextBoolean());
      if (succeeds && releases) {
        holders.remove(/* index */ Math.max(0, holders.indexOf(client)));
      } else if (succeeds) {
        holders.add(client);
        token++;
      }
      boolean isFenced = kind == Kind.FENCED;
      Object result = succeeds && isFenced && !releases ? token : succeeds;
      long effect = (i + (isLast ? 100L : 10L)) * STEP;
      history.append(
          "{`client`:%d,`op`:`%s`,%s`call`:%d,`return`:%d,%s}\n"
              .formatted(
                  client,
                  releases ? "release" : "acquire",
                  isFenced && releases ? "`value`:%d,".formatted(token) : "",
                  2 * (effect - random.nextInt(1, 4 * STEP)),
                  2 * (effect + random.nextInt(1, 4 * STEP)) + 1,
                  timesOut ? "`error`:`timeout`" : "`result`:" + result));
    }
    return history.toString().replace('`', '"');
  }
}
