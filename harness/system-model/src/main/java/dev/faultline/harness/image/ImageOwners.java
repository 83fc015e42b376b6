package dev.faultline.harness.image;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The owners and modes of an image's files, which an ordinary user cannot store on the files.
 *
 * @param byPath by absolute path in the image, without symbolic links among the parents. A file
 *     that is not listed belongs to root:root and has the mode of the unpacked file
 */
public record ImageOwners(SortedMap<String, Entry> byPath) {
  /** For an image in which everything belongs to root. */
  public static final ImageOwners ALL_ROOT = new ImageOwners(new TreeMap<>());

  /**
   * The owner and mode of one file.
   *
   * @param mode the permissions, with the set-user-ID, set-group-ID and sticky bits
   */
  public record Entry(int uid, int gid, int mode) {}

  public ImageOwners {
    byPath = Collections.unmodifiableSortedMap(new TreeMap<>(byPath));
  }
}
