package dev.faultline.harness.compat;

import com.google.common.collect.ImmutableMap;

/** The former names of command-line options, by their current names. */
public final class FormerOptions {

  /** Options that are not scenario keys, with their aliases. */
  public static final ImmutableMap<String, String> ALIASES =
      ImmutableMap.of("--time-limit", "--for", "--baseline", "--beside");

  /** Aliases that only one command has, by the names of the command and the option. */
  public static final ImmutableMap<String, String> COMMAND_ALIASES =
      ImmutableMap.of(
          "campaign --runs", "--seeds",
          "campaign --threads", "--at-once",
          "check --check-time", "--timeout");

  private FormerOptions() {}
}
