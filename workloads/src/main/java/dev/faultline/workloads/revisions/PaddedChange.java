package dev.faultline.workloads.revisions;

import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.revisions.RevisionOperation.Change;

/**
 * A {@link Change} whose values are stored with {@code paddingBytes} of padding. The history
 * records the values without it.
 */
public record PaddedChange(Change change, int paddingBytes) implements Operation.Other {

  @Override
  public String f() {
    return change.f();
  }

  @Override
  public Json value() {
    return change.value();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }
}
