package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A project of a user who does what a page of the manual says: the files that it shows are written,
 * and its commands can be run.
 *
 * @param files the names of the files
 * @param scripts the commands, one text for each block
 * @param directory the project
 */
record DocumentedProject(List<String> files, List<String> scripts, Path directory) {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private static final int MAX_TRIES = 4;

  private static final Pattern COMMANDS = Pattern.compile("(?m)^```sh\\n([\\s\\S]*?)^```$");

  /** What a script printed, and its exit code. */
  record Ran(int status, String said) {}

  /**
   * Lays a project out.
   *
   * @param page its name
   * @param folder the folder of the files that it shows
   * @param project an empty directory
   */
  static DocumentedProject of(String page, String folder, Path project) throws IOException {
    String text = Files.readString(ROOT.resolve("docs").resolve(page));
    makeLauncher(project.resolve("faultline"));
    // The name of a file, what the page says of it, and its text.
    Pattern file =
        Pattern.compile(
            "(?m)^`(" + folder + "/\\S+)` .*\\n(?:.+\\n)*\\n```\\w+\\n([\\s\\S]*?)^```$");
    List<String> names = new ArrayList<>();
    for (MatchResult found : file.matcher(text).results().toList()) {
      Path written = project.resolve(found.group(1));
      Files.createDirectories(written.getParent());
      Files.writeString(written, found.group(2));
      names.add(found.group(1));
    }
    List<String> scripts = COMMANDS.matcher(text).results().map(found -> found.group(1)).toList();
    return new DocumentedProject(names, scripts, project);
  }

  /** Returns a project that has only the launcher. */
  static DocumentedProject empty(Path project) throws IOException {
    makeLauncher(project.resolve("faultline"));
    return new DocumentedProject(List.of(), List.of(), project);
  }

  /** The launcher would build the checkout that these tests belong to; so it is only a JVM here. */
  private static void makeLauncher(Path launcher) throws IOException {
    String words =
        HarnessProcess.JVM.stream().collect(Collectors.joining("' '", "exec '", "' \"$@\"\n"));
    Files.writeString(launcher, "#!/bin/sh\n" + words);
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  /**
   * Like {@link #follow}, but repeats the commands while they end UNKNOWN. On a busy machine a real
   * fault can end before it is observed.
   */
  Ran followUntilDecided(String script) throws IOException, InterruptedException {
    Ran ran = follow(script);
    for (int i = 1; i < MAX_TRIES && ran.status() == 2; i++) {
      ran = follow(script);
    }
    return ran;
  }

  /** Runs commands, and returns what became of them. */
  Ran follow(String script) throws IOException, InterruptedException {
    Path said = directory.resolve("said");
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-e", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile());
    builder.environment().put("FAULTLINE_STATE", directory.resolve("state").toString());
    // The page's servers live for seconds, too.
    builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    Process shell = builder.start();
    try {
      assertThat(shell.waitFor(4, TimeUnit.MINUTES)).as(script).isTrue();
      return new Ran(shell.exitValue(), Files.readString(said));
    } finally {
      Stream.concat(shell.descendants(), Stream.of(shell.toHandle()))
          .forEach(ProcessHandle::destroy);
    }
  }
}
