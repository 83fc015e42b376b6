package dev.faultline.harness.hunt;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.StoredOptions;
import dev.faultline.results.OutputFile;
import dev.faultline.results.OutputKind;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

/**
 * The generated options of every run of a hunt, by number. They cannot be derived from the seed
 * alone, because earlier results guide later runs. Not thread-safe.
 *
 * <p>A hunt may make millions of runs, so the file is compressed. It has a line of JSON per run,
 * and each {@link #flush} appends a gzip member.
 */
public final class RunIndex {
  public static final String FILE_NAME = "hunt-runs.ndjson.gz";
  private static final JsonMapper MAPPER = new JsonMapper();

  /**
   * One run. Earlier releases recorded only its number and options.
   *
   * @param parts the parts of the planner that made it, the recipe or mutator first
   * @param violations the kinds of its violations that are not accepted
   */
  public record Line(
      long run,
      @JsonDeserialize(converter = StoredOptions.class)
          SequencedMap<ScenarioKey<?>, String> options,
      @Nullable List<String> parts,
      @Nullable Long cost,
      @Nullable List<String> violations) {}

  private final Path file;
  private final List<Line> unwritten = new ArrayList<>();

  /** Opens the index of the hunt in {@code directory}. */
  public RunIndex(Path directory) {
    this.file = directory.resolve(FILE_NAME);
  }

  /** Forgets the runs of an earlier hunt. */
  public void reset() throws IOException {
    OutputFile.of(file, OutputKind.HUNT_STATE).delete();
  }

  /** Adds a run, unless it repeats one of an earlier hunt and so has no number. */
  public void add(HuntedRun run) {
    if (run.number() > 0) {
      unwritten.add(
          new Line(
              run.number(),
              new LinkedHashMap<>(run.generatedOptions()),
              run.parts(),
              run.cost(),
              run.triage().unaccepted().stream().map(each -> each.kind().toString()).toList()));
    }
  }

  /** Appends the added runs to the file. */
  public void flush() throws IOException {
    if (unwritten.isEmpty()) {
      return;
    }
    ByteArrayOutputStream member = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(member)) {
      for (Line line : unwritten) {
        out.write(MAPPER.writeValueAsBytes(line));
        out.write('\n');
      }
    }
    OutputFile.append(file, member.toByteArray());
    unwritten.clear();
  }

  /** Replaces the file with the runs of the shards in {@code directories}. */
  public void merge(List<Path> directories) throws IOException {
    reset();
    for (Path directory : directories) {
      Path shard = directory.resolve(FILE_NAME);
      if (Files.exists(shard)) {
        OutputFile.append(file, Files.readAllBytes(shard));
      }
    }
  }

  /**
   * Returns the options of a run; empty if it is not recorded. A resumed hunt may have repeated a
   * number, and then the last run counts.
   *
   * @throws UserError if the file is damaged
   */
  public Optional<SequencedMap<ScenarioKey<?>, String>> find(long number) throws IOException {
    return read(line -> line.run == number).reversed().stream().findFirst().map(Line::options);
  }

  /**
   * Returns the runs that pass {@code filter}, in the order in which they were recorded.
   *
   * @throws UserError if the file is damaged
   */
  public List<Line> read(Predicate<Line> filter) throws IOException {
    List<Line> found = new ArrayList<>();
    try (InputStream compressed = Files.newInputStream(file);
        BufferedReader reader =
            new BufferedReader(
                new InputStreamReader(new GZIPInputStream(compressed), StandardCharsets.UTF_8))) {
      for (String text; (text = reader.readLine()) != null; ) {
        Line line = MAPPER.readValue(text, Line.class);
        if (filter.test(line)) {
          found.add(line);
        }
      }
    } catch (NoSuchFileException | EOFException _) {
      // An earlier release wrote no index, and a killed hunt may have written only a part.
    } catch (ZipException | JacksonException e) {
      throw new UserError(file.toString(), "this file cannot be read (" + e.getMessage() + ")");
    }
    return found;
  }
}
