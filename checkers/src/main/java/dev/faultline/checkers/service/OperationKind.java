package dev.faultline.checkers.service;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The subjects of one kind of operation. Keys and values are tracked once they have failed. */
final class OperationKind {
  /** The successes in a row that show that a node no longer fails most requests. */
  static final int RELIABLE_STREAK = 10;

  private static final int SUSPICIOUS_TIMEOUTS = 3;

  final String name;
  final boolean isReadOnly;
  final Subject all = new Subject(this, Subject.Scope.ALL, "");
  final Map<String, Subject> nodes = new LinkedHashMap<>();
  final Map<String, Subject> keys = new LinkedHashMap<>();
  final Map<String, Subject> values = new LinkedHashMap<>();
  final ServingNodes servingNodes = new ServingNodes();

  /** The failures with no fault active that directly followed a success through the same node. */
  long isolatedFailures;

  /**
   * The timeouts during which a node that was reliable before the faults served a later request.
   */
  int overtakenTimeouts;

  /** Whether a system that was reliable before the faults has failed since it recovered. */
  boolean hasRelapsed;

  OperationKind(String name) {
    this.name = name;
    this.isReadOnly = Attempt.isReadOnly(name);
  }

  Subject node(String node) {
    return nodes.computeIfAbsent(node, unused -> new Subject(this, Subject.Scope.NODE, node));
  }

  void trackKeys(Attempt failure) {
    failure
        .keys()
        .forEach(key -> keys.computeIfAbsent(key, k -> new Subject(this, Subject.Scope.KEY, k)));
  }

  void trackValues(Attempt failure) {
    for (String value : failure.values()) {
      values.computeIfAbsent(value, unused -> new Subject(this, Subject.Scope.VALUE, value));
    }
  }

  /** Returns the tracked keys and values that {@code attempt} has. */
  List<Subject> argumentsOf(Attempt attempt) {
    List<Subject> subjects = new ArrayList<>();
    if (!keys.isEmpty()) {
      attempt.keys().stream().filter(keys::containsKey).map(keys::get).forEach(subjects::add);
    }
    if (!values.isEmpty()) {
      attempt.values().stream().filter(values::containsKey).map(values::get).forEach(subjects::add);
    }
    return subjects;
  }

  Stream<Subject> arguments() {
    return Stream.concat(keys.values().stream(), values.values().stream());
  }

  /** Returns how many nodes have served a request that was invoked since {@code nanos}. */
  long nodesServingSince(long nanos) {
    return nodes.values().stream().filter(node -> node.lastSuccessNanos >= nanos).count();
  }

  /**
   * Returns whether attempts fail, and fewer than {@code count} nodes served since {@code nanos}.
   */
  boolean isFailing(long nanos, int count) {
    return (count == 1 ? all.failuresInARow > 0 : failingNodes().findAny().isPresent())
        && nodesServingSince(nanos) < count;
  }

  Stream<Subject> failingNodes() {
    return nodes.values().stream().filter(node -> node.failuresInARow > 0);
  }

  /** Returns whether occasional successes may hide that most requests now fail. */
  boolean isUnreliable() {
    return hasRelapsed && nodes.values().stream().allMatch(node -> node.streak < RELIABLE_STREAK);
  }

  /** The load after the recovery may be too short to meet an intermittent hang again. */
  boolean mustShowStreak() {
    return isUnreliable() || overtakenTimeouts >= SUSPICIOUS_TIMEOUTS;
  }
}
