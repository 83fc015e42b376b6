package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.task.LinuxNode;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a program sees does not depend on its location, the user, or the state of the host. */
class HostIndependenceIT {
  @TempDir private Path root;
  private final List<LinuxNode> nodes = new ArrayList<>();

  private OneProgram run(Confinement confinement, Path project, String script) throws IOException {
    assumeTrue(
        HostCheck.tryConfinement(confinement) == null, confinement + " is not available here");
    Path directory = Files.createDirectories(project.resolve("chaos"));
    Files.writeString(project.resolve("setting"), "found\n");
    Files.setAttribute(
        Files.writeString(directory.resolve("start"), "#!/bin/sh\n" + script), "unix:mode", 0755);
    Path alias = root.toRealPath().resolve("n1.ours/private/aliases/0/_/_/_/_/_/_");
    return OneProgram.run(
        Files.createDirectories(root.resolve("n1")),
        1,
        NodeWatch.NONE,
        new OneProgram.Options(confinement, List.of(root), false),
        node -> {
          nodes.add(node);
          try {
            node.view().aliases().add(directory, node.view()::isHostFile);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          assertThat(
                  node.view().aliases().replaceIn("-f=" + directory + "/start," + directory + "2"))
              .isEqualTo("-f=" + alias + "/start," + directory + "2");
        },
        "env",
        alias + "/start");
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void aProgramCannotTellWhereItIs(Confinement confinement) throws IOException {
    String script =
        """
        here=${0%/*}; realpath "$0"; stat -c '%F %u' "$here"; find "$here" -type f
        cd "$here"; /bin/pwd; readlink /proc/self/cwd; cat ../setting; cd ..; cat setting
        """;

    OneProgram first = run(confinement, root.resolve("first"), script);

    assertThat(first.output()).contains("directory 1000\n").endsWith("found\nfound\n");
    assertThat(run(confinement, root.resolve("a much/deeper/checkout"), script)).isEqualTo(first);
    assertThat(nodes.getFirst().hostFiles())
        .contains(Path.of("/bin/sh").toRealPath(), root.toRealPath().resolve("first/setting"))
        .anyMatch(file -> file.toString().contains("/libc"));
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void theHostAndTheUserAreHidden(Confinement confinement) throws IOException {
    String script =
        """
        exec 2>/dev/null
        ln -s /proc/loadavg /tmp/link; cat /tmp/link; (cd /proc; cat version)
        cat /proc/interrupts /proc/self/net/arp; test -e /sys/fs || test -r /proc/cmdline || echo hidden
        echo /sys/devices/system/cpu/cpu*
        cat /etc/ld.so.cache | wc -c; LD_DEBUG=libs /bin/ls -d / 2>&1 | grep -c 'search path'
        umask 222; echo > file; echo > file || echo denied
        """;

    assertThat(run(confinement, root.resolve("project"), script).output().lines())
        .containsExactly(
            "0.10 0.10 0.10 1/50 200",
            "Linux version 6.1.0 #1",
            "hidden",
            "/sys/devices/system/cpu/cpu0",
            "1048576",
            "0",
            "denied");
  }

  @Test
  void theProcessorIsMasked() throws IOException {
    String flags = Files.readString(Path.of("/proc/cpuinfo"));
    assumeTrue(
        Stream.of(" cpuid_fault", " avx2", " adx", " rdseed", " xsavec").allMatch(flags::contains),
        "CPUID cannot be masked here");

    assertThat(
            OneProgram.run(
                    Files.createDirectory(root.resolve("n1")), 1, "getconf", "LEVEL3_CACHE_SIZE")
                .output())
        .isEqualTo("16777216\n");
  }
}
