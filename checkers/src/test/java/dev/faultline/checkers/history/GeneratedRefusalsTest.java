package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stores that report a missing key or a false condition as a status, and sometimes lie. There is
 * one client, so a history is INVALID exactly if a status is false.
 */
class GeneratedRefusalsTest {
  private static final int HISTORIES = Integer.getInteger("refusals.count", 200);
  private static final String RULES =
      """
      functions:
        - {when: {.op: read}, f: read, result: .v}
        - {when: {.op: cas}, f: cas, argument: [.old, .v]}
        - {when: {.op: delete}, f: delete}
        - {when: {.op: contains}, f: contains, argument: .v, result: true}
        - {f: .op, argument: .v}
      outcomes:
        - {when: {.status: 404}, is: absent}
        - {when: {.status: 409}, is: mismatch}
        - {is: ok}
      """;

  @TempDir Path directory;

  /** A register holds at most one value. */
  private final Set<Integer> state = new HashSet<>();

  private final StringBuilder rows = new StringBuilder();
  private int time;

  @ParameterizedTest
  @CsvSource({"cas-register, false", "cas-register, true", "set, false", "set, true"})
  void aFalseStatusIsAViolation(String model, boolean hasEvents) throws IOException {
    int invalid = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      Random random = new Random(seed * 7_919L);
      state.clear();
      rows.setLength(0);
      boolean hasLied = false;
      for (int i = 0; i < 8; i++) {
        hasLied |=
            model.equals("set") ? callSet(random, hasEvents) : callRegister(random, hasEvents);
      }

      assertThat(judged(model, hasEvents)).as("%s", rows).startsWith(hasLied ? "INVALID" : "VALID");
      invalid += hasLied ? 1 : 0;
    }
    assertThat(invalid).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
  }

  @ParameterizedTest
  @CsvSource({"queue, enqueue, 404", "counter, add, 404", "set, add, 404", "register, write, 409"})
  void aStatusThatTheModelCannotCheckIsRefused(String model, String f, int status) {
    record(false, f, ",\"v\":1", status);

    assertThatThrownBy(() -> judged(model, false)).hasMessageContaining("cannot check the outcome");
  }

  /** Returns whether the store has lied. A write of an absent key may be refused. */
  private boolean callRegister(Random random, boolean hasEvents) {
    String f = new String[] {"write", "write", "delete", "cas", "read"}[random.nextInt(5)];
    int old = random.nextInt(3);
    int value = f.equals("read") && !state.isEmpty() ? state.iterator().next() : random.nextInt(3);
    boolean lies = !state.isEmpty() && random.nextInt(8) == 0;
    boolean isMissing = lies || (state.isEmpty() && !(f.equals("write") && random.nextBoolean()));
    int status = isMissing ? 404 : f.equals("cas") && !state.contains(old) ? 409 : 200;
    if (status == 200 && !f.equals("read")) {
      state.clear();
      if (!f.equals("delete")) {
        state.add(value);
      }
    }
    record(hasEvents, f, ",\"old\":%d,\"v\":%d".formatted(old, value), status);
    return lies;
  }

  private boolean callSet(Random random, boolean hasEvents) {
    String f = new String[] {"add", "add", "remove", "contains"}[random.nextInt(4)];
    int value = random.nextInt(3);
    boolean mustRefuse = state.contains(value) == f.equals("add");
    boolean lies = !mustRefuse && random.nextInt(8) == 0;
    if (mustRefuse || lies) {
      record(hasEvents, f, ",\"v\":" + value, f.equals("add") ? 409 : 404);
    } else {
      var _ = f.equals("remove") ? state.remove(value) : state.add(value);
      record(hasEvents, f, ",\"v\":" + value, 200);
    }
    return lies;
  }

  private void record(boolean hasEvents, String f, String fields, int status) {
    String call = "{\"c\":1,\"op\":\"%s\",\"t\":%d%s".formatted(f, ++time, fields);
    if (hasEvents) {
      rows.append(call).append("}\n");
      call = call.replace("\"t\":" + time, "\"t\":" + ++time);
    } else {
      call += ",\"end\":" + ++time;
    }
    rows.append(call).append(",\"status\":").append(status).append("}\n");
  }

  private String judged(String model, boolean hasEvents) throws IOException {
    String times =
        hasEvents
            ? "time: {at: .t}\nevents: {invoke: {.status: null}}"
            : "time: {call: .t, return: .end}";
    return ForeignFile.of(directory, "history", rows.toString())
        .judged("model: %s\nclient: .c\n%s\n%s".formatted(model, times, RULES));
  }
}
