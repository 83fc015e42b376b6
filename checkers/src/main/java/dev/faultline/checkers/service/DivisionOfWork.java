package dev.faultline.checkers.service;

import dev.faultline.checkers.faults.Fact;
import java.util.List;

/**
 * The system's declaration of the requests that some of its nodes may refuse.
 *
 * @param shardedBy the arguments that select a shard; {@value #KEY} stands for a request's keys
 * @param specialNodes the witnesses and non-voters, which need not serve what the others do
 */
public record DivisionOfWork(List<String> shardedBy, List<String> specialNodes) implements Fact {
  public static final DivisionOfWork NONE = new DivisionOfWork(List.of(), List.of());

  static final String KEY = "key";
}
