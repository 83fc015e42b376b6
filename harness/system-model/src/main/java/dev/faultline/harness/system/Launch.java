package dev.faultline.harness.system;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The command and environment with which a node is started.
 *
 * @param words the command line or, for a container, the arguments of the image's entry point
 * @param environment additional environment variables
 */
public record Launch(List<String> words, Map<String, String> environment) {

  public Launch {
    words = List.copyOf(words);
    environment = Collections.unmodifiableMap(new LinkedHashMap<>(environment));
  }

  /** Returns a launch without additional environment variables. */
  public static Launch of(List<String> arguments) {
    return new Launch(arguments, Map.of());
  }

  /**
   * Returns a copy with the environment variables {@code variables}, which replace any of the same
   * name.
   */
  public Launch with(Map<String, String> variables) {
    Map<String, String> all = new LinkedHashMap<>(environment);
    all.putAll(variables);
    return new Launch(words, all);
  }
}
