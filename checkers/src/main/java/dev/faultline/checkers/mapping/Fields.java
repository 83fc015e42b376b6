package dev.faultline.checkers.mapping;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fields that a mapping uses or ignores, as a tree of names. Each has a slot in the array that
 * {@link #extract} fills. A name also matches in another letter case, unless a row has both.
 */
public final class Fields {
  private static final Pattern STEP =
      Pattern.compile("\\.(?:(\"(?:[^\"\\\\]|\\\\.)*+\")|([^.\"]+))");
  private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\w-]+( [\\p{L}\\w-]+)*");

  private static final Pattern YAML_SYNTAX = Pattern.compile("[\\p{Cc}\"\\\\,:#?\\[\\]{}]");

  private static final class Node {
    final String name;
    final Map<String, Node> children = new HashMap<>();
    final Map<String, Node> childrenByLowerCase = new HashMap<>();

    /** The slot of this field, or -1 if the mapping names only parts of it. */
    int slot = -1;

    Node(String name) {
      this.name = name;
    }
  }

  /**
   * The value of a missing field. Only {@link #isMissing} distinguishes it from a recorded null.
   */
  private static final Json MISSING = new Json.Null();

  private final Node root = new Node("");
  private int slotCount;

  /** Splits a path such as {@code .a."b.c"} into names. Returns empty if it is malformed. */
  static Optional<List<String>> names(String path) {
    List<String> names = new ArrayList<>();
    Matcher step = STEP.matcher(path);
    for (int end = 0; end < path.length() && !path.equals("."); end = step.end()) {
      if (!step.region(end, path.length()).lookingAt()) {
        return Optional.empty();
      }
      names.add(
          step.group(1) == null ? step.group(2) : Condition.text(JsonReader.parse(step.group(1))));
    }
    return Optional.of(names);
  }

  /**
   * Returns the part of a path that selects the field {@code name}. An unusual name is a JSON
   * string, with YAML's special characters escaped.
   */
  public static String step(String name) {
    if (PLAIN_NAME.matcher(name).matches()) {
      return "." + name;
    }
    return YAML_SYNTAX
        .matcher(name)
        .replaceAll(match -> "\\\\u%04x".formatted((int) match.group().charAt(0)))
        .transform(escaped -> ".\"" + escaped + "\"");
  }

  /** Registers a field, and returns its slot. Only the parser calls this. */
  int add(List<String> names) {
    Node node = root;
    for (String name : names) {
      Node child = node.children.computeIfAbsent(name, Node::new);
      node.childrenByLowerCase.putIfAbsent(name.toLowerCase(Locale.ROOT), child);
      node = child;
    }
    if (node.slot < 0) {
      node.slot = slotCount++;
    }
    return node.slot;
  }

  /** Returns whether a value from {@link #extract} stands for a field that the row lacks. */
  @SuppressWarnings("ReferenceEquality")
  public static boolean isMissing(Json value) {
    return value == MISSING;
  }

  /** Returns whether the mapping names a top-level field. */
  public boolean contains(String name) {
    return root.childrenByLowerCase.containsKey(name.toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the registered fields of a row.
   *
   * @param onOtherField receives the path of each field that has a value and is not registered
   */
  public Json[] extract(Map<String, Json> row, Consumer<String> onOtherField) {
    Json[] slots = new Json[slotCount];
    Arrays.fill(slots, MISSING);
    if (root.slot >= 0) {
      slots[root.slot] = new Json.Obj(row);
    }
    extractMembers(root, row, slots, root.slot >= 0 ? _ -> {} : onOtherField);
    return slots;
  }

  private static void extractMembers(
      Node parent, Map<String, Json> members, Json[] slots, Consumer<String> onOtherField) {
    members.forEach((name, value) -> {
      Node node = parent.children.get(name);
      if (node == null) {
        node = parent.childrenByLowerCase.get(name.toLowerCase(Locale.ROOT));
        node = node == null || members.containsKey(node.name) ? null : node;
      }
      if (node != null && node.slot >= 0) {
        slots[node.slot] = value;
        if (!node.children.isEmpty()) {
          extractMembers(node, partsOf(value), slots, _ -> {});
        }
      } else if (value instanceof Json.Obj || (node != null && value instanceof Json.Array)) {
        extractMembers(
            node == null ? new Node(name) : node,
            partsOf(value),
            slots,
            path -> onOtherField.accept(step(name) + path));
      } else if (!(value instanceof Json.Null)) {
        onOtherField.accept(step(name));
      }
    });
  }

  /** Returns the members of an object, or the elements of an array by their index. */
  private static Map<String, Json> partsOf(Json value) {
    if (value instanceof Json.Obj(Map<String, Json> members)) {
      return members;
    }
    Map<String, Json> elements = new LinkedHashMap<>();
    Members.elements(value).forEach(each -> elements.put(Integer.toString(elements.size()), each));
    return elements;
  }
}
