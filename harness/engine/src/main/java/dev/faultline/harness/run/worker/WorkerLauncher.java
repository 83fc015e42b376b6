package dev.faultline.harness.run.worker;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Builds the command line of a worker's JVM.
 *
 * @param main the worker's main class
 * @param compilers the JIT compilers of a patched JVM; a plain one inherits those of this JVM
 */
public record WorkerLauncher(Class<?> main, PatchedJvm.Compilers compilers) {
  /** The options of this JVM that name a port or an output file, which cannot be shared. */
  private static final Pattern EXCLUSIVE_OPTION =
      Pattern.compile(
          "-agent|-javaagent|-Xrun|-Xlog.*file|-Dcom.sun.management|-XX:(AOTCacheOutput|StartFlight)");

  List<String> command(boolean isPatched) throws EnvironmentException {
    if (isPatched) {
      return PatchedJvm.find().orElseThrow().command(main.getName(), List.of(), compilers);
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> !EXCLUSIVE_OPTION.matcher(option).lookingAt())
        .forEach(command::add);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return command;
  }
}
