package dev.faultline.harness.series;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.harness.campaign.AcceptedFindings;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.run.worker.WorkerCount;
import dev.faultline.harness.run.worker.WorkerPool;
import dev.faultline.harness.simulation.programs.PatchedJvm.Compilers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How one execution of a hunt proceeds. Unlike the scenario options, these are not stored with it.
 * Each component is the option of {@code hunt} with that name, and is empty if it has its default.
 *
 * @param runs {@link Long#MAX_VALUE} for no limit
 */
public record HuntOptions(
    Path out,
    long runs,
    Optional<Duration> timeLimit,
    boolean untilFound,
    Optional<Integer> threads,
    Optional<String> baseline,
    Optional<Path> regressions,
    Optional<Path> acceptedFile) {

  public static final Path DEFAULT_OUT = Path.of("results", "runs");
  public static final Path DEFAULT_REGRESSIONS = Path.of("hunt-regressions.txt");

  private static final Duration DEFAULT_TIME_LIMIT = Duration.ofMinutes(1);
  private static final Duration UNTIL_FOUND_TIME_LIMIT = Duration.ofMinutes(10);

  /** C2 needs a minute or more in each worker, which pays off only in a long hunt. */
  private static final Duration MIN_TIME_FOR_C2 = Duration.ofMinutes(10);

  Duration effectiveTimeLimit() {
    return timeLimit.orElse(
        runs < Long.MAX_VALUE
            ? Hunt.Limits.UNLIMITED
            : untilFound ? UNTIL_FOUND_TIME_LIMIT : DEFAULT_TIME_LIMIT);
  }

  /** Chooses the JIT compilers of patched workers: C1 only, or C1 and C2. */
  Compilers compilers() {
    boolean isLong =
        runs / threads.orElseGet(WorkerCount::byDefault) >= WorkerPool.MAX_PATCHED_RUNS
            && effectiveTimeLimit().compareTo(MIN_TIME_FOR_C2) >= 0;
    return isLong ? Compilers.BOTH : Compilers.FIRST;
  }

  AcceptedFindings readAcceptedFindings() throws IOException {
    if (acceptedFile.isPresent() && !Files.exists(acceptedFile.get())) {
      throw new UserError("--accepted", TextFile.notFoundMessage(acceptedFile.get()));
    }
    return AcceptedFindings.read(acceptedFile.orElse(Path.of(AcceptedFindings.FILE_NAME)));
  }

  /**
   * Returns the command-line arguments that must be repeated to resume the hunt: its stop
   * conditions, baseline and accepted findings. The other options are stored in the hunt's file.
   */
  List<String> resumeArguments() {
    List<String> arguments = new ArrayList<>();
    if (runs < Long.MAX_VALUE) {
      arguments.addAll(List.of("--runs", Long.toString(runs)));
    }
    if (untilFound) {
      arguments.add("--until-found");
    }
    baseline.ifPresent(system -> arguments.addAll(List.of("--baseline", system)));
    arguments.addAll(acceptedFileArguments());
    return arguments;
  }

  List<String> acceptedFileArguments() {
    return acceptedFile.map(file -> List.of("--accepted", file.toString())).orElse(List.of());
  }
}
