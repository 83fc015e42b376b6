package dev.faultline.harness.linux;

import com.google.common.base.Splitter;
import dev.faultline.harness.linux.fs.DirectoryAliases;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.simulation.programs.NodePrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Removes the location of the user's files from a program's command line and environment. */
final class PortableInvocation {
  /** Where packages install programs, at the same path on every machine. */
  private static final List<Path> SYSTEM_DIRECTORIES =
      Stream.of(
              "/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc", "/opt", "/nix", "/snap", "/dev",
              "/proc", "/sys")
          .map(Path::of)
          .toList();

  private static final String FALLBACK_PREFIX = NodePrograms.FALLBACK_PATH + "=";

  private PortableInvocation() {}

  /**
   * Creates aliases for {@code inputDirectories}, and for other files that {@code program} names.
   */
  static void addAliases(
      ProgramInvocation program, List<Path> inputDirectories, FileSystemView view)
      throws IOException {
    List<Path> directories = new ArrayList<>(inputDirectories);
    Stream.concat(
            new ProgramInvocation(program.command(), withoutFallback(program.environment()))
                .codePaths().stream(),
            program.namedFiles().stream().filter(Files::isRegularFile))
        .map(Path::normalize)
        .filter(path -> SYSTEM_DIRECTORIES.stream().noneMatch(path::startsWith))
        .map(path -> Files.isDirectory(path) ? path : path.resolveSibling(""))
        // Programs such as java and postgres find their installation by the name "bin".
        .map(path -> path.endsWith("bin") || path.endsWith("sbin") ? path.resolveSibling("") : path)
        .forEach(directories::add);
    for (Path each : directories) {
      Path directory = each.toAbsolutePath().normalize();
      if (Files.isDirectory(directory)
          && directory.getNameCount() > 0
          && !SYSTEM_DIRECTORIES.contains(directory)
          && view.isHostFile(directory)) {
        view.aliases().add(directory, view::isHostFile);
      }
    }
  }

  /** Returns {@code program} as it is started in {@code view}. */
  static ProgramInvocation of(ProgramInvocation program, FileSystemView view) throws IOException {
    DirectoryAliases aliases = view.aliases();
    List<String> environment =
        new ArrayList<>(withoutFallback(program.environment(view.directories().home())));
    environment.replaceAll(aliases::replaceIn);
    for (String variable : program.environment()) {
      if (variable.startsWith(FALLBACK_PREFIX)) {
        Path merged =
            aliases.merge(
                Splitter.on(':')
                    .omitEmptyStrings()
                    .splitToStream(variable.substring(FALLBACK_PREFIX.length()))
                    .map(Path::of)
                    .toList());
        environment.replaceAll(each -> each.startsWith("PATH=") ? each + ":" + merged : each);
      }
    }
    return new ProgramInvocation(
        program.command().stream().map(aliases::replaceIn).toList(), environment);
  }

  private static List<String> withoutFallback(List<String> environment) {
    return environment.stream().filter(variable -> !variable.startsWith(FALLBACK_PREFIX)).toList();
  }
}
