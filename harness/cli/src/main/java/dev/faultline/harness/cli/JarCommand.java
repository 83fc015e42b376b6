package dev.faultline.harness.cli;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.results.ExitCode;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code faultline jar}: compiles a directory of Java sources into a plugin jar, without a build
 * tool and without the user having to locate Faultline's classes.
 */
@Command(
    name = "jar",
    description = {
      "Compile a directory of Java sources into a plugin jar.",
      "Compiles against Faultline's classes, so no build tool is needed. A META-INF directory with service declarations is included. Pass the jar to --plugin."
    },
    footer = {"Examples:", "  faultline jar my-driver", "  faultline jar src --out driver.jar"})
final class JarCommand extends FaultlineCommand {

  @Parameters(
      paramLabel = "DIR",
      description = "Directory with the sources. Subdirectories are included.")
  Path folder = Path.of("");

  @Option(names = "--out", paramLabel = "FILE", description = "Jar to write. Default: DIR/DIR.jar.")
  @Nullable Path out;

  @Override
  public Integer call() throws IOException, EnvironmentException {
    List<String> sources = findJavaSourcePaths();
    Path jar = out != null ? out : folder.resolve(folder.toRealPath().getFileName() + ".jar");
    OutputFile output = OutputFile.of(jar, OutputKind.JAR, sources.stream().map(Path::of).toList());
    Path scratch = Files.createTempDirectory("faultline-jar");
    Path packed = scratch.resolve("plugin.jar");
    try {
      Path classes = Files.createDirectory(scratch.resolve("classes"));
      List<String> arguments =
          new ArrayList<>(
              List.of("-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
      arguments.addAll(List.of("-encoding", "UTF-8", "-parameters", "-proc:none"));
      arguments.addAll(sources);
      if (!runTool("javac", arguments)) {
        return ExitCode.BAD_INPUT.status();
      }
      arguments = new ArrayList<>(List.of("--create", "--file", packed.toString()));
      arguments.addAll(List.of("-C", classes.toString(), "."));
      if (Files.isDirectory(folder.resolve("META-INF"))) {
        arguments.addAll(List.of("-C", folder.toString(), "META-INF"));
      }
      if (!runTool("jar", arguments)) {
        return ExitCode.UNKNOWN.status();
      }
      output.write(stream -> Files.copy(packed, stream));
    } finally {
      FileTree.delete(scratch);
    }
    out().println(jar);
    return ExitCode.VALID.status();
  }

  private List<String> findJavaSourcePaths() throws IOException {
    List<String> sources =
        FileTree.walk(folder).stream()
            .map(Path::toString)
            .filter(name -> name.endsWith(".java"))
            .sorted()
            .toList();
    if (sources.isEmpty()) {
      throw new NoSuchFileException(folder.resolve("*.java").toString());
    }
    return sources;
  }

  /** Runs a JDK tool, and returns whether it succeeded. */
  private boolean runTool(String tool, List<String> arguments) throws EnvironmentException {
    ToolProvider found =
        ToolProvider.findFirst(tool)
            .orElseThrow(() ->
                new EnvironmentException(
                    "the Java installation in "
                        + System.getProperty("java.home")
                        + " has no "
                        + tool,
                    "Set JAVA_HOME to a full JDK."));
    return found.run(err(), err(), arguments.toArray(String[]::new)) == 0;
  }
}
