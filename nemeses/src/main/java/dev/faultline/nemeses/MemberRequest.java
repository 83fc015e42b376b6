package dev.faultline.nemeses;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The requests that replace a member, in the order in which they are sent. */
public enum MemberRequest {
  REMOVE,
  /** The node has an empty disk, and has not been started. */
  ADD,
  /** The node has been started. */
  PROMOTE;

  /** Returns the name of the event in a plan file. */
  public String label() {
    return "member-" + name().toLowerCase(Locale.ROOT);
  }

  /** Returns the request with this {@link #label}, if there is one. */
  public static Optional<MemberRequest> fromLabel(String label) {
    return Stream.of(values()).filter(request -> request.label().equals(label)).findFirst();
  }
}
