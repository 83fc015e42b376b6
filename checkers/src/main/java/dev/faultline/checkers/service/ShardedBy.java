package dev.faultline.checkers.service;

import dev.faultline.checkers.faults.Fact;
import java.util.List;

/**
 * The system's declaration that each node serves only some of the data, and refuses the rest.
 *
 * @param names the arguments that select a shard; {@value #KEY} stands for the keys of a request
 */
public record ShardedBy(List<String> names) implements Fact {
  static final String KEY = "key";
}
