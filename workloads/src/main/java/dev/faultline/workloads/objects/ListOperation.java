package dev.faultline.workloads.objects;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.MicroOperation;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * An operation on a list of numbers that only grows. A client whose store has an atomic append
 * recognizes it by its class. Any other store keeps the numbers, separated by commas, under the
 * key.
 */
public sealed interface ListOperation extends ObjectOperation {

  /**
   * Returns whether the order is checked. The history then has transactions of one step, and
   * otherwise the operations of a set.
   */
  boolean isOrdered();

  /** Adds {@code element} at the end of the list. */
  record Append(String key, long element, boolean isOrdered) implements ListOperation {
    @Override
    public String f() {
      return isOrdered ? "txn" : "add";
    }

    @Override
    public Json value() {
      return isOrdered
          ? Json.array(new MicroOperation.Append(key, element).json())
          : Json.of(element);
    }

    @Override
    public Effect on(Map<String, String> texts) {
      String stored = texts.getOrDefault(key, "");
      return new Effect.Changed(
          Map.of(key, (stored.isEmpty() ? "" : stored + ",") + element), value());
    }
  }

  /** Reads the whole list. A missing key is an empty list. */
  record ReadAll(String key, boolean isOrdered) implements ListOperation {
    private static final Pattern SEPARATORS = Pattern.compile("[,\\s]+");

    @Override
    public String f() {
      return isOrdered ? "txn" : "read";
    }

    @Override
    public Json value() {
      return result(Json.NULL);
    }

    @Override
    public boolean isReadOnly() {
      return true;
    }

    @Override
    public Effect on(Map<String, String> texts) {
      return new Effect.Seen(result(parse(texts.getOrDefault(key, ""))));
    }

    /** Returns the value to record in the history if the store has returned {@code list}. */
    public Json result(Json list) {
      return isOrdered ? Json.array(MicroOperation.read(key, list)) : list;
    }

    /**
     * Splits {@code text} at commas and white space. An element that is no number remains a string.
     */
    public static Json parse(String text) {
      return new Json.Array(
          SEPARATORS
              .splitAsStream(text)
              .filter(element -> !element.isEmpty())
              .map(StoredObjects::parseValue)
              .toList());
    }
  }
}
