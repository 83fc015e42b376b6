package dev.faultline.harness.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.hunt.SearchProgress;
import dev.faultline.results.JsonFiles;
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
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The state that a nightly hunt or campaign keeps between nights: its findings and the progress of
 * its search. It is stored in the directory {@code series-state}.
 *
 * <p>The state before the last night is kept too. A night that is repeated or resumed starts from
 * that one again, and so has the same runs and the same new findings.
 */
public final class SeriesState {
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

  private final String name;
  private final String night;
  private final Optional<Stored> start;

  /**
   * Reads the state of the series {@code name} from the results in {@code out}.
   *
   * @param night identifies this night; a repeated night has the same value
   * @param notes receives a warning if the stored state is damaged and therefore ignored
   */
  public SeriesState(Path out, String name, String night, Consumer<String> notes) {
    this.name = name;
    this.night = night;
    this.start =
        read(currentFile(out), notes)
            .flatMap(last ->
                last.night.equals(night) ? read(previousFile(out), notes) : Optional.of(last));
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
  private Path currentFile(Path out) {
    return file(out, ".json");
  }

  /** Returns the file with the state before the latest night. */
  private Path previousFile(Path out) {
    return file(out, ".previous.json");
  }

  private Path file(Path out, String suffix) {
    return out.resolve(DIRECTORY).resolve(URLEncoder.encode(name, StandardCharsets.UTF_8) + suffix);
  }

  public Optional<Ledger> ledger() {
    return start.map(Stored::ledger);
  }

  public List<String> executed() {
    return start.map(Stored::executed).orElse(List.of());
  }

  public Optional<SearchProgress> search(String configuration) {
    return start.map(each -> each.searches.get(configuration));
  }

  /** Stores the state after this night in {@code out}. */
  public void save(
      Path out, Ledger ledger, Map<String, SearchProgress> searches, List<String> executed)
      throws IOException {
    Path directory = Files.createDirectories(out.resolve(DIRECTORY));
    if (start.isPresent()) {
      JsonFiles.write(previousFile(out), start.get());
    } else {
      Files.deleteIfExists(previousFile(out));
    }
    JsonFiles.write(currentFile(out), new Stored(VERSION, night, ledger, searches, executed));
    for (Path old :
        MoreFiles.listFiles(directory).stream()
            .filter(file -> HUNT_FILE.matcher(String.valueOf(file.getFileName())).matches())
            .sorted(Comparator.comparingLong(file -> -file.toFile().lastModified()))
            .skip(MAX_HUNT_FILES)
            .toList()) {
      Files.deleteIfExists(old);
    }
  }
}
