package dev.faultline.harness.cluster;

import java.io.IOException;

/** Signals that a node was not queried, because its replacement as a member is incomplete. */
public final class NotMemberException extends IOException {

  NotMemberException(String message) {
    super(message);
  }
}
