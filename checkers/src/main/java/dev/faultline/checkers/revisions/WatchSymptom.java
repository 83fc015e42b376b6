package dev.faultline.checkers.revisions;

import dev.faultline.checkers.About;

/**
 * The circumstances that distinguish watch violations of one {@link RevisionAnomaly}, because they
 * point to different causes. A violation that fits none of them keeps the plain kind.
 */
enum WatchSymptom {
  /** A progress notification overtook events. */
  EARLY_PROGRESS("early progress notification", ""),
  /** Only deletions are missing, at a revision that was the oldest one kept by a compaction. */
  COMPACTED_DELETION(
      "deletion at the compaction revision", "; the store was compacted at that deletion"),
  /** The same, on a node that was restarted after that compaction began. */
  COMPACTED_DELETION_AFTER_RESTART(
      "deletion at the compaction revision after a restart",
      "; the store was compacted at that deletion, and the node restarted afterwards"),
  /** The missing events were compacted, and the watch continued instead of being cancelled. */
  UNREPORTED_COMPACTION(
      "compacted without cancellation",
      "; that revision was compacted, but the watch was not cancelled"),
  /** The watch went back to a revision that it had already delivered. */
  REPLAY("replay of delivered events", ", and had delivered it before"),
  /** The watch was created for a revision that its node had not reached. */
  FUTURE_START("future start revision", ", which was in the future when it was created");

  /** Part of the finding's identifier, so it must not be reworded. */
  private final String id;

  private final String claimSuffix;

  WatchSymptom(String id, String claimSuffix) {
    this.id = id;
    this.claimSuffix = claimSuffix;
  }

  /** Returns the text to append to the claim of a finding. */
  String claimSuffix() {
    return claimSuffix;
  }

  /** Returns a finding's details with this symptom's identifier set. */
  About applyTo(About about) {
    return about.withWhich(id);
  }

  boolean matches(About about) {
    return about.which().equals(id);
  }
}
