package dev.faultline.raft.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;

/**
 * The metric registry of one node, rendered in the Prometheus text format 0.0.4 in order of
 * registration. Metrics with the same name and different labels share their type and help text.
 * Thread-safe.
 */
public final class Metrics {

  private static final double INTEGER_FORMAT_LIMIT = 1e15;

  private final Map<String, Family> families = new LinkedHashMap<>();

  public Counter counter(String name, String help) {
    return counter(name, help, Map.of());
  }

  public Counter counter(String name, String help, Map<String, String> labels) {
    var counter = new Counter();
    register(
        name,
        help,
        "counter",
        formatLabels(labels),
        (out, text) -> appendSample(out, name, text, Long.toString(counter.count())));
    return counter;
  }

  /**
   * Registers a gauge. {@code value} is evaluated at every {@link #render}, on the rendering
   * thread.
   */
  public void gauge(String name, String help, DoubleSupplier value) {
    gauge(name, help, Map.of(), value);
  }

  public void gauge(String name, String help, Map<String, String> labels, DoubleSupplier value) {
    register(
        name,
        help,
        "gauge",
        formatLabels(labels),
        (out, text) -> appendSample(out, name, text, formatNumber(value.getAsDouble())));
  }

  public Histogram histogram(
      String name, String help, Map<String, String> labels, double[] upperBoundsSeconds) {
    var histogram = new Histogram(upperBoundsSeconds);
    register(
        name,
        help,
        "histogram",
        formatLabels(labels),
        (out, text) -> histogram.render(out, name, text));
    return histogram;
  }

  public String render() {
    var out = new StringBuilder();
    synchronized (families) {
      families.forEach((name, family) -> family.render(out, name));
    }
    return out.toString();
  }

  private void register(String name, String help, String type, String labels, Writer writer) {
    synchronized (families) {
      Family family =
          families.computeIfAbsent(name, _ -> new Family(help, type, new LinkedHashMap<>()));
      if (!family.type.equals(type) || family.members.putIfAbsent(labels, writer) != null) {
        throw new IllegalArgumentException(
            "metric %s{%s} is registered already, as a %s".formatted(name, labels, family.type));
      }
    }
  }

  private static String formatLabels(Map<String, String> labels) {
    var text = new StringBuilder();
    labels.forEach((name, value) ->
        text.append(text.isEmpty() ? "" : ",")
            .append(name)
            .append("=\"")
            .append(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
            .append('"'));
    return text.toString();
  }

  static void appendSample(StringBuilder out, String name, String labels, String value) {
    out.append(name);
    if (!labels.isEmpty()) {
      out.append('{').append(labels).append('}');
    }
    out.append(' ').append(value).append('\n');
  }

  static String formatNumber(double value) {
    return value == Math.rint(value) && Math.abs(value) < INTEGER_FORMAT_LIMIT
        ? Long.toString((long) value)
        : Double.toString(value);
  }

  private interface Writer {
    void write(StringBuilder out, String labels);
  }

  private record Family(String help, String type, Map<String, Writer> members) {

    void render(StringBuilder out, String name) {
      String text = help.replace("\\", "\\\\").replace("\n", "\\n");
      out.append("# HELP ").append(name).append(' ').append(text).append('\n');
      out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
      members.forEach((labels, writer) -> writer.write(out, labels));
    }
  }

  public static final class Counter {

    private final LongAdder count = new LongAdder();

    public void increment() {
      count.increment();
    }

    public long count() {
      return count.sum();
    }
  }
}
