package dev.faultline.harness.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.hunt.SearchProgress;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.StoredResultsException;
import dev.faultline.results.series.Ledger;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state that a nightly hunt or campaign keeps between nights: its findings, a run of each, and
 * the progress of its search. It is stored in the directory {@code series-state}.
 *
 * <p>The state before the last night is kept too. A night that is repeated or resumed starts from
 * that one again, and so has the same runs and the same new findings.
 */
final class SeriesState {
  private static final String DIRECTORY = "series-state";
  private static final int VERSION = 1;

  /** Each set of options of a hunt is a series, so the least recent ones are deleted. */
  private static final int MAX_HUNT_FILES = 40;

  private static final Pattern HUNT_FILE =
      Pattern.compile("hunt-\\p{XDigit}{8}(\\.previous)?\\.json");

  /**
   * The state after one night.
   *
   * @param searches by the configuration of each hunt
   * @param executed the configurations of a campaign that have run on any night
   */
  private record Stored(
      int version,
      String night,
      Ledger ledger,
      Map<String, SearchProgress> searches,
      @JsonProperty(isRequired = OptBoolean.FALSE) @JsonSetter(nulls = Nulls.AS_EMPTY)
          List<String> executed) {}

  final Map<String, SearchProgress> searches = new TreeMap<>();
  final Set<String> executed = new TreeSet<>();

  final Consumer<String> notes;
  private final Path source;
  private final Path out;
  private final String name;
  private final String night;
  private final Optional<Stored> start;

  /**
   * Reads the state of the series {@code name} from the results in {@code source}.
   *
   * @param out the results with which it is saved
   * @param night identifies this night; a repeated night has the same value
   * @param notes receives warnings, such as that the stored state is damaged
   */
  SeriesState(Path source, Path out, String name, String night, Consumer<String> notes) {
    this.notes = notes;
    this.source = source;
    this.out = out;
    this.name = URLEncoder.encode(name, StandardCharsets.UTF_8);
    this.night = night;
    this.start =
        read(currentFile(source), notes)
            .flatMap(last ->
                last.night.equals(night) ? read(previousFile(source), notes) : Optional.of(last));
    start.ifPresent(each -> searches.putAll(each.searches));
    start.ifPresent(each -> executed.addAll(each.executed));
  }

  private static Optional<Stored> read(Path file, Consumer<String> notes) {
    try {
      return Files.exists(file)
          ? Optional.of(JsonFiles.read(file, Stored.class, VERSION))
          : Optional.empty();
    } catch (IOException | StoredResultsException _) {
      notes.accept("ignoring the state of earlier nights, because " + file + " cannot be read");
      return Optional.empty();
    }
  }

  /** Returns the file with the state after the latest night. */
  private Path currentFile(Path results) {
    return results.resolve(DIRECTORY).resolve(name + ".json");
  }

  /** Returns the file with the state before the latest night. */
  private Path previousFile(Path results) {
    return results.resolve(DIRECTORY).resolve(name + ".previous.json");
  }

  private static Path keptRuns(Path results, String series) {
    return results.resolve(DIRECTORY).resolve("findings").resolve(series);
  }

  Optional<Ledger> ledger() {
    return start.map(Stored::ledger);
  }

  /** Returns the directory of the run that earlier nights have kept with {@code finding}. */
  Optional<Path> keptRun(Ledger.Entry finding) {
    return finding.keptRun().map(keptRuns(source, name)::resolve).filter(KeptFinding::isIn);
  }

  /** Returns where this night must store the run of {@code finding}; empty if it has none. */
  Optional<Path> placeFor(Ledger.Entry finding) {
    return keptRun(finding).or(() -> finding.keptRun().map(keptRuns(out, name)::resolve));
  }

  /** Stores the state after this night, and deletes the runs of findings that are gone. */
  void save(Ledger ledger) throws IOException {
    Path directory = Files.createDirectories(out.resolve(DIRECTORY));
    if (start.isPresent()) {
      JsonFiles.write(previousFile(out), start.get());
    } else {
      Files.deleteIfExists(previousFile(out));
    }
    JsonFiles.write(
        currentFile(out), new Stored(VERSION, night, ledger, searches, List.copyOf(executed)));
    Set<String> needed = new TreeSet<>();
    for (Ledger.Entry each :
        Stream.of(ledger, ledger().orElse(ledger))
            .flatMap(it -> it.entries().stream())
            .flatMap(Ledger.Entry::levels)
            .toList()) {
      each.keptRun().ifPresent(needed::add);
      Optional<Path> run = keptRun(each).filter(_ -> !source.equals(out));
      if (run.isPresent()) {
        Path copy = keptRuns(out, name).resolve(each.keptRun().orElseThrow());
        new RunDirectory(run.get()).copyTo(Files.createDirectories(copy));
      }
    }
    for (String run : FileTree.names(keptRuns(out, name))) {
      if (!needed.contains(run)) {
        FileTree.delete(keptRuns(out, name).resolve(run));
      }
    }
    for (Path old :
        MoreFiles.listFiles(directory).stream()
            .filter(file -> HUNT_FILE.matcher(String.valueOf(file.getFileName())).matches())
            .sorted(Comparator.comparingLong(file -> -file.toFile().lastModified()))
            .skip(MAX_HUNT_FILES)
            .toList()) {
      Files.deleteIfExists(old);
      FileTree.delete(keptRuns(out, MoreFiles.getNameWithoutExtension(old)));
    }
  }
}
