package dev.faultline.harness.system;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * One node's own copy of the data. After a run, nodes at the same position must have the same
 * contents. Nodes at different positions are not compared, because one of them may only be lagging.
 *
 * @param position identifies the last change that the node has applied, such as a log index
 * @param contents the value of each key, or a single entry with a hash of all data
 */
public record Replica(String position, Map<String, String> contents) {

  public Replica {
    contents = Collections.unmodifiableMap(new TreeMap<>(contents));
  }
}
