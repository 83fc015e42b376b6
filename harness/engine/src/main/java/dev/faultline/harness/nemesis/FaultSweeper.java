package dev.faultline.harness.nemesis;

import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.system.machine.LocalCommand;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Ends custom faults that were still active outside the nodes when a harness was killed. */
public final class FaultSweeper implements Sweeper {

  private static final String LEDGER_ENTRY_KIND = "own-fault";

  /**
   * Terminates every ledger line, because running a truncated command could do anything. No encoded
   * word equals it.
   */
  private static final String END_MARKER = "!";

  /** Returns a ledger line that records the command which ends a fault after a harness crash. */
  public static String ledgerEntry(String fault, String node, List<String> command) {
    List<String> fields = new ArrayList<>(List.of(fault, node));
    fields.addAll(command);
    return fields.stream()
        .map(field -> URLEncoder.encode(field, StandardCharsets.UTF_8))
        .collect(Collectors.joining(" ", LEDGER_ENTRY_KIND + " ", " " + END_MARKER));
  }

  @Override
  public String kind() {
    return LEDGER_ENTRY_KIND;
  }

  /**
   * Runs the recorded command. A failure is reported to the user and the entry is dropped, because
   * a retry would fail again.
   */
  @Override
  public List<String> sweep(List<String> encoded) {
    if (!encoded.getLast().equals(END_MARKER)) {
      return List.of(); // The harness was killed while writing it, before the fault began.
    }
    List<String> fields =
        encoded.subList(0, encoded.size() - 1).stream()
            .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
            .toList();
    String description = "the fault %s at %s".formatted(fields.get(0), fields.get(1));
    try {
      new LocalCommand(fields.subList(2, fields.size()), Path.of(".")).run();
      return List.of(description);
    } catch (IOException e) {
      return List.of(description + " (which may still be active: " + e.getMessage() + ")");
    }
  }
}
