package dev.faultline.harness.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A variant of the application in {@code explain/ledger.c}. Any 20 consecutive seeds have each
 * damage in each shape.
 */
record GeneratedLedger(
    int seed, Damage damage, boolean hasProxy, boolean hasQueue, boolean isOpaque) {
  /** A step that waits for a call that never comes. */
  static final String SKIPPED_STEP =
      "{'id': 'skipped', 'at': '10ms', 'for': '20ms', 'fault': 'call-crash:app-cache', 'exchange': 50}";

  private static final int ROUNDS = 4;
  private static final int ROUND_MILLIS = 500;

  /** A bug, the fault that exposes it, and whether the rule is a sum, which names no operation. */
  enum Damage {
    LOST("drop", "failed-call", false),
    DUPLICATED("retry", "lost-reply", false),
    HALF_APPLIED("drop", "failed-call", true),
    INTERRUPTED("drop", "call-crash", true),
    CREDITED_TWICE("retry", "lost-reply", true);

    final String bug;
    final String fault;
    final boolean hasSumRule;

    Damage(String bug, String fault, boolean hasSumRule) {
      this.bug = bug;
      this.fault = fault;
      this.hasSumRule = hasSumRule;
    }
  }

  static GeneratedLedger of(int seed) {
    return new GeneratedLedger(
        seed,
        Damage.values()[seed % Damage.values().length],
        seed % 2 == 1,
        seed % 4 >= 2,
        seed % 3 == 0);
  }

  String systemFile(Path program) {
    return """
    name: ledger
    roles:
    %s
    clients: %s
    http: {}
    operations:
      pay: {arguments: {n: unique, cents: 1..50}, do: "POST /%s/{n}/{cents}"}
    rules:
      settled: {%s, within: 30s}
    """
        .formatted(
            role(program, "db")
                + role(program, "cache")
                + role(program, "app", "db", "cache")
                + (hasQueue ? role(program, "worker", "db", "cache") : "")
                + (hasProxy ? role(program, "proxy", "app") : ""),
            hasProxy ? "proxy" : "app",
            damage.hasSumRule ? "transfer" : "pay",
            damage.hasSumRule
                ? "ask: GET /sum, eventually: 0"
                : "ask: GET /list, eventually: each pay.n exactly once");
  }

  private String role(Path program, String name, String... callees) {
    return "  %s: {program: '%s', after: %s, arguments: [%s, '{client}', %s, %s, %s%s]}\n"
        .formatted(
            name,
            program,
            List.of(callees),
            name,
            damage.bug,
            hasQueue ? "queue" : "direct",
            isOpaque ? "opaque" : "http",
            Stream.of(callees)
                .map(each -> ", '{" + each + ".client}'")
                .collect(Collectors.joining()));
  }

  /**
   * Returns a plan. Steps named {@code risk} do damage if they hit a credit, and the others never
   * do.
   */
  String plan(RandomGenerator random, String... extraSteps) {
    String caller = hasQueue ? "worker" : "app";
    List<String> decoys =
        List.of(
            "'failed-call:%s-cache', 'exchange': 1".formatted(caller),
            "'lost-reply:%s-cache', 'exchange': 1".formatted(caller),
            "'slow-call:%s-cache', 'exchange': 1, 'latency': '200ms'".formatted(caller),
            "'pause:one', 'nodes': ['cache1']");
    List<String> steps = new ArrayList<>(List.of(extraSteps));
    for (int round = 0; round < ROUNDS; round++) {
      int millis = 200 + round * ROUND_MILLIS;
      steps.add(
          "{'id': 'risk%d', 'at': '%dms', 'for': '300ms', 'fault': '%s:%s-db', 'exchange': %d}"
              .formatted(round, millis, damage.fault, caller, random.nextInt(1, 5)));
      steps.add(
          "{'id': 'decoy%d', 'at': '%dms', 'for': '150ms', 'fault': %s}"
              .formatted(
                  round,
                  millis + random.nextInt(-100, 100),
                  decoys.get(random.nextInt(decoys.size()))));
    }
    return ("{'version': 1, 'steps': " + steps + "}").replace('\'', '"');
  }
}
