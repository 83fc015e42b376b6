package dev.faultline.results.web;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parsed query string of a URL. Immutable. */
record Query(Map<String, List<String>> values) {

  static Query of(@Nullable String raw) {
    Map<String, List<String>> values = new LinkedHashMap<>();
    for (String pair : raw == null ? new String[0] : raw.split("&")) {
      int equalsIndex = pair.indexOf('=');
      if (equalsIndex > 0) {
        values
            .computeIfAbsent(urlDecode(pair.substring(0, equalsIndex)), _ -> new ArrayList<>())
            .add(urlDecode(pair.substring(equalsIndex + 1)));
      }
    }
    return new Query(values);
  }

  private static String urlDecode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      return text; // Treat a stray percent sign literally.
    }
  }

  List<String> allValues(String name) {
    return values.getOrDefault(name, List.of());
  }

  String firstValueOrEmpty(String name) {
    return allValues(name).stream().findFirst().orElse("").strip();
  }
}
