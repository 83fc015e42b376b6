package dev.faultline.checkers.transactions;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/**
 * Locates histories with known verdicts. Our own are test resources. Those of third parties are not
 * in the repository, but in the directory that the property {@code faultline.data} or the variable
 * {@code FAULTLINE_DATA} names.
 */
public final class GoldenData {

  public static final Path OWN = Path.of("src/test/resources/known-verdicts");

  private GoldenData() {}

  /** Returns whether Elle has {@code model}. It lacks the session variants of the weak levels. */
  public static boolean isKnownToElle(ConsistencyModel model) {
    return model.compareTo(ConsistencyModel.STRONG_SESSION_MONOTONIC_ATOMIC_VIEW) < 0;
  }

  /** Returns whether the transaction history called {@code name} comes from Elle's project. */
  static boolean isFromElle(String name) {
    return name.startsWith("elle") || name.startsWith("cli/");
  }

  /** Returns the transaction histories from Elle's project, or else our own. */
  static List<GoldenCase> transactions(boolean fromElle) throws IOException {
    try (InputStream in =
        fromElle
            ? Files.newInputStream(thirdParty("elle/golden.jsonl"))
            : new GZIPInputStream(Files.newInputStream(OWN.resolve("transactions.jsonl.gz")))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> new GoldenCase((Json.Obj) JsonReader.parse(line)))
          .filter(golden -> isFromElle(golden.name()) == fromElle)
          .toList();
    }
  }

  /** Returns a file or directory of third-party data. Skips the test if it is missing. */
  public static Path thirdParty(String name) {
    String named = System.getProperty("faultline.data", System.getenv("FAULTLINE_DATA"));
    assumeTrue(named != null, "third-party data is missing: set FAULTLINE_DATA");
    Path directory = Path.of(Objects.requireNonNull(named));
    assumeTrue(Files.isReadable(directory.resolve(name)), "third-party data is missing: " + name);
    return directory.resolve(name);
  }
}
