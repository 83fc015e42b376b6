package dev.faultline.results;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.results.text.NumberText;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats properties for reports. */
public final class PropertyText {
  /** The headings of a table of {@link #rows}. */
  public static final List<String> COLUMNS = List.of("property", "result", "evidence");

  private PropertyText() {}

  /** Returns a row for each property, beginning with those that did not hold. */
  public static List<List<String>> rows(List<Property> properties) {
    return properties.stream()
        .sorted(
            Comparator.comparing((Property each) -> each.status() == Property.Status.HELD)
                .thenComparing(Property::status))
        .map(each ->
            List.of(
                each.name(),
                result(each),
                each.detail().isEmpty() ? NumberText.count(each.evidence()) : each.detail()))
        .toList();
  }

  /** Returns the properties as those of a JUnit test case. */
  public static Map<String, String> forJunit(List<Property> properties) {
    Map<String, String> entries = new LinkedHashMap<>();
    rows(properties)
        .forEach(row -> entries.put("property: " + row.get(0), row.get(1) + ": " + row.get(2)));
    return entries;
  }

  /** Names the properties that had too few occasions to be tested; empty if there are none. */
  public static String describeRare(List<Property> properties) {
    List<String> names =
        properties.stream().filter(each -> each.cause() == Cause.RARE).map(Property::name).toList();
    return names.isEmpty() ? "" : "too few occasions for: " + String.join("; ", names);
  }

  /** Names the properties that could not be tested; empty if there are none. */
  public static String describeUnchecked(List<Property> properties) {
    return String.join("; ", unchecked(properties).stream().map(Property::name).toList());
  }

  static List<Property> unchecked(List<Property> properties) {
    return properties.stream().filter(each -> each.cause() == Cause.UNCHECKED).toList();
  }

  private static String result(Property property) {
    Cause cause = property.cause();
    return cause == null ? property.status().label() : "not shown (" + cause.label() + ")";
  }
}
