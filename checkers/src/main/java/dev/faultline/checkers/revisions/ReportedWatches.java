package dev.faultline.checkers.revisions;

import static dev.faultline.checkers.json.Members.elements;
import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.EtcdRecord;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryFolder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks the watch responses that a report of etcd's robustness tests stores next to its
 * operations.
 *
 * <p>The responses to puts show which revision changed which key. A watch must deliver each change
 * of its keys exactly once, in order, and with the written value. It is not required to deliver
 * changes whose revision is unknown, or deletions, whose key may already have been absent.
 */
public final class ReportedWatches {

  private static final int PARTS = 3;

  private record Put(Json value, int event) {}

  private final SortedMap<Long, Map<String, Put>> changes = new TreeMap<>();
  private final List<Finding> findings = new ArrayList<>();
  private final History history;

  private ReportedWatches(History history) {
    this.history = history;
    for (int i = 0; i < history.size(); i++) {
      Json.Obj meta = history.meta(i);
      if (history.type(i) == EventType.OK
          && meta != null
          && meta.members().get("revision") instanceof Json.Int(long revision)) {
        addPuts(revision, i);
      }
    }
  }

  /**
   * Returns the combined result for the operations and watches of a report.
   *
   * @param operations the result of checking the operations in {@code history}
   * @param files the files with the clients' watch responses
   * @throws IOException if a file cannot be read or is not in etcd's format
   */
  public static CheckResult judge(CheckResult operations, History history, List<Path> files)
      throws IOException {
    if (files.isEmpty() || !(operations.verdict() instanceof Verdict.Valid)) {
      return operations;
    }
    ReportedWatches judge = new ReportedWatches(history);
    int watches = 0;
    for (Path file : files) {
      Path client = file.toAbsolutePath().getParent();
      String who = "a watch" + (client == null ? "" : " of " + client.getFileName());
      for (Json watch : HistoryFolder.objects(file)) {
        judge.watch(watch, who);
        watches++;
      }
    }
    boolean isValid = judge.findings.isEmpty();
    String summary =
        isValid
            ? operations.summary()
                + "; "
                + Counted.of(watches, "watch", "watches")
                + " consistent with them"
            : judge.findings.getFirst().claim();
    return new CheckResult(
        operations.checker(),
        isValid ? operations.verdict() : Verdict.invalid(),
        summary,
        isValid ? operations.findings() : judge.findings,
        operations.details(),
        operations.elapsedNanos(),
        operations.peakBytes());
  }

  private void addPuts(long revision, int event) {
    Map<String, Put> changed = new HashMap<>();
    for (Json operation : elements(history.value(event))) {
      List<Json> parts = elements(operation);
      if (parts.size() == PARTS && parts.get(1) instanceof Json.Text(String key)) {
        if (parts.getFirst().equals(Json.of("put"))) {
          changed.put(key, new Put(parts.getLast(), event));
        } else if (parts.getFirst().equals(Json.of("delete"))) {
          changed.remove(key);
        }
      }
    }
    if (!changed.isEmpty()) {
      changes.put(revision, changed);
    }
  }

  private void watch(Json watch, String who) {
    Json request = member(watch, "Request");
    String prefix = text(request, "Key");
    boolean many = Json.of(true).equals(member(request, "WithPrefix"));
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
          violated(
              RevisionAnomaly.DISORDERED_CHANGE,
              who + " delivered revision " + revision + " after revision " + last,
              About.NOTHING.withRevisions(revision, last),
              -1);
        }
        last = Math.max(last, revision);
        Json value =
            text(event, "Type").startsWith("put")
                ? EtcdRecord.value(member(event, "Value"))
                : Json.NULL;
        if (reported.computeIfAbsent(revision, unused -> new HashMap<>()).put(key, value) != null) {
          violated(
              RevisionAnomaly.REPEATED_CHANGE,
              who + " delivered the change of " + key + " twice at revision " + revision,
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
    changes
        .subMap(from, complete + 1)
        .forEach((revision, changed) ->
            changed.forEach((key, change) -> {
              Json seen = reported.getOrDefault(revision, Map.of()).get(key);
              boolean isAsked = many ? key.startsWith(prefix) : key.equals(prefix);
              if (isAsked
                  && (seen != null || revision < complete)
                  && !change.value().equals(seen)) {
                String put = key + "=" + JsonWriter.toString(change.value());
                violated(
                    seen == null ? RevisionAnomaly.MISSED_CHANGE : RevisionAnomaly.WRONG_CHANGE,
                    seen == null
                        ? "%s skipped %s at revision %s but delivered later changes"
                            .formatted(who, put, revision)
                        : "%s delivered %s=%s at revision %s, but that revision wrote %s"
                            .formatted(who, key, JsonWriter.toString(seen), revision, put),
                    About.NOTHING.withRevisions(revision).withValue(key, change.value()),
                    change.event());
              }
            }));
  }

  /**
   * Records a violation. The watch is not in the history, so {@code event} is the write that it
   * contradicts.
   */
  private void violated(RevisionAnomaly kind, String claim, About about, int event) {
    findings.add(
        new Witness(history)
            .violation(kind, "", claim, event)
            .with(about)
            .withImpossibleEvent(null));
  }
}
