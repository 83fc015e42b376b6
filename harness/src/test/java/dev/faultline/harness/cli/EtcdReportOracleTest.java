package dev.faultline.harness.cli;

import dev.faultline.harness.cli.OracleCheck.Interval;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the verdicts on reports of etcd's robustness tests with an independent store and an
 * exhaustive search.
 */
@Tag("nightly")
class EtcdReportOracleTest {
  private static final String COMPACTED =
      "`ClientError`:`mvcc: required revision has been compacted`";
  private static final String FUTURE =
      "`ClientError`:`mvcc: required revision is a future revision`";
  private static final String FAILED = "`Error`:`failed`";

  private record Row(int value, int version, int modified, int lease) {}

  /** A request as JSON, and its execution, which returns the members of the response. */
  private record Request(String json, Function<Store, String> execute) {}

  /** A store that keeps a full copy of every revision. */
  private static final class Store {
    final List<TreeMap<String, Row>> revisions = new ArrayList<>(List.of(new TreeMap<>()));
    final TreeMap<String, Row> rows = new TreeMap<>();
    boolean isRevoked;
    int compacted = -1;

    Store copy() {
      Store copy = new Store();
      copy.revisions.clear();
      copy.revisions.addAll(revisions);
      copy.rows.putAll(rows);
      copy.isRevoked = isRevoked;
      copy.compacted = compacted;
      return copy;
    }

    String commit(String response) {
      if (!rows.equals(revisions.getLast())) {
        revisions.add(new TreeMap<>(rows));
      }
      return response + ",`Revision`:" + revisions.size();
    }

    Row row(String key) {
      return rows.getOrDefault(key, new Row(0, 0, 0, 0));
    }
  }

  private final Random random = new Random(77);

  @Test
  void agreesWithExhaustiveSearch(@TempDir Path directory) throws IOException {
    OracleCheck check = new OracleCheck(directory);
    for (int i = 0; i < 10 * OracleCheck.HISTORIES; i++) {
      Store store = new Store();
      StringBuilder text = new StringBuilder();
      List<Interval<Store>> operations = new ArrayList<>();
      for (int client = 0; client < 7; client++) {
        Request request = request();
        boolean isLost = random.nextInt(6) == 0;
        String actual =
            request.execute().apply(random.nextInt(isLost ? 2 : 15) == 0 ? store.copy() : store);
        String response = isLost ? FAILED : random.nextInt(10) == 0 ? corrupt(actual) : actual;
        boolean isKnown = !response.equals(FAILED);
        int call = 10 + 2 * client - random.nextInt(4);
        int end = 10 + 2 * client + random.nextInt(4);
        text.append(
            "{`ClientId`:%d,`Input`:{%s},`Call`:%d,`Output`:{%s},`Return`:%d}\n"
                .formatted(client, request.json(), call, response, end));
        operations.add(
            new Interval<>(
                call,
                end,
                isKnown,
                before -> {
                  Store after = before.copy();
                  return request.execute().apply(after).equals(response) || !isKnown ? after : null;
                }));
      }
      boolean isValid = OracleCheck.isLinearizable(new Store(), operations);
      check.expect(isValid, text.toString());
    }
    check.assertBothVerdictsOccurred();
  }

  /** Increments one digit of {@code response}. */
  private String corrupt(String response) {
    char[] text = response.toCharArray();
    int[] digits =
        IntStream.range(0, text.length).filter(i -> Character.isDigit(text[i])).toArray();
    if (digits.length > 0) {
      text[digits[random.nextInt(digits.length)]]++;
    }
    return new String(text);
  }

  private Request request() {
    int revision = random.nextInt(4);
    String other = "`Range`:null,`Txn`:null,`Type`:";
    return switch (random.nextInt(12)) {
      case 0 ->
          new Request(
              other + "`leaseGrant`,`LeaseGrant`:{`LeaseID`:1}",
              store -> {
                store.isRevoked = false;
                return store.commit("`LeaseGrant`:{}");
              });
      case 1 ->
          new Request(
              other + "`leaseRevoke`,`LeaseRevoke`:{`LeaseID`:1}",
              store -> {
                store.isRevoked = true;
                store.rows.values().removeIf(row -> row.lease() == 1);
                return store.commit("`LeaseRevoke`:{}");
              });
      case 2 ->
          new Request(
              other + "`compact`,`Compact`:{`Revision`:" + revision + "}",
              store -> {
                if (revision <= store.compacted || revision > store.revisions.size()) {
                  return revision <= store.compacted ? COMPACTED : FUTURE;
                }
                store.compacted = revision;
                return "`Compact`:{}";
              });
      case 3, 4, 5 -> {
        Request range = range(revision);
        yield new Request(
            "`Type`:`range`,`Txn`:null," + range.json(),
            store -> {
              if (revision > store.revisions.size()) {
                return FUTURE;
              }
              return revision > 0 && revision < store.compacted
                  ? COMPACTED
                  : store.commit("`Range`:{" + range.execute().apply(store) + "}");
            });
      }
      default -> transaction();
    };
  }

  private Request range(int revision) {
    String start = key();
    String end = List.of("", "k2", "l").get(random.nextInt(3));
    int limit = random.nextInt(2);
    return new Request(
        "`Range`:{`Start`:`%s`,`End`:`%s`,`Limit`:%d,`Revision`:%d}"
            .formatted(start, end, limit, revision),
        store -> {
          List<String> rows = new ArrayList<>();
          (revision == 0 ? store.rows : store.revisions.get(revision - 1))
              .subMap(start, end.isEmpty() ? start + " " : end)
              .forEach((key, row) ->
                  rows.add(
                      "{`Key`:`%s`,`Value`:{`Value`:`%d`},`Version`:%d,`ModRevision`:%d}"
                          .formatted(key, row.value(), row.version(), row.modified())));
          return "`KVs`:%s,`Count`:%d"
              .formatted(limit == 0 ? rows : rows.stream().limit(limit).toList(), rows.size());
        });
  }

  private Request transaction() {
    String key = key();
    int expected = random.nextInt(6) - 3;
    String condition =
        expected < 0 ? "" : "{`Key`:`%s`,`ExpectedRevision`:%d}".formatted(key, expected);
    List<Request> success = random.nextInt(3) == 0 ? List.of(write(), read()) : List.of(write());
    List<Request> failure = List.of(random.nextBoolean() ? write() : read());
    return new Request(
        "`Type`:`txn`,`Range`:null,`Txn`:{`Conditions`:[%s],`OperationsOnSuccess`:%s,`OperationsOnFailure`:%s}"
            .formatted(condition, objects(success, Request::json), objects(failure, Request::json)),
        store -> {
          boolean fails = expected >= 0 && store.row(key).modified() != expected;
          String results = objects(fails ? failure : success, each -> each.execute().apply(store));
          return results.contains(FAILED)
              ? FAILED
              : store.commit("`Txn`:{`Failure`:%b,`Results`:%s}".formatted(fails, results));
        });
  }

  private static String objects(List<Request> requests, Function<Request, String> members) {
    return requests.stream().map(members).collect(Collectors.joining("},{", "[{", "}]"));
  }

  private Request read() {
    Request range = range(0);
    return new Request("`Type`:`range-operation`," + range.json(), range.execute());
  }

  private Request write() {
    String key = key();
    if (random.nextInt(4) == 0) {
      return new Request(
          "`Type`:`delete-operation`,`Delete`:{`Key`:`" + key + "`}",
          store -> "`Deleted`:" + (store.rows.remove(key) == null ? 0 : 1));
    }
    int value = random.nextInt(3);
    int lease = random.nextInt(2);
    return new Request(
        "`Type`:`put-operation`,`Put`:{`Key`:`%s`,`Value`:{`Value`:`%d`},`LeaseID`:%d}"
            .formatted(key, value, lease),
        store -> {
          if (lease == 1 && store.isRevoked) {
            return FAILED;
          }
          store.rows.put(
              key, new Row(value, store.row(key).version() + 1, store.revisions.size() + 1, lease));
          return "";
        });
  }

  private String key() {
    return "k" + (1 + random.nextInt(2));
  }
}
