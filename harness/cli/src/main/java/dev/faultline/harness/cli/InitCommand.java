package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import dev.faultline.harness.UserError;
import dev.faultline.harness.run.setup.ScenarioImages;
import dev.faultline.harness.scenario.PinnedImages;
import dev.faultline.results.ExitCode;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import dev.faultline.results.text.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code faultline init}: adds a working test setup to a project. It never overwrites a file. */
@Command(
    name = "init",
    header = "Add a working system file and a CI job to a project.",
    description = {
      "Writes the directory chaos/ with a commented system file, an example to replace with your"
          + " system, a nightly campaign and JSON Schemas for your editor. For a Compose file, the"
          + " system file describes its services. Never changes an existing file."
    },
    footer = {
      "Examples:",
      "  faultline init compose.yaml",
      "  faultline init http",
      "  faultline init sql --ci gitlab",
      "  faultline init python"
    })
final class InitCommand extends FaultlineCommand {

  /** The CI recipes in {@code docs/ci} expect the files in this directory. */
  private static final String DIRECTORY = "chaos";

  /** A file that identifies a build tool, and the command that builds such a project. */
  private static final List<Map.Entry<String, String>> BUILD_COMMANDS =
      List.of(
          Map.entry("mvnw", "./mvnw -B -DskipTests package"),
          Map.entry("pom.xml", "mvn -B -DskipTests package"),
          Map.entry("gradlew", "./gradlew assemble"),
          Map.entry("Cargo.toml", "cargo build --release"),
          Map.entry("go.mod", "go build -o build/ ./..."),
          Map.entry("package-lock.json", "npm ci\nnpm run build --if-present"),
          Map.entry("requirements.txt", "python3 -m pip install -r requirements.txt"),
          Map.entry("Makefile", "make"));

  /** How Faultline's clients reach the system. */
  enum Api {
    HTTP,
    SQL,
    JAVA,
    PYTHON,
    GO,
    NODE;

    /** Returns the executable of the client program; empty if Faultline itself is the client. */
    Optional<String> clientProgram() {
      return switch (this) {
        case HTTP, SQL, JAVA -> Optional.empty();
        case PYTHON -> Optional.of("client.py");
        case GO -> Optional.of("client");
        case NODE -> Optional.of("client.mjs");
      };
    }

    List<String> exampleFiles() {
      return switch (this) {
        case HTTP -> List.of("Server.java");
        case SQL -> List.of("node.sh");
        case JAVA -> List.of("Driver.java", "Server.java");
        case PYTHON, NODE -> List.of(clientProgram().orElseThrow(), "Server.java");
        case GO -> List.of("client.go", "Server.java");
      };
    }
  }

  /** The CI service to write a job for. */
  enum Ci {
    GITHUB,
    GITLAB,
    JENKINS,
    NONE
  }

  @Parameters(
      paramLabel = "FILE|CLIENT",
      arity = "0..1",
      description =
          "A Compose file, or how clients reach the system: http, sql (over JDBC), java (a driver), or a client program"
              + " in python, go or node. Default: the project's Compose file, or else http.")
  @Nullable String subject;

  @Option(
      names = "--ci",
      paramLabel = "SERVICE",
      description =
          "CI service to write a job for: github, gitlab, jenkins or none. Default: github.")
  Ci ci = Ci.GITHUB;

  @Option(
      names = "--project",
      paramLabel = "DIR",
      description = "Root directory of the project. Default: the current directory")
  Path project = Path.of("");

  @Override
  public Integer call() throws IOException {
    Optional<Api> named =
        Stream.of(Api.values()).filter(each -> each.name().equalsIgnoreCase(subject)).findFirst();
    Optional<ComposeSetup> compose = named.isPresent() ? Optional.empty() : composeProject();
    Api api = named.orElse(Api.HTTP);
    Map<Path, String> files = compose.isPresent() ? files(compose.get()) : files(api);
    addSchemasAndCiJob(files, compose.isPresent());
    for (Path file : files.keySet()) {
      if (!OutputFile.isReplaceable(file, OutputKind.TEMPLATE)) {
        throw new UserError(
            file.toString(),
            "the file already exists, so nothing was written. Move it away, or use "
                + (file.startsWith(project.resolve(DIRECTORY)) ? "--project DIR" : "--ci none"));
      }
    }
    for (Map.Entry<Path, String> file : files.entrySet()) {
      Path path = file.getKey();
      Files.createDirectories(path.toAbsolutePath().getParent());
      OutputFile.of(path, OutputKind.TEMPLATE).write(file.getValue());
      if (file.getValue().startsWith("#!") && !path.toFile().setExecutable(true, false)) {
        throw new IOException("cannot make " + path + " executable");
      }
      out().println("created " + path);
    }
    String system = project.resolve(DIRECTORY).resolve("system.yaml").toString();
    out()
        .println(
            compose.isPresent()
                ? "\nEdit the lines marked EDIT in the system file, then search for bugs:"
                : "\nRun the example, then edit the system file to test your system:");
    if (api == Api.GO) {
      out().println("  " + goBuildCommand(project.resolve(DIRECTORY)));
    }
    out()
        .println(
            "  "
                + ShellCommand.of(
                    compose.isPresent()
                        ? List.of("hunt", "--system", system, "--until-found")
                        : List.of("run", "--system", system)));
    if (ci != Ci.NONE) {
      out().println("The CI job needs the variable FAULTLINE_REPOSITORY; see its first lines.");
    }
    if (ci == Ci.JENKINS && compose.isPresent()) {
      out().println("Give its container the docker command and access to a Docker daemon.");
    }
    return ExitCode.VALID.status();
  }

  private Optional<ComposeSetup> composeProject() {
    if (subject == null) {
      return ComposeSetup.find(project);
    }
    Optional<ComposeSetup> found =
        subject.equals("compose")
            ? ComposeSetup.find(project)
            : Stream.of(project.resolve(subject), Path.of(subject))
                .filter(Files::isRegularFile)
                .findFirst()
                .map(ComposeSetup::of);
    if (found.isEmpty()) {
      throw usageError(
          "'"
              + subject
              + "' is neither a Compose file nor one of http, sql, java, python, go and node");
    }
    return found;
  }

  private Map<Path, String> files(ComposeSetup compose) throws IOException {
    Path system = project.resolve(DIRECTORY).resolve("system.yaml");
    Map<Path, String> files = new LinkedHashMap<>();
    files.put(
        system,
        compose.systemFile(
            system, new ScenarioImages(new PinnedImages()), new RunOutput(err())::note));
    files.put(system.resolveSibling("nightly.yaml"), readTemplate("compose/nightly.yaml"));
    files.put(
        system.resolveSibling("build.sh"),
        readTemplate("build.sh") + compose.buildCommand(project) + "\n");
    return files;
  }

  /** Returns the content of each file of the example for {@code api}. */
  private Map<Path, String> files(Api api) throws IOException {
    Path directory = project.resolve(DIRECTORY);
    String templates =
        api.clientProgram().isPresent() ? "program/" : api.name().toLowerCase(Locale.ROOT) + "/";
    Map<Path, String> files = new LinkedHashMap<>();
    files.put(
        directory.resolve("system.yaml"),
        readTemplate(templates + "system.yaml")
            .replace("CLIENT_PROGRAM", api.clientProgram().orElse("")));
    for (String name : api.exampleFiles()) {
      files.put(directory.resolve(name), readTemplate(templates + name));
    }
    files.put(directory.resolve("nightly.yaml"), readTemplate("nightly.yaml"));
    files.put(
        directory.resolve("build.sh"),
        readTemplate("build.sh")
            + (api == Api.GO ? goBuildCommand(Path.of(DIRECTORY)) + "\n" : "")
            + detectBuildCommand()
            + "\n");
    return files;
  }

  private void addSchemasAndCiJob(Map<Path, String> files, boolean needsDocker) throws IOException {
    Path directory = project.resolve(DIRECTORY);
    for (String kind : List.of("system", "scenario", "campaign")) {
      String schema = "schemas/" + kind + ".schema.json";
      files.put(directory.resolve(schema), readTemplate(schema));
    }
    switch (ci) {
      case GITHUB ->
          files.put(
              project.resolve(".github/workflows/faultline.yml"), readTemplate("ci/github.yml"));
      case GITLAB -> files.put(project.resolve(".gitlab-ci.yml"), gitLabJobs(needsDocker));
      case JENKINS -> files.put(project.resolve("Jenkinsfile"), readTemplate("ci/Jenkinsfile"));
      case NONE -> {}
    }
  }

  private static String gitLabJobs(boolean needsDocker) throws IOException {
    String jobs = readTemplate("ci/gitlab-ci.yml");
    return needsDocker
        ? jobs.replaceFirst("faultline-shard:\\s+extends: \\.faultline", "$0-with-docker")
        : jobs;
  }

  private static String goBuildCommand(Path directory) {
    return ShellCommand.joinQuoted(
        List.of("go", "build", "-o", directory + "/client", directory + "/client.go"));
  }

  private String detectBuildCommand() {
    return BUILD_COMMANDS.stream()
        .filter(tool -> Files.isRegularFile(project.resolve(tool.getKey())))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("# Add your build command here, such as `make`. The example needs none.");
  }

  private static String readTemplate(String name) throws IOException {
    return Resources.toString(Resources.getResource(InitCommand.class, "init/" + name), UTF_8);
  }
}
