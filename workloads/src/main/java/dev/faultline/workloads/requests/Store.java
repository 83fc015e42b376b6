package dev.faultline.workloads.requests;

import java.util.List;
import java.util.SortedMap;

/**
 * One possible model state of a group of keys and the leases granted to its clients. Immutable.
 *
 * @param keys the keys that exist
 * @param leases the live leases by ID; true for a short lease, which may expire at any time
 * @param revision a lower bound on the store's revision
 * @param past the keys after each change since the last one with an unknown revision, newest last
 */
record Store(
    SortedMap<String, KeyState> keys,
    SortedMap<Long, Boolean> leases,
    long revision,
    List<Snapshot> past) {

  /** The revision of a request that got no response. */
  static final long UNKNOWN = 0;

  /**
   * A key's value and metadata.
   *
   * @param createRevision the create revision; if negative, it is unknown and the absolute value is
   *     a lower bound
   * @param modRevision the mod revision, encoded in the same way
   * @param lease the ID of the attached lease, or 0 if there is none
   */
  record KeyState(String value, long createRevision, long modRevision, long version, long lease) {

    /** The metadata that comparisons use for a missing key. */
    static final KeyState ABSENT = new KeyState("", 0, 0, 0, 0);
  }

  /** The keys from a revision on, until the next snapshot. */
  record Snapshot(long revision, SortedMap<String, KeyState> keys) {}
}
