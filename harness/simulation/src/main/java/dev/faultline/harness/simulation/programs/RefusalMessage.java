package dev.faultline.harness.simulation.programs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Describes an exit that the simulator may have caused by refusing something. The message includes
 * the end of the program's log, because the real cause may be another.
 */
final class RefusalMessage {

  private static final int MAX_LOG_TAIL_BYTES = 1024;
  private static final int MAX_LOG_TAIL_LINES = 5;

  private RefusalMessage() {}

  /**
   * Returns the message for a program that exited with {@code code} after it was refused {@code
   * unsupportedFeature}.
   */
  static String of(String program, int code, String unsupportedFeature, Path log) {
    String message =
        "%s exited with code %d, possibly because the simulator does not provide %s"
            .formatted(program, code, unsupportedFeature);
    List<String> lines = lastLines(log);
    return lines.isEmpty()
        ? message
        : message + ". Its log ends with: " + String.join(" | ", lines);
  }

  private static List<String> lastLines(Path log) {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      byte[] tail = new byte[(int) Math.min(file.length(), MAX_LOG_TAIL_BYTES)];
      file.seek(file.length() - tail.length);
      file.readFully(tail);
      List<String> lines =
          new String(tail, StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.isBlank() && !line.startsWith("[simulation: "))
              .map(line -> line.replaceAll("\\p{Cc}", " ").strip())
              .toList();
      return lines.subList(Math.max(0, lines.size() - MAX_LOG_TAIL_LINES), lines.size());
    } catch (IOException _) {
      return List.of();
    }
  }
}
