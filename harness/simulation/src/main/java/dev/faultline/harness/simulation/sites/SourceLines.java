package dev.faultline.harness.simulation.sites;

import dev.faultline.harness.ExternalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds source lines to the frames of C, C++ and Rust, which have them only in DWARF debugging
 * information. It runs binutils' addr2line(1), which also finds separate debug files. That can take
 * seconds, so resolve only the stacks that are displayed. Not thread-safe.
 */
public final class SourceLines {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern FILE_AND_LINE = Pattern.compile("(.+):([1-9]\\d{0,8})( \\(.*\\))?");

  /** For each frame that has been looked up, itself and the functions that are inlined into it. */
  private final Map<StackFrame, List<StackFrame>> resolved = new HashMap<>();

  /** Creates a resolver with an empty cache. */
  public SourceLines() {}

  /**
   * Returns {@code stack} with source lines and inlined functions. A frame stays as it is if its
   * binary has no debugging information, or if addr2line is not installed.
   */
  public List<StackFrame> resolve(List<StackFrame> stack) {
    Map<String, List<StackFrame>> missing = new LinkedHashMap<>();
    for (StackFrame frame : stack) {
      boolean needsLine = frame.line() == 0 && frame.address() != 0;
      if (resolved.putIfAbsent(frame, List.of(frame)) == null && needsLine) {
        missing.computeIfAbsent(frame.binary(), binary -> new ArrayList<>()).add(frame);
      }
    }
    missing.forEach(this::resolveAndCache);
    return stack.stream()
        .flatMap(frame -> resolved.getOrDefault(frame, List.of(frame)).stream())
        .toList();
  }

  private void resolveAndCache(String binary, List<StackFrame> frames) {
    List<String> command = new ArrayList<>(List.of("addr2line", "-aCfi", "-e", binary));
    frames.forEach(frame -> command.add(Long.toHexString(frame.address())));
    String output;
    try {
      output = new ExternalCommand(command, TIMEOUT).separateErrors().run().output();
    } catch (IOException _) {
      return;
    }
    // Each address is followed by two lines per function, innermost first: name and position.
    String[] answers = output.split("(?m)^0x\\p{XDigit}+\n", -1);
    for (int i = 0; i < frames.size() && i + 1 < answers.length; i++) {
      StackFrame frame = frames.get(i);
      List<String> lines = answers[i + 1].lines().toList();
      List<StackFrame> found = new ArrayList<>();
      for (int line = 0; line + 1 < lines.size(); line += 2) {
        Matcher position = FILE_AND_LINE.matcher(lines.get(line + 1));
        if (position.matches()) {
          boolean keepsName = line + 2 == lines.size() && !frame.function().contains("+0x");
          found.add(
              new StackFrame(
                  keepsName ? frame.function() : lines.get(line),
                  position.group(1),
                  Integer.parseInt(position.group(2)),
                  binary,
                  frame.address()));
        }
      }
      if (!found.isEmpty()) {
        resolved.put(frame, found);
      }
    }
  }
}
