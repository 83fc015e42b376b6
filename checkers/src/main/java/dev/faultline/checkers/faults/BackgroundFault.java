package dev.faultline.checkers.faults;

/**
 * The in-process simulator began or ended a fault of one node, outside the plan.
 *
 * @param kind one of the constants, which are also the names of a finding's needs
 * @param isEnd only pauses and partitions record their end
 */
public record BackgroundFault(String kind, String node, boolean isEnd) implements Fact {
  public static final String KILL = "kill";
  public static final String PAUSE = "pause";
  public static final String NETWORK = "network";
  public static final String IO_ERROR = "io-error";
}
