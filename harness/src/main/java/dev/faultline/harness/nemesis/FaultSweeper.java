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

/** Ends faults of users' own that were in force outside the nodes when a harness was killed. */
public final class FaultSweeper implements Sweeper {

  private static final String KIND = "own-fault";

  /** Ends every line, since half a command could do anything. No encoded word looks like it. */
  private static final String WHOLE = "!";

  /** Returns the line of a ledger that tells how a fault is ended from outside. */
  public static String note(String fault, String node, List<String> command) {
    List<String> words = new ArrayList<>(List.of(fault, node));
    words.addAll(command);
    return words.stream()
        .map(word -> URLEncoder.encode(word, StandardCharsets.UTF_8))
        .collect(Collectors.joining(" ", KIND + " ", " " + WHOLE));
  }

  @Override
  public String kind() {
    return KIND;
  }

  /** What fails once would fail again: people are told of it, and it is not kept. */
  @Override
  public List<String> sweep(List<String> encoded) {
    if (!encoded.getLast().equals(WHOLE)) {
      return List.of(); // Torn when the harness was killed, before the fault began.
    }
    List<String> words =
        encoded.subList(0, encoded.size() - 1).stream()
            .map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8))
            .toList();
    String what = "the fault %s at %s".formatted(words.get(0), words.get(1));
    try {
      new LocalCommand(words.subList(2, words.size()), Path.of(".")).run();
      return List.of(what);
    } catch (IOException e) {
      return List.of(what + " (which may still be active: " + e.getMessage() + ")");
    }
  }
}
