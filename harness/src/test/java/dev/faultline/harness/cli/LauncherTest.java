package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script {@code ./faultline}, beside a build and a JDK that are made of scripts too. */
class LauncherTest {

  private static final Path HOME = Path.of(System.getProperty("faultline.home", ".."));

  /** Tells what it was given; refuses to start as a JVM does when its heap is no amount. */
  private static final String JAVA =
      """
      #!/bin/sh
      if [ "$(ulimit -n)" -lt 50 ]; then echo "Too many open files" >&2; exit 1; fi
      case "$*" in
        *-Xmxnonsense*) echo "Invalid maximum heap size: -Xmxnonsense" >&2; exit 1 ;;
        *-version*) exit 0 ;;
      esac
      echo "LC_ALL=$LC_ALL HOME=$HOME FLAGS=$FAULTLINE_NODE_FLAGS"
      echo "$*"
      for word; do echo "<$word>"; done
      """;

  @TempDir Path directory;
  private Path installed;
  private Path launcher;
  private Path jdk;

  @BeforeEach
  void install() throws IOException {
    assumeThat(HOME.resolve("faultline")).as("the launcher is beside the sources").exists();
    installed = directory.resolve("instàlled by me");
    launcher = installed.resolve("faultline");
    copy(".mvn/jdk.sh", installed);
    copy("faultline", installed);
    Path dist = Files.createDirectories(installed.resolve("harness/target/dist/lib"));
    Files.writeString(dist.resolve("faultline-harness.jar"), "");
    Files.writeString(dist.resolveSibling("built"), "");
    jdk = directory.resolve("jdk");
    script(jdk.resolve("bin/java"), JAVA);
    script(jdk.resolve("bin/javac"), JAVA);
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
  }

  @Test
  @Tag("nightly")
  void aLinkToALinkFindsTheInstallation() throws Exception {
    Path far = Files.createSymbolicLink(directory.resolve("far"), launcher);
    Path near = Files.createSymbolicLink(directory.resolve("near"), directory.relativize(far));
    Ended ended = start(near, Map.of(), "list", "models");
    assertThat(ended.output())
        .contains("-Dfaultline.home=" + installed.toRealPath())
        .contains("Main list models\n");
    assertThat(ended.code()).isZero();
  }

  @Test
  @Tag("nightly")
  void saysHowItWasCalledSoThatMessagesRepeatThat() throws Exception {
    assertThat(start(launcher, Map.of()).output())
        .contains("<-Dfaultline.launcher=" + launcher + ">");

    Path bin = Files.createDirectories(directory.resolve("bin"));
    Path onPath = Files.createSymbolicLink(bin.resolve("chaos"), launcher);
    assertThat(start(onPath, Map.of("PATH", bin + ":" + System.getenv("PATH"))).output())
        .contains("<-Dfaultline.launcher=chaos>");
  }

  @Test
  void cachesAreUsedWhereTheirPathHasBlanks() throws Exception {
    Path dist = installed.resolve("harness/target/dist");
    start(launcher, Map.of("FAULTLINE_NO_AOT", "")); // Finds out that this JDK makes no caches.
    Path untrained;
    try (Stream<Path> left = Files.list(dist)) {
      untrained =
          left.filter(file -> file.getFileName().toString().startsWith("untrained-"))
              .findFirst()
              .orElseThrow();
    }
    String key = untrained.getFileName().toString().substring("untrained-".length());
    Files.writeString(dist.resolve("harness-" + key + ".aot"), "cache");
    Files.writeString(dist.resolve("node-" + key + ".aot"), "cache");

    assertThat(start(launcher, Map.of("FAULTLINE_NO_AOT", "")).output())
        .contains("<-XX:AOTCache=" + dist.toRealPath().resolve("harness-" + key + ".aot") + ">")
        .containsPattern(
            "FLAGS=(-XX:\\+UseTransparentHugePages )? -XX:AOTCache="
                + Pattern.quote(dist.toRealPath().resolve("node-" + key + ".aot").toString()));
  }

  @Test
  void theTrainingRunPullsNoCleanupImage() throws Exception {
    Path seen = directory.resolve("seen");
    script(
        jdk.resolve("bin/java"),
        JAVA
            + "case $* in *AOTCacheOutput*) echo $TESTCONTAINERS_RYUK_DISABLED >\"$SEEN\";; esac\n");
    start(launcher, Map.of("FAULTLINE_NO_AOT", "", "SEEN", seen.toString()));
    assertThat(seen).hasContent("true");
  }

  @Test
  void checkCreatesItsOwnCacheOnce() throws Exception {
    script(
        jdk.resolve("bin/java"),
        JAVA
            + "for word; do case $word in -XX:AOTCacheOutput=*) echo cache >\"${word#*=}\";; esac; done\n");
    Map<String, String> withCache = Map.of("FAULTLINE_NO_AOT", "");
    assertThat(start(launcher, withCache, "check").output()).contains("creating the JVM");
    assertThat(start(launcher, withCache, "check").output())
        .doesNotContain("creating the JVM")
        .containsPattern("<-XX:AOTCache=.*/check-\\w+\\.aot>");
  }

  @Test
  void aReleaseRunsItsOwnJarsAndWritesNothingBesideItself() throws Exception {
    Files.move(installed.resolve("harness/target/dist/lib"), installed.resolve("lib"));
    List<Path> before = files(installed);
    Path cache = directory.resolve("cache");
    Ended ended = start(launcher, Map.of("XDG_CACHE_HOME", cache.toString()), "list", "models");
    assertThat(ended.output()).contains("-cp " + installed.toRealPath() + "/lib/* ");
    assertThat(ended.code()).isZero();
    assertThat(files(installed)).isEqualTo(before);
  }

  @Test
  void aJavaThatIsTooOldIsNamedWithWhatIsNeeded() throws Exception {
    // Hide the Javas that this machine has installed.
    String find =
        """
        . "$1"
        jdk_read_version() { jdk_number=; [ "$1" != "$JAVA_HOME" ] || jdk_number=17000015; }
        jdk_find it java || exit 4
        """;
    Path script = Files.writeString(directory.resolve("find"), find);
    Ended ended = start(script, Map.of(), installed + "/.mvn/jdk.sh");
    assertThat(ended.output())
        .contains("it: found no Java 25 or later (" + jdk + " is Java 17)")
        .contains("JAVA_HOME");
    assertThat(ended.code()).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource({
    "ubuntu, debian, 24.04, apt-get install openjdk-25-jdk-headless",
    "debian, '', 13, apt-get install openjdk-25-jdk-headless",
    "debian, '', 12, tar -xz -C ~/.jdks",
    "rocky, rhel centos fedora, 9.4, dnf install java-25-openjdk-devel",
    "amzn, fedora, 2023, dnf install java-25-amazon-corretto-devel",
    "alpine, '', 3.22.0, apk add openjdk25-jdk"
  })
  void theInstallCommandSuitsTheDistribution(String id, String like, String version, String command)
      throws Exception {
    Path release =
        Files.writeString(
            directory.resolve("os-release"),
            "ID=%s\nID_LIKE='%s'\nVERSION_ID=%s\n".formatted(id, like, version));
    Path script =
        Files.writeString(directory.resolve("advise"), ". \"$1\"; jdk_install_command \"$2\"");
    assertThat(start(script, Map.of(), installed + "/.mvn/jdk.sh", release.toString()).output())
        .contains(command)
        .hasLineCount(1);
  }

  @Test
  void aHomeDirectoryIsFoundWhereNobodyNamesOne() throws Exception {
    assertThat(start(launcher, Map.of()).output()).containsPattern("HOME=/\\w*");
  }

  @Test
  @Tag("nightly")
  void aJvmThatFailsToStartExitsWithFour() throws Exception {
    Ended ended = start(launcher, Map.of("FAULTLINE_HEAP", "nonsense"));
    assertThat(ended.code()).isEqualTo(4);
    assertThat(ended.output()).contains("Invalid maximum heap size").contains("FAULTLINE_HEAP");
  }

  @Test
  void tooFewFilesAreNotAVerdict() throws Exception {
    Path limited = directory.resolve("limited");
    script(limited, "ulimit -n 30\nexec /bin/sh '" + launcher + "' \"$@\"\n");
    Ended ended = start(limited, Map.of(), "check", "history.ndjson");
    assertThat(ended.code()).isEqualTo(4);
    assertThat(ended.output()).contains("Too many open files").contains("ulimit -n");
  }

  @Test
  void aFailureOfTheScriptIsNotAVerdict() throws Exception {
    // Nothing that the script calls is on this path.
    assertThat(start(launcher, Map.of("PATH", "/nonexistent")).code()).isEqualTo(4);
  }

  private record Ended(int code, String output) {}

  /** Starts {@code program} as cron would: hardly any variables, and ASCII alone. */
  private Ended start(Path program, Map<String, String> environment, String... words)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", program.toString());
    builder.command().addAll(List.of(words));
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                System.getenv("PATH"),
                "JAVA_HOME",
                jdk.toString(),
                "LC_ALL",
                "C",
                "TMPDIR",
                directory.toString(),
                "FAULTLINE_NO_AOT",
                "1"));
    builder.environment().putAll(environment);
    Path output = Files.createTempFile(directory, "output", ".txt");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    return new Ended(process.waitFor(), Files.readString(output));
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }

  private static void copy(String file, Path to) throws IOException {
    Path copy = to.resolve(file);
    Files.createDirectories(copy.getParent());
    Files.copy(HOME.resolve(file), copy, StandardCopyOption.COPY_ATTRIBUTES);
  }

  private static void script(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  void java25IsPreferredUnlessJavaHomeNamesAnother() throws Exception {
    Path supported = installJdk("25.0.99");
    Path newer = installJdk("26.0.2");
    assertThat(findJdk("")).isEqualTo(supported + "\n");
    assertThat(findJdk(newer.toString())).isEqualTo(newer + "\n");
  }

  @ParameterizedTest
  @CsvSource({"25.0.2, JDK-8377811", "21.0.13, is Java 21"})
  void anUnsuitableJavaHomeIsReported(String version, String reason) throws Exception {
    Path supported = installJdk("25.0.99");
    assertThat(findJdk(installJdk(version).toString()))
        .contains("ignoring JAVA_HOME", reason, "using " + supported);
    assertThat(findJdk("/nonexistent"))
        .contains("ignoring JAVA_HOME", "/nonexistent lacks bin/javac");
  }

  @ParameterizedTest
  @CsvSource({
    "0::/, memory.max, 805306368, 768",
    "0::/, memory.max, max, 8192",
    "0::/jobs/one, jobs/memory.max, 805306368, 768",
    "4:memory:/docker/abc, memory/memory.limit_in_bytes, 805306368, 768",
    "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, 8192"
  })
  void theMemoryLimitIsThatOfTheMachineOrAnEnclosingCgroup(
      String cgroup, String file, String limit, String megabytes) throws Exception {
    script(directory.resolve("proc/meminfo"), "MemTotal: 8388608 kB\n");
    script(directory.resolve("proc/self/cgroup"), cgroup + "\n");
    script(directory.resolve("sys/fs/cgroup").resolve(file), limit + "\n");
    Path script =
        Files.writeString(
            directory.resolve("measure"),
            "set -eu; . \"$1\"; jdk_read_memory \"$2\"; echo $jdk_memory_mb");
    assertThat(start(script, Map.of(), installed + "/.mvn/jdk.sh", directory.toString()).output())
        .isEqualTo(megabytes + "\n");
  }

  @Test
  @Tag("nightly")
  void aBuildWorksWithTheSetprivOfBusyBox() throws Exception {
    script(directory.resolve("bin/setpriv"), "#!/bin/sh\nexit 1\n");
    script(installed.resolve("mvnw"), "#!/bin/sh\n");
    Files.delete(installed.resolve("harness/target/dist/built"));
    assertThat(
            start(launcher, Map.of("PATH", directory + "/bin:" + System.getenv("PATH"))).output())
        .contains("built in");
  }

  @Test
  void theStartupCachesOfOldInstallationsAreDeletedUnlessInUse() throws Exception {
    assumeThat(Path.of("/usr/bin/flock")).exists();
    Files.move(installed.resolve("harness/target/dist/lib"), installed.resolve("lib"));
    Path caches = directory.resolve("faultline");
    for (int i = 1; i <= 5; i++) {
      script(caches.resolve("v" + i + "/check-1.aot"), "cache");
      Files.setLastModifiedTime(caches.resolve("v" + i), FileTime.fromMillis(1000L * i));
    }
    Path script = Files.writeString(directory.resolve("locked"), "flock -s \"$1\" sh \"$2\"");
    start(
        script,
        Map.of("XDG_CACHE_HOME", directory.toString(), "FAULTLINE_NO_AOT", ""),
        caches + "/v1",
        launcher.toString());
    assertThat(caches.toFile().list()).contains("v1", "v3", "v4", "v5").doesNotContain("v2");
  }

  private Path installJdk(String version) throws IOException {
    Path home = directory.resolve(".jdks").resolve(version);
    script(home.resolve("bin/javac"), JAVA);
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  private String findJdk(String javaHome) throws IOException, InterruptedException {
    Path script =
        Files.writeString(
            directory.resolve("find"), "set -eu; . \"$1\"; jdk_find it; echo \"$JAVA_HOME\"");
    return start(
            script,
            Map.of("HOME", directory.toString(), "JAVA_HOME", javaHome),
            installed + "/.mvn/jdk.sh")
        .output();
  }
}
