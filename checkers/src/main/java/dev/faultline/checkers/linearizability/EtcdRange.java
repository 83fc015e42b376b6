package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The query of a {@code range} step of {@link EtcdKv}.
 *
 * @param end the exclusive upper bound; empty to read only {@code start}, and a zero byte for no
 *     bound
 * @param limit the maximum number of keys to return, or 0 for all
 * @param revision the revision to read, or 0 for the current one
 * @param watched whether a watch reported this state, so that a later compaction does not hide it
 */
record EtcdRange(String start, String end, long limit, long revision, boolean watched) {
  private static final int FIELDS_PER_RESULT_ROW = 4;

  static EtcdRange of(Json query) {
    return new EtcdRange(
        text(query, "start"),
        text(query, "end"),
        number(query, "limit"),
        number(query, "revision"),
        Json.of(true).equals(member(query, "watched")));
  }

  static boolean isQuery(Json query) {
    return query instanceof Json.Obj(Map<String, Json> members)
        && members.entrySet().stream()
            .allMatch(each ->
                switch (each.getKey()) {
                  case "start", "end" -> each.getValue() instanceof Json.Text;
                  case "limit", "revision" -> each.getValue() instanceof Json.Int;
                  case "watched" -> each.getValue() instanceof Json.Bool;
                  default -> false;
                });
  }

  static boolean isResult(Json result) {
    return result instanceof Json.Text
        || (member(result, "kvs") instanceof Json.Array(List<Json> rows)
            && rows.stream().allMatch(row -> elements(row).size() == FIELDS_PER_RESULT_ROW));
  }

  /** Returns whether this query returns {@code result} from a store with the given entries. */
  boolean returns(Map<Json, EtcdKv.Entry> entries, Json result) {
    List<Map.Entry<Json, EtcdKv.Entry>> found = new ArrayList<>();
    for (Map.Entry<Json, EtcdKv.Entry> entry : entries.entrySet()) {
      if (contains(keyText(entry.getKey()))) {
        found.add(entry);
      }
    }
    found.sort(Comparator.comparing(entry -> keyText(entry.getKey()), EtcdRange::compareUtf8Bytes));
    List<Json> rows = elements(result, "kvs");
    if (rows.size() != (limit > 0 ? Math.min(limit, found.size()) : found.size())
        || !isUnrecordedOrEqual(member(result, "count"), Json.of(found.size()))) {
      return false;
    }
    for (int i = 0; i < rows.size(); i++) {
      List<Json> row = elements(rows.get(i));
      EtcdKv.Entry entry = found.get(i).getValue();
      if (!isUnrecordedOrEqual(row.get(0), found.get(i).getKey())
          || !isUnrecordedOrEqual(row.get(1), entry.value())
          || !isUnrecordedOrEqual(row.get(2), Json.of(entry.version()))
          || !isUnrecordedOrEqual(row.get(3), Json.of(entry.modRevision()))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUnrecordedOrEqual(Json recorded, Json actual) {
    return recorded instanceof Json.Null || recorded.equals(actual);
  }

  private boolean contains(String key) {
    return end.isEmpty()
        ? key.equals(start)
        : compareUtf8Bytes(key, start) >= 0 && (end.equals("\0") || compareUtf8Bytes(key, end) < 0);
  }

  private static String keyText(Json key) {
    return key instanceof Json.Text(String name) ? name : JsonWriter.toString(key);
  }

  private static int compareUtf8Bytes(String first, String second) {
    return Arrays.compareUnsigned(first.getBytes(UTF_8), second.getBytes(UTF_8));
  }
}
