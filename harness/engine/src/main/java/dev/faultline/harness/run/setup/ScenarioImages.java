package dev.faultline.harness.run.setup;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.docker.EngineExport;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.oci.ImageStore;
import dev.faultline.harness.scenario.PinnedImages;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.secrets.Credentials;
import dev.faultline.harness.system.model.SystemDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Provides a scenario's images from the user's cache, archives and container engine. */
public record ScenarioImages(PinnedImages pinned) implements ImageResolver {
  /**
   * Lists the images that a parent process keeps in the cache, one {@code NAME=DIGEST} per line.
   */
  private static final String INHERITED_VARIABLE = "FAULTLINE_PARENT_IMAGES";

  /** Returns a resolver that agrees with those of all scenarios from the same {@code --system}. */
  public static ImageResolver of(Scenario scenario) {
    return new ScenarioImages(scenario.systemCache().images());
  }

  /**
   * Unpacks the images that simulations of {@code scenarios} need, and returns the environment
   * variables with which a child process finds them. A patched JVM has no real sockets, so it
   * cannot ask the container engine.
   */
  public static Map<String, String> prepareForChild(List<Scenario> scenarios) {
    Set<String> lines = new TreeSet<>();
    for (Scenario scenario : scenarios) {
      if (usesImages(scenario)) {
        try (RunSetup setup = RunSetup.of(scenario)) {
          setup.request().resolveImages().forEach((name, digest) -> lines.add(name + "=" + digest));
        }
      }
    }
    return lines.isEmpty() ? Map.of() : Map.of(INHERITED_VARIABLE, String.join("\n", lines));
  }

  private static boolean usesImages(Scenario scenario) {
    SystemDescription system = LoadedSystem.shared(scenario).system();
    return system.exampleLayout().nodes().stream()
        .anyMatch(node -> system.simulatedImageOf(node, scenario.cluster().options()).isPresent());
  }

  private static Optional<String> inheritedDigest(String name) {
    return System.getenv()
        .getOrDefault(INHERITED_VARIABLE, "")
        .lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .findFirst();
  }

  @Override
  public UnpackedImage resolve(ImageReference reference) throws EnvironmentException {
    // Images are needed while a command is still being prepared, before it has a screen.
    Consumer<String> progress = System.err::println;
    UnpackedImage image =
        pinned.get(
            reference.name(),
            digest ->
                ImageStore.ofUser(System.getenv(), new EngineExport(progress), progress)
                    .load(reference, inheritedDigest(reference.name()).or(() -> digest)));
    image.configuration().environment().forEach(Credentials.OUTPUT::addVariable);
    return image;
  }
}
