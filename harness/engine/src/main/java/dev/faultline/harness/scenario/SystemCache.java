package dev.faultline.harness.scenario;

import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.results.text.SecretMask;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the data loaded for one value of {@code --system}. A command derives many scenarios
 * from the user's options, and they share this cache, so that the system's file is parsed once.
 * Thread-safe.
 */
public final class SystemCache {

  /** Bounds the memory of a hunt that asks about many combinations of arguments. */
  private static final int MAX_INSTANCES = 32;

  /**
   * A loaded system and the available workloads. They must share one class loader, because clients
   * identify an operation by its class.
   */
  public record Instance(
      SystemDescription system, WorkloadCatalog workloads, URLClassLoader plugins) {}

  /** The settings that loading depends on, apart from the system's name. */
  public record Settings(List<Path> plugins, List<String> arguments, List<String> nodes) {}

  private final SequencedMap<Settings, Instance> instances = new LinkedHashMap<>();
  private final PinnedImages images = new PinnedImages();
  private final Instant created = Instant.now();
  private @Nullable SystemChoice resolvedSystem;
  private Optional<String> argumentsWhenResolved = Optional.empty();

  SystemCache() {}

  /** Returns a time before the system's file was read. */
  public Instant created() {
    return created;
  }

  /** Returns the images in which nodes run. */
  public PinnedImages images() {
    return images;
  }

  /** Resolves {@code --system}. A Compose file is read again if its variables have changed. */
  synchronized SystemChoice choose(GivenOptions options) {
    Optional<String> arguments = options.text(ClusterSettings.ARGUMENTS);
    arguments.ifPresent(SecretMask.OUTPUT::exempt);
    if (resolvedSystem == null
        || resolvedSystem instanceof SystemChoice.Unreadable
        || (resolvedSystem instanceof SystemChoice.Composed
            && !arguments.equals(argumentsWhenResolved))) {
      resolvedSystem = SystemChoice.of(ClusterSettings.SYSTEM.read(options), options);
      argumentsWhenResolved = arguments;
    }
    return resolvedSystem;
  }

  /**
   * Returns the system for {@code settings}, and calls {@code load} if it has not been loaded yet.
   * Callers must not close its class loader, whose jars are released when it becomes unreachable.
   */
  public synchronized Instance instance(Settings settings, Supplier<Instance> load) {
    Instance instance = instances.computeIfAbsent(settings, _ -> load.get());
    if (instances.size() > MAX_INSTANCES) {
      instances.pollFirstEntry();
    }
    return instance;
  }
}
