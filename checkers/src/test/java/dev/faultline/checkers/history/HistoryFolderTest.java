package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFolderTest {

  @TempDir Path folder;

  @Test
  void takesTheBestOfWhatJepsenLeaves() throws IOException {
    assertThat(HistoryFolder.files(folder)).isEmpty();
    for (String name : new String[] {"jepsen.log", "history.txt", "history.edn"}) {
      Path file = Files.createFile(folder.resolve(name));
      Files.createFile(folder.resolve("other-" + name));
      assertThat(HistoryFolder.files(folder)).containsExactly(file);
    }
  }

  @Test
  void takesWhatAllClientsOfEtcdsTestsReport() throws IOException {
    Path first = client("client-1", "operations.json");
    client("client-2", "watch.json");
    Path second = client("client-3", "operations.json");
    client("server-n1", "operations.json");
    assertThat(HistoryFolder.files(folder)).containsExactly(first, second);
  }

  @Test
  void joinsWhatEachClientWroteByTheirTimes() throws IOException {
    write("client-1.ndjson", event(0, "invoke", "write", 10) + event(0, "ok", "write", 20));
    write("client-2.csv", "process,type,f,value,time\n0,invoke,read,,20\n0,ok,read,3,30\n");
    assertThat(HistoryFolder.files(folder)).isEmpty(); // Nothing tells that they belong together.
    Files.move(folder.resolve("client-2.csv"), folder.resolve("client-2.ndjson"));
    write("summary.json", "{\"operations\": 2}");
    write("client-3.ndjson", "");
    List<Path> files = HistoryFolder.files(folder);
    assertThat(files).hasSize(2);
    History history = joined(files);
    assertThat(IntStream.range(0, 4).mapToObj(history::f))
        .containsExactly("write", "read", "write", "read"); // Both happened at 20.
    assertThat(history.process(0)).isNotEqualTo(history.process(1));
    assertThat(history.timeNanos(3)).isEqualTo(30);
  }

  @Test
  void clientsWithoutTimesAreRefused() throws IOException {
    String event = "{\"process\":%s,\"type\":\"%s\",\"f\":\"read\",\"value\":null}\n";
    for (int client = 0; client < 2; client++) {
      write(client + ".ndjson", event.formatted(client, "invoke") + event.formatted(client, "ok"));
    }
    assertThatThrownBy(() -> joined(HistoryFolder.files(folder)))
        .isInstanceOf(HistoryFormatException.class)
        .hasMessageContaining("0.ndjson: its events have no times")
        .hasMessageContaining("those of other files");
  }

  @Test
  void takesWhatToolsOfKafkaPrinted() throws IOException {
    String started = "{\"timestamp\":1,\"name\":\"startup_complete\"}\n";
    Path consumer = write("consumer.log", started);
    Path producer = write("producer.log", started);
    write("notes.txt", "nothing");
    assertThat(HistoryFolder.files(folder)).containsExactly(consumer, producer);
    try (InputStream text = HistoryFolder.openJoined(HistoryFolder.files(folder))) {
      assertThat(new String(text.readAllBytes(), UTF_8)).isEqualTo((started + "\n").repeat(2));
    }
  }

  private History joined(List<Path> files) throws IOException {
    return HistoryFolder.readClients(files, Optional.empty(), Optional.empty(), Mapping.NONE);
  }

  private static String event(int process, String type, String f, long time) {
    return "{\"process\":%s,\"type\":\"%s\",\"f\":\"%s\",\"value\":3,\"time\":%s}\n"
        .formatted(process, type, f, time);
  }

  private Path write(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content);
  }

  private Path client(String name, String file) throws IOException {
    return Files.createFile(Files.createDirectory(folder.resolve(name)).resolve(file));
  }
}
