package dev.faultline.harness.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramsIT {

  @TempDir private Path folder;

  @Test
  void aProgramSleepsInVirtualTime() throws IOException {
    OneProgram sleep = OneProgram.run(folder, 1, "sleep", "1000");
    assertThat(sleep.output()).isEmpty();
    assertThat(sleep.status()).isZero();
    assertThat(sleep.time()).isBetween(Duration.ofSeconds(1000), Duration.ofSeconds(1001));
  }

  @Test
  void aProgramReadsVirtualTime() throws IOException {
    OneProgram date = OneProgram.run(folder, 1, "date", "-u", "+%F %T");
    assertThat(date.output()).isEqualTo("2024-01-01 00:00:00\n");
  }

  @Test
  void aShellStartsProgramsAndAwaitsThem() throws IOException {
    OneProgram shell =
        OneProgram.run(folder, 1, "sh", "-c", "sleep 5; date -u +%T; (exit 3); echo $?; exit 4");
    assertThat(shell.output()).isEqualTo("00:00:05\n3\n");
    assertThat(shell.status()).isEqualTo(4 << 8);
  }

  /** The dynamic loader writes its error messages with several buffers. */
  @Test
  void eventsIncludeTheWrittenBytes() throws IOException {
    List<String> events = new ArrayList<>();
    String script = "(echo hello; LD_PRELOAD=none /bin/true) 2>&1 | cat";
    OneProgram.run(folder, 1, event -> events.add(event.toString()), "sh", "-c", script);
    assertThat(events)
        .anyMatch(event -> event.matches(".*write\\(.* = 6, bytes hello\n.*"))
        .anyMatch(event -> event.matches("(?s).*writev\\(.*, bytes ERROR: ld.so: object 'none'.*"));
  }

  @Test
  void theSeedDeterminesAllRandomness() throws IOException {
    String command = "head -c 16 /dev/urandom | od; mktemp -u; cat /proc/self/stat";
    OneProgram first = OneProgram.run(folder, 1, "sh", "-c", command);
    assertThat(OneProgram.run(folder, 1, "sh", "-c", command)).isEqualTo(first);
    assertThat(OneProgram.run(folder, 2, "sh", "-c", command).output())
        .isNotEqualTo(first.output());
  }

  /** Real timestamps, inode numbers and directory order differ between directories. */
  @Test
  void filesAndTheMachineLookTheSameInEachRun() throws IOException {
    String script =
        """
        for i in 5 3 9 1; do mkdir $i; echo $i > $i/file; done
        stat . * /tmp /dev/null /proc/self/status; ls -ailU . 1
        sleep 1; echo more >> 3/file; stat -c '%y %s' 3/file 5/file; touch -d 2031-02-03 5; ls -ld 5
        id; umask; ulimit -a; uname -a; df .; ls /proc; cat /proc/cpuinfo /proc/self/status /proc/net/tcp
        chown 0 1 || rm -r *; ls
        """;
    OneProgram first =
        OneProgram.run(Files.createDirectories(folder.resolve("a")), 1, "sh", "-c", script);
    OneProgram second =
        OneProgram.run(Files.createDirectories(folder.resolve("b")), 1, "sh", "-c", script);

    assertThat(second.output()).isEqualTo(first.output().replace("/a", "/b"));
    assertThat(first.output())
        .contains("2024-01-01 00:00:01", "2031", "uid=1000(user)", "Operation not permitted")
        .doesNotContain("2026-");
  }

  @Test
  void processesAreFoundByVirtualPid() throws IOException {
    String script =
        """
        sleep 9 & p=$!
        [ -d /proc/$p ] && echo there; ls -d /proc/$p; ps -o pid= -p $p >/dev/null && echo listed
        kill $p; wait; [ -d /proc/$p ] || echo gone; [ -d /proc/1 ] || echo no other
        """;
    assertThat(OneProgram.run(folder, 1, "sh", "-c", script).output())
        .matches("there\n/proc/\\d+\n(listed|sh: .*)\ngone\nno other\n");
  }
}
