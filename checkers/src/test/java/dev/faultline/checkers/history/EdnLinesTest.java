package dev.faultline.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.HistoryExport.EdnLines;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is written as EDN is read back as it was. */
class EdnLinesTest {

  private static final int PROCESSES = 5;

  /** Not all of these can be keywords. */
  private static final List<String> NAMES =
      List.of("read", "timed-out", "compare and set", "Timed out (after 5 s", "", "a/b", "7", "x:");

  @TempDir Path directory;

  @Test
  void writesTheMapsOfJepsen() {
    HistoryBuilder builder = new HistoryBuilder();
    Json.Obj meta = new Json.Obj(Map.of("revision", Json.of(7)));
    OperationError error = new OperationError("Timed out (after 5 s", "no \"answer\"", false);
    builder.append(event(1, 0, EventType.INVOKE, "write", "k1", null, null));
    builder.append(event(2, 0, EventType.INFO, "write", "k1", error, meta));
    StringBuilder lines = new StringBuilder();
    EdnLines.append(lines, builder.build(), 1, false, Optional.empty());
    assertThat(lines)
        .hasToString(
            """
            {:index 1, :time 2, :process 0, :type :info, :f :write, :value ["k1" 5], :node "n1", \
            :error ["Timed out (after 5 s" "no \\"answer\\""], :meta {:revision 7}}
            """);
  }

  @Tag("nightly")
  @Test
  void randomEventsComeBack() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      History history = history(random, random.nextBoolean());
      History again = writeAndRead(history);
      assertThat(again.size()).isEqualTo(history.size());
      for (int event = 0; event < history.size(); event++) {
        assertThat(again.event(event)).isEqualTo(history.event(event));
      }
    }
  }

  /** Whatever its values look like, and whether all, some or none of its operations have keys. */
  @Test
  void aWrittenHistoryMeansTheSame() throws IOException {
    Random random = new Random(2);
    for (int i = 0; i < 300; i++) {
      HistoryBuilder builder = new HistoryBuilder();
      int keyed = random.nextInt(3);
      for (int process = 0; process < 4; process++) {
        String key = keyed == 0 || (keyed == 1 && random.nextBoolean()) ? null : name(random);
        Json argument = confusing(random);
        Event invocation =
            Event.invoke(process, random.nextBoolean() ? "cas" : "write", key, argument);
        builder.append(invocation);
        if (random.nextBoolean()) {
          builder.append(invocation.ok(random.nextBoolean() ? argument : confusing(random)));
        }
      }
      History history = builder.build();
      History again = writeAndRead(history);
      for (int event = 0; event < history.size(); event++) {
        assertThat(again.event(event)).isEqualTo(history.event(event));
      }
    }
  }

  private static Json confusing(Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> Json.NULL;
      case 1 -> Json.array(Json.of("k1"), Json.array(Json.of(1), Json.of(2)));
      case 2 -> Json.array(Json.of(random.nextInt(3)), Json.of(2));
      case 3 -> Json.array(Json.array(Json.of("r"), Json.of("x"), Json.NULL));
      default -> Json.of(random.nextInt(3));
    };
  }

  @Test
  void timesThatGoBackAreWrittenAsTheyWere() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("back.edn"),
            """
            {:process 0, :type :invoke, :f :write, :value 1, :time 3}
            {:process 0, :type :ok, :f :write, :value 1, :time 9}
            {:process 1, :type :invoke, :f :write, :value 2, :time 4}
            """);
    History history = HistoryImport.read(file, Optional.empty());
    for (HistoryFormat format : List.of(HistoryFormat.EDN, HistoryFormat.NDJSON)) {
      Path written = directory.resolve("again");
      HistoryExport.write(history, format, written);
      History again = HistoryImport.read(written, Optional.empty());
      assertThat(again.recordedNanos(2)).isEqualTo(4);
      assertThat(again.otherOrder()).isPresent();
    }
  }

  @Test
  void writesTransactionsAsElleReadsThem() {
    HistoryBuilder builder = new HistoryBuilder();
    builder.append(
        Event.invoke(
            3,
            "txn",
            null,
            JsonReader.parse("[[\"append\",\"x\",1],[\"r\",7,null],[\"r\",\"y\",[1,2]]]")));
    StringBuilder lines = new StringBuilder();
    EdnLines.append(lines, builder.build(), 0, false, Optional.empty());
    assertThat(lines)
        .asString()
        .contains(":value [[:append \"x\" 1] [:r 7 nil] [:r \"y\" [1 2]]]}");
  }

  /** Else the two values of a compare-and-set would be a key and a value. */
  @Test
  void aCompletionThatDoesNotRepeatItsKeyGetsIt() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("history.ndjson"),
            """
            {"process":0,"type":"invoke","f":"cas","key":"k1","value":[1,2]}
            {"process":0,"type":"ok","f":"cas","value":[1,2]}
            """);
    History again = writeAndRead(HistoryReader.read(file));
    assertThat(again.key(1)).isEqualTo("k1");
    assertThat(again.value(1)).isEqualTo(Json.array(Json.of(1), Json.of(2)));
  }

  private History writeAndRead(History history) throws IOException {
    Path file = directory.resolve("history.edn");
    HistoryExport.write(history, HistoryFormat.EDN, file);
    return HistoryImport.read(file, Optional.empty());
  }

  private static History history(Random random, boolean keyed) {
    HistoryBuilder builder = new HistoryBuilder();
    @Nullable Event[] invoked = new @Nullable Event[PROCESSES];
    for (int time = 0; time < 40; time++) {
      int process = random.nextInt(-1, PROCESSES);
      Event invocation = process < 0 ? null : invoked[process];
      Event event =
          new Event(
              time,
              process,
              process < 0 ? EventType.INFO : type(invocation != null, random),
              invocation == null ? name(random) : invocation.f(),
              invocation != null ? invocation.key() : keyed && process >= 0 ? name(random) : null,
              value(random),
              random.nextBoolean() ? name(random) : null,
              null,
              random.nextBoolean() ? meta(random) : null);
      builder.append(withError(event, random));
      if (process >= 0) {
        invoked[process] = event.type() == EventType.INVOKE ? event : null;
      }
    }
    return builder.build();
  }

  private static EventType type(boolean invoked, Random random) {
    return invoked
        ? List.of(EventType.OK, EventType.FAIL, EventType.INFO).get(random.nextInt(3))
        : EventType.INVOKE;
  }

  /** Only what failed for certain is of type fail, and whatever failed says why. */
  private static Event withError(Event event, Random random) {
    boolean failed =
        event.type() == EventType.FAIL || (event.type() == EventType.INFO && !event.isNemesis());
    return failed
        ? new Event(
            event.timeNanos(),
            event.process(),
            event.type(),
            event.f(),
            event.key(),
            event.value(),
            event.node(),
            new OperationError(name(random), name(random), event.type() == EventType.FAIL),
            event.meta())
        : event;
  }

  private static String name(Random random) {
    return NAMES.get(random.nextInt(NAMES.size()));
  }

  /** Returns a value that is no pair, which without a key could be one with a key. */
  private static Json value(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> Json.NULL;
      case 1 -> Json.of(name(random));
      case 2 -> Json.array(Json.of("r"), Json.of(name(random)), Json.of(random.nextInt()));
      default -> meta(random);
    };
  }

  private static Json.Obj meta(Random random) {
    return new Json.Obj(Map.of(name(random), Json.of(random.nextLong()), "versions", Json.array()));
  }

  private static Event event(
      long time,
      int process,
      EventType type,
      String f,
      String key,
      @Nullable OperationError error,
      Json.@Nullable Obj meta) {
    return new Event(time, process, type, f, key, Json.of(5), "n1", error, meta);
  }
}
