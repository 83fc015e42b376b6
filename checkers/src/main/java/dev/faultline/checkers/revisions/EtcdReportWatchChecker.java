package dev.faultline.checkers.revisions;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Doubt;
import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryFolder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks the watch responses that a report of etcd's robustness tests stores next to its
 * operations.
 *
 * <p>The responses to puts show which revision changed which key. A watch must deliver each change
 * of its keys exactly once, in order, and with the written value. It is not required to deliver
 * changes whose revision is unknown, or deletions whose key may already have been absent.
 *
 * <p>Each delivered event also states what its key held at its revision and at the one before.
 * These statements are appended to the history as reads at old revisions, which the model verifies
 * even against writes with unknown outcomes.
 */
public final class EtcdReportWatchChecker {

  private static final int MICRO_OPERATION_SIZE = 3;

  /** The revision of the first change to a store. */
  private static final long FIRST_CHANGE_REVISION = 2;

  private record Put(Json value, int completionEvent) {}

  private final SortedMap<Long, Map<String, Put>> putsByRevisionAndKey = new TreeMap<>();
  private final List<Finding> findings = new ArrayList<>();
  private final History history;

  /** The reads that the delivered events imply, each with a description of its event. */
  private final Map<Json, String> impliedReads = new LinkedHashMap<>();

  private EtcdReportWatchChecker(History history) {
    this.history = history;
    for (int i = 0; i < history.size(); i++) {
      Json.Obj meta = history.meta(i);
      if (history.type(i) == EventType.OK
          && meta != null
          && meta.members().get("revision") instanceof Json.Int(long revision)) {
        recordPutsAndDeletes(revision, i);
      }
    }
  }

  /**
   * Returns the combined result for the operations and watches of a report.
   *
   * @param operations the result of checking the operations in {@code history}
   * @param files the files with the clients' watch responses
   * @param model checks a history against the {@code etcd-kv} model
   * @throws IOException if a file cannot be read or is not in etcd's format
   */
  public static CheckResult check(
      CheckResult operations,
      History history,
      List<Path> files,
      Function<History, CheckResult> model)
      throws IOException {
    if (files.isEmpty() || !(operations.verdict() instanceof Verdict.Valid)) {
      return operations;
    }
    EtcdReportWatchChecker checker = new EtcdReportWatchChecker(history);
    int watches = 0;
    for (Path file : files) {
      Path client = file.toAbsolutePath().getParent();
      String watchName = "a watch" + (client == null ? "" : " of " + client.getFileName());
      for (Json watch : HistoryFolder.readObjects(file)) {
        checker.checkWatch(watch, watchName);
        watches++;
      }
    }
    if (checker.findings.isEmpty() && !checker.impliedReads.isEmpty()) {
      CheckResult contents = model.apply(checker.withReads());
      if (contents.verdict() instanceof Verdict.Unknown(String reason)) {
        return operations.doubted(
            new Doubt("the events of the watches were not checked: " + reason, true));
      }
      contents.violations().forEach(checker::reportRejectedRead);
    }
    boolean isValid = checker.findings.isEmpty();
    String summary =
        isValid
            ? operations.summary()
                + "; "
                + Plurals.of(watches, "watch", "watches")
                + " consistent with them"
            : checker.findings.getFirst().claim();
    return new CheckResult(
        operations.checker(),
        isValid ? operations.verdict() : Verdict.invalid(),
        summary,
        isValid ? operations.findings() : checker.findings,
        operations.details(),
        operations.elapsedNanos(),
        operations.peakBytes());
  }

  private void recordPutsAndDeletes(long revision, int completionEvent) {
    Map<String, Put> changed = new HashMap<>();
    for (Json operation : elements(history.value(completionEvent))) {
      List<Json> parts = elements(operation);
      if (parts.size() == MICRO_OPERATION_SIZE && parts.get(1) instanceof Json.Text(String key)) {
        if (parts.getFirst().equals(Json.of("put"))) {
          changed.put(key, new Put(parts.getLast(), completionEvent));
        } else if (parts.getFirst().equals(Json.of("delete"))) {
          changed.remove(key);
          if (parts.getLast().equals(Json.of(1))) {
            changed.put(key, new Put(Json.NULL, completionEvent));
          }
        }
      }
    }
    if (!changed.isEmpty()) {
      putsByRevisionAndKey.put(revision, changed);
    }
  }

  private void addImpliedReads(Json watchEvent, Json value, String description) {
    Json key = Json.of(text(watchEvent, "Key"));
    long revision = number(watchEvent, "Revision");
    boolean deletes = value instanceof Json.Null;
    addImpliedRead(
        key,
        revision,
        deletes ? List.of() : List.of(Json.array(key, value, Json.NULL, Json.of(revision))),
        description);
    Json creates = member(watchEvent, "IsCreate");
    if (creates.equals(Json.of(true))) {
      addImpliedRead(key, revision - 1, List.of(), description + " as a new key");
    }
    if (member(watchEvent, "PrevValue") instanceof Json.Obj previous) {
      addImpliedRead(
          key,
          revision - 1,
          List.of(EtcdRecord.row(key, previous, /* keysOnly= */ false)),
          description + " with the previous value " + JsonWriter.toString(previous));
    } else if (deletes || creates.equals(Json.of(false))) {
      addImpliedRead(
          key,
          revision - 1,
          List.of(Json.array(key, Json.NULL, Json.NULL, Json.NULL)),
          description + " as a change of an existing key");
    }
  }

  private void addImpliedRead(
      Json key, long revision, List<Json> expectedRows, String description) {
    Json query =
        new Json.Obj(Map.of("start", key))
            .with("revision", Json.of(revision))
            .with("watched", Json.of(true));
    impliedReads.putIfAbsent(
        Json.array(
            Json.of("range"), query, new Json.Obj(Map.of("kvs", new Json.Array(expectedRows)))),
        description);
  }

  /** Returns the history, followed by one operation for each of {@link #impliedReads}. */
  private History withReads() {
    HistoryBuilder builder = new HistoryBuilder();
    for (int i = 0; i < history.size(); i++) {
      var _ = builder.append(history.event(i).at(0));
    }
    for (Json read : impliedReads.keySet()) {
      Event invocation = Event.invoke(Integer.MAX_VALUE, "txn", null, Json.array(read));
      var _ = builder.append(invocation);
      int _ = builder.append(invocation.ok(invocation.value()));
    }
    return builder.build();
  }

  /** Records the event whose read the model rejected with {@code finding}. */
  private void reportRejectedRead(Finding finding) {
    int offset = finding.events().getLast() - history.size();
    Supplier<String> description =
        () ->
            offset < 0
                ? "a watch delivered a change"
                : List.copyOf(impliedReads.values()).get(offset / 2);
    addViolation(
        RevisionAnomaly.WRONG_CHANGE,
        () -> description.get() + ", which no order of the writes explains",
        About.NOTHING,
        -1);
  }

  private void checkWatch(Json watch, String watchName) {
    Json request = member(watch, "Request");
    String prefix = text(request, "Key");
    boolean isPrefixWatch = Json.of(true).equals(member(request, "WithPrefix"));
    long from = number(request, "Revision");
    long last = 0;
    long reportedUntil = 0;
    Map<Long, Map<String, Json>> reported = new HashMap<>();
    for (Json response : elements(watch, "Responses")) {
      for (Json event : elements(response, "Events")) {
        long revision = number(event, "Revision");
        String key = text(event, "Key");
        from = from == 0 ? revision : from;
        if (revision < last) {
          long previous = last;
          addViolation(
              RevisionAnomaly.OUT_OF_ORDER_EVENT,
              () -> watchName + " delivered revision " + revision + " after revision " + previous,
              About.NOTHING.withRevisions(revision, last),
              -1);
        }
        last = Math.max(last, revision);
        Json value =
            text(event, "Type").startsWith("put")
                ? EtcdRecord.value(member(event, "Value"))
                : Json.NULL;
        String delivered =
            "%s delivered %s=%s at revision %s"
                .formatted(watchName, key, JsonWriter.toString(value), revision);
        if (revision < Math.max(number(request, "Revision"), FIRST_CHANGE_REVISION)
            || !(isPrefixWatch ? key.startsWith(prefix) : key.equals(prefix))) {
          addViolation(
              RevisionAnomaly.WRONG_CHANGE,
              () -> delivered + ", which is outside the watched range",
              About.NOTHING.withRevisions(revision),
              -1);
        } else if (revision < reportedUntil) {
          long progress = reportedUntil - 1;
          addViolation(
              RevisionAnomaly.OUT_OF_ORDER_EVENT,
              () -> delivered + " after a progress notification for revision " + progress,
              About.NOTHING.withRevisions(revision, progress),
              -1);
        }
        addImpliedReads(event, value, delivered);
        if (reported.computeIfAbsent(revision, _ -> new HashMap<>()).put(key, value) != null) {
          addViolation(
              RevisionAnomaly.REPEATED_CHANGE,
              () ->
                  watchName + " delivered the change of " + key + " twice at revision " + revision,
              About.NOTHING.withRevisions(revision),
              -1);
        }
      }
      if (Json.of(true).equals(member(response, "IsProgressNotify"))) {
        reportedUntil = Math.max(reportedUntil, number(response, "Revision") + 1);
      }
    }
    long complete = Math.max(reportedUntil, last);
    if (from == 0 || complete < from) {
      return;
    }
    // The last revision may continue in a response that was never read.
    putsByRevisionAndKey
        .subMap(from, complete + 1)
        .forEach((revision, changed) ->
            changed.forEach((key, change) -> {
              Json seen = reported.getOrDefault(revision, Map.of()).get(key);
              boolean isWatched = isPrefixWatch ? key.startsWith(prefix) : key.equals(prefix);
              if (isWatched
                  && (seen != null || revision < complete)
                  && !change.value().equals(seen)) {
                String put = key + "=" + JsonWriter.toString(change.value());
                addViolation(
                    seen == null ? RevisionAnomaly.MISSED_CHANGE : RevisionAnomaly.WRONG_CHANGE,
                    () ->
                        seen == null
                            ? "%s skipped %s at revision %s but delivered later changes"
                                .formatted(watchName, put, revision)
                            : "%s delivered %s=%s at revision %s, but that revision wrote %s"
                                .formatted(
                                    watchName, key, JsonWriter.toString(seen), revision, put),
                    About.NOTHING.withRevisions(revision).withValue(key, change.value()),
                    change.completionEvent());
              }
            }));
  }

  /**
   * Records a violation. The watch is not in the history, so {@code event} is the write that it
   * contradicts.
   */
  private void addViolation(RevisionAnomaly kind, Supplier<String> claim, About about, int event) {
    findings.add(
        new FindingFactory(history)
            .violation(kind, "", claim, event)
            .with(about)
            .withImpossibleEvent(null));
  }
}
