package dev.faultline.results.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Reads text resources from the class path. */
public final class ResourceText {

  private ResourceText() {}

  /**
   * Returns the content of the UTF-8 resource {@code name}, resolved relative to the class {@code
   * anchor}.
   */
  public static String read(Class<?> anchor, String name) {
    try (InputStream in = anchor.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new IllegalStateException(name + " cannot be read", e);
    }
  }
}
