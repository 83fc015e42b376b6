package dev.faultline.nemeses;

import java.util.List;

/**
 * The call that triggered a {@link Failpoint}.
 *
 * @param site the name of its call site
 * @param stack the calling thread's functions, innermost first, with source lines if they are known
 */
public record FailpointHit(String node, SitePattern site, List<String> stack) {

  public FailpointHit {
    stack = List.copyOf(stack);
  }
}
