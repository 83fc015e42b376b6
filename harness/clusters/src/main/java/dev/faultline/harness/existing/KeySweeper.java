package dev.faultline.harness.existing;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import dev.faultline.harness.UserError;
import dev.faultline.harness.ledger.OrphanSweeper.SweepPostponedException;
import dev.faultline.harness.ledger.OrphanSweeper.Sweeper;
import dev.faultline.harness.ledger.RunLedger;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.commons.io.function.Uncheck;

/** Removes the data that a crashed run left in an existing cluster. */
public record KeySweeper(SystemLoader systemLoader) implements Sweeper {

  private static final String LEDGER_ENTRY_KIND = "keys";

  /** Old ledgers do not record the system. */
  private static final String DEFAULT_SYSTEM = "etcd";

  /** Only a prefix of this form is swept, so a damaged ledger cannot widen the deletion. */
  private static final Pattern RUN_PREFIX = Pattern.compile("faultline/\\d+-[\\w.-]+/");

  /**
   * What is needed to load a system again.
   *
   * @param system its name, or the absolute path of its file
   * @param plugins the jars that its driver needs
   */
  public record SystemSource(String system, List<Path> plugins) {}

  /** Loads systems. */
  public interface SystemLoader {

    /** Applies {@code action} to the system. Its classes are available until the action returns. */
    <T> T withSystem(SystemSource source, Function<SystemDescription, T> action);
  }

  /**
   * Returns a key prefix for a new run. A run's ID is unique only on one machine: two CI containers
   * can have the same process ID in the same second. The random part keeps their keys apart.
   */
  static String newPrefix(String runId) {
    return "faultline/%s-%08x/".formatted(runId, new SecureRandom().nextInt());
  }

  /** Records that the run is about to write keys that start with {@code prefix}. */
  static void register(
      RunLedger ledger, String prefix, List<InetSocketAddress> endpoints, SystemSource source)
      throws IOException {
    List<String> fields = new ArrayList<>();
    fields.add(prefix);
    fields.add(String.join(",", endpoints.stream().map(NodeAddresses::text).toList()));
    // Paths may contain blanks, which separate the words of a ledger.
    fields.add(URLEncoder.encode(source.system(), StandardCharsets.UTF_8));
    for (Path plugin : source.plugins()) {
      fields.add(URLEncoder.encode(plugin.toString(), StandardCharsets.UTF_8));
    }
    ledger.register(LEDGER_ENTRY_KIND, fields.toArray(String[]::new));
  }

  @Override
  public String kind() {
    return LEDGER_ENTRY_KIND;
  }

  @Override
  public List<String> sweep(List<String> fields) throws IOException {
    if (fields.size() < 2 || !RUN_PREFIX.matcher(fields.getFirst()).matches()) {
      return List.of(); // The line is incomplete, so the run had not written anything yet.
    }
    Map<String, InetSocketAddress> endpoints = new LinkedHashMap<>();
    for (String endpoint : fields.get(1).split(",", -1)) {
      HostAndPort parts = HostAndPort.fromString(endpoint);
      endpoints.put(
          endpoint,
          new InetSocketAddress(InetAddresses.forString(parts.getHost()), parts.getPort()));
    }
    String prefix = fields.getFirst();
    List<String> decoded =
        fields.stream()
            .skip(2)
            .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
            .toList();
    SystemSource source =
        new SystemSource(
            decoded.isEmpty() ? DEFAULT_SYSTEM : decoded.getFirst(),
            decoded.stream().skip(1).map(Path::of).toList());
    try {
      systemLoader.withSystem(
          source,
          system -> {
            Uncheck.run(() ->
                ExistingCluster.keyspaceOf(system, prefix)
                    .orElseThrow(() -> new IOException("the system no longer supports cleanup"))
                    .remove(endpoints));
            return prefix;
          });
    } catch (UncheckedIOException | UserError e) { // The system file may have been deleted.
      throw new SweepPostponedException("keys under " + prefix, e);
    }
    return List.of("keys under " + prefix);
  }
}
