package dev.faultline.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Finds listening TCP ports in {@code /proc/net}. Unlike connecting, servers cannot notice this.
 */
final class ListeningPorts {

  private static final String TCP_LISTEN = "0A";

  private ListeningPorts() {}

  /** Returns whether a socket listens on {@code port}. Always false on systems other than Linux. */
  static boolean contains(int port) {
    String hexPortSuffix = String.format(Locale.ROOT, ":%04X", port);
    return Stream.of("/proc/net/tcp", "/proc/net/tcp6")
        .anyMatch(procNetFile -> contains(procNetFile, hexPortSuffix));
  }

  private static boolean contains(String procNetFile, String hexPortSuffix) {
    try (Stream<String> lines = Files.lines(Path.of(procNetFile))) {
      return lines
          .skip(1)
          .map(line -> line.strip().split(" +", 5)) // Slot, local address, remote address, state.
          .takeWhile(fields -> fields[3].equals(TCP_LISTEN)) // The kernel lists these first.
          .anyMatch(fields -> fields[1].endsWith(hexPortSuffix));
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }
}
