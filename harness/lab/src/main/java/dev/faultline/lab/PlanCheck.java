package dev.faultline.lab;

import dev.faultline.harness.FileTree;
import dev.faultline.results.ExitCode;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Admits a bug to the benchmark: its plan must show it, and must pass with the fixed build. */
record PlanCheck(Launcher launcher, BenchmarkProgram program, BenchmarkBug bug) {

  private record Result(int exitCode, boolean triggersBug, boolean showsBug) {}

  /** Runs the plan in {@code directory}, and returns why the bug is not admitted, if it is not. */
  Optional<String> findProblem(Path directory) throws IOException, InterruptedException {
    FileTree.delete(directory);
    Result buggy = run(directory.resolve("buggy"), bug.options());
    if (!buggy.showsBug) {
      return Optional.of("NOT SHOWN (exit code " + buggy.exitCode + ")");
    }
    Result fixed = run(directory.resolve("fixed"), program.fixedOptions());
    return fixed.triggersBug || fixed.exitCode != ExitCode.VALID.status()
        ? Optional.of("NOT FIXED (exit code " + fixed.exitCode + ")")
        : Optional.empty();
  }

  private Result run(Path directory, List<String> build) throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(List.of("run", "--progress=none", "-f", program.plan(bug).toString()));
    arguments.addAll(build);
    int exitCode = launcher.start(directory, arguments).waitFor();
    try (ObservedRun run =
        new ObservedRun(directory.resolve(RunDirectory.LATEST), bug.logPatterns().toList())) {
      run.update();
      return new Result(exitCode, bug.isTriggeredIn(run), bug.isShownBy(run));
    }
  }
}
