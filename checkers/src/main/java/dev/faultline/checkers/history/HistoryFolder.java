package dev.faultline.checkers.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.mapping.Mapping;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the history files in a directory. The supported layouts are Faultline's {@code
 * history.ndjson}, Jepsen's store, the client reports of etcd's robustness tests, one file per
 * client, and the output of Kafka's verifiable producers and consumers.
 */
public final class HistoryFolder {

  /**
   * File names in order of preference. A log contains only the operations, and {@code history.txt}
   * has no timestamps.
   */
  private static final List<String> NAMES =
      List.of("history.ndjson", "history.edn", "history.edn.gz", "history.txt", "jepsen.log");

  private static final String CLIENT_DIRECTORY_PREFIX = "client-";
  private static final String ETCD_OPERATIONS_FILE = "operations.json";

  private static final String ETCD_WATCH_FILE = "watch.json";

  private static final Pattern NUMBERED_DATA_FILE =
      Pattern.compile(".*\\d.*\\.(ndjson|jsonl?|edn|csv|tsv)(\\.gz)?", Pattern.CASE_INSENSITIVE);

  private static final int SNIFF_BYTES = 1 << 12;

  private HistoryFolder() {}

  /**
   * Returns the files that make up the history in {@code folder}, in order, or an empty list if it
   * has no history.
   */
  public static List<Path> files(Path folder) throws IOException {
    for (String name : NAMES) {
      Path file = folder.resolve(name);
      if (Files.isRegularFile(file)) {
        return List.of(file);
      }
    }
    List<Path> operations = etcdClientFiles(folder, ETCD_OPERATIONS_FILE);
    return operations.isEmpty() ? perClientFiles(folder) : operations;
  }

  /** Returns whether the files of a directory are parts of one text, and not one per client. */
  public static boolean areParts(List<Path> files) throws IOException {
    Path first = files.getFirst();
    return first.endsWith(ETCD_OPERATIONS_FILE) || KafkaToolOutput.matchesFile(first);
  }

  /** Joins files that {@linkplain #areParts are parts} of one text. */
  public static InputStream openJoined(List<Path> files) throws IOException {
    List<InputStream> parts = new ArrayList<>();
    for (Path file : files) {
      parts.add(Files.newInputStream(file));
      parts.add(new ByteArrayInputStream(new byte[] {'\n'}));
    }
    return new SequenceInputStream(Collections.enumeration(parts));
  }

  /**
   * Reads and merges one file per client.
   *
   * @throws HistoryFormatException if the files cannot be merged
   */
  public static History readClients(
      List<Path> files, Optional<HistoryFormat> format, Optional<EventOrder> order, Mapping mapping)
      throws IOException {
    Ambiguities ambiguities = reportIgnoredHistories(files);
    Map<Path, History> histories = new LinkedHashMap<>();
    for (Path file : files) {
      History history = HistoryImport.read(file, format, order, mapping);
      histories.put(file, history);
      if (history.isCutOff()) {
        ambiguities.add(Ambiguities.TRUNCATED);
      }
    }
    return ClientHistories.merge(histories, ambiguities.strongest());
  }

  /**
   * Returns the group of event files whose names differ only in their digits, if there is exactly
   * one such group. Otherwise returns the output files of Kafka's tools.
   */
  private static List<Path> perClientFiles(Path folder) throws IOException {
    List<Path> files;
    try (Stream<Path> entries = Files.list(folder)) {
      files =
          entries.filter(file -> Files.isRegularFile(file) && hasContent(file)).sorted().toList();
    }
    Map<String, List<Path>> byNamePattern = new TreeMap<>();
    List<Path> kafkaOutputs = new ArrayList<>();
    for (Path file : files) {
      String name = String.valueOf(file.getFileName());
      if (KafkaToolOutput.matchesFile(file)) {
        kafkaOutputs.add(file);
      } else if (NUMBERED_DATA_FILE.matcher(name).matches()) {
        byNamePattern
            .computeIfAbsent(name.replaceAll("\\d+", "0"), _ -> new ArrayList<>())
            .add(file);
      }
    }
    byNamePattern.values().removeIf(group -> group.size() < 2);
    if (byNamePattern.size() > 1) {
      byNamePattern.values().removeIf(group -> !hasEvents(group.getFirst()));
    }
    return byNamePattern.size() == 1 ? byNamePattern.values().iterator().next() : kafkaOutputs;
  }

  /**
   * Reports the files next to the clients' that have the same extension and also contain events.
   */
  private static Ambiguities reportIgnoredHistories(List<Path> files) throws IOException {
    Ambiguities ambiguities = new Ambiguities();
    String extension = files.getFirst().toString().replaceFirst("(?s).*\\.", ".");
    try (Stream<Path> entries = Files.list(files.getFirst().resolveSibling(""))) {
      entries
          .filter(file ->
              file.toString().endsWith(extension)
                  && !files.contains(file)
                  && (hasEvents(file) || extension.endsWith("sv")))
          .sorted()
          .forEach(file ->
              ambiguities.addUnchecked(
                  file.getFileName() + "; name it like the other clients' files, or move it away"));
    }
    return ambiguities;
  }

  private static boolean hasContent(Path file) {
    return file.toFile().length() > 0;
  }

  private static boolean hasEvents(Path file) {
    try (HistoryInput in = HistoryInput.open(file)) {
      return HistoryFormat.containsEvent(new String(in.readNBytes(SNIFF_BYTES), UTF_8));
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Returns the files with watch responses, if {@code folder} is a report of etcd's robustness
   * tests.
   */
  public static List<Path> watchFiles(Path folder) throws IOException {
    return etcdClientFiles(folder, ETCD_WATCH_FILE);
  }

  /**
   * Returns the JSON objects in {@code file}, which may be concatenated or in an array.
   *
   * @throws HistoryFormatException if the file contains anything else
   */
  public static List<Json> readObjects(Path file) throws IOException {
    List<Json> all = new ArrayList<>();
    try (Rows rows = Rows.open(file, HistoryFormat.JSON, Mapping.NONE)) {
      for (Map<String, Json> row = rows.next(); row != null; row = rows.next()) {
        all.add(new Json.Obj(row));
      }
      if (rows.isTruncated()) {
        throw new HistoryFormatException(file, "the file is truncated", "copy it again");
      }
    }
    return all;
  }

  private static List<Path> etcdClientFiles(Path folder, String name) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(entry -> String.valueOf(entry.getFileName()).startsWith(CLIENT_DIRECTORY_PREFIX))
          .map(client -> client.resolve(name))
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    }
  }
}
