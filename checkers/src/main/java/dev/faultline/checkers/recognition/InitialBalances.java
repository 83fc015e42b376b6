package dev.faultline.checkers.recognition;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Infers the initial balances of a bank history that has only one read.
 *
 * <p>Two reads show whether money was created or lost, but one read does so only if the initial
 * total is known. Bank tests start with equal balances or with all money in one account. If neither
 * initial state and the recorded transfers can explain the single read, and the accounts are
 * numbered from 0, the history may come from Jepsen's bank test, whose total is 100.
 */
final class InitialBalances {

  /** The default total of Jepsen's bank test. */
  static final long JEPSEN_DEFAULT_TOTAL = 100;

  private final Map<String, Long> incomingTotalByAccount = new HashMap<>();
  private final Map<String, Long> outgoingTotalByAccount = new HashMap<>();
  private int readCount;
  private boolean sawTransfer;
  private boolean readBeforeTransfers;
  private @Nullable Map<String, Long> balancesOfOnlyRead;

  void recordTransfer(Json value) {
    sawTransfer = true;
    if (readCount < 2
        && value instanceof Json.Obj(Map<String, Json> members)
        && members.get("amount") instanceof Json.Int(long amount)) {
      incomingTotalByAccount.merge(accountName(members.get("to")), amount, Long::sum);
      outgoingTotalByAccount.merge(accountName(members.get("from")), amount, Long::sum);
    }
  }

  private static String accountName(@Nullable Json name) {
    return name instanceof Json.Text(String text)
        ? text
        : name == null ? "" : JsonWriter.toString(name);
  }

  void recordRead(Json value) {
    readCount++;
    readBeforeTransfers |= !sawTransfer;
    balancesOfOnlyRead =
        readCount == 1 && value instanceof Json.Obj(Map<String, Json> members)
            ? parseBalances(members)
            : null;
  }

  private static @Nullable Map<String, Long> parseBalances(Map<String, Json> members) {
    Map<String, Long> balances = new HashMap<>();
    for (Map.Entry<String, Json> account : members.entrySet()) {
      if (!(account.getValue() instanceof Json.Int(long balance))) {
        return null;
      }
      balances.put(account.getKey(), balance);
    }
    return balances;
  }

  /** Returns whether there is a single read that none of the usual initial states can explain. */
  boolean hasUnexplainedRead() {
    if (balancesOfOnlyRead == null
        || readBeforeTransfers
        || balancesOfOnlyRead.isEmpty()
        || !areNumberedFromZero(balancesOfOnlyRead.keySet())) {
      return false;
    }
    long total = balancesOfOnlyRead.values().stream().mapToLong(Long::longValue).sum();
    int accounts = balancesOfOnlyRead.size();
    boolean wasEven = total % accounts == 0 && explains(account -> total / accounts);
    return total != JEPSEN_DEFAULT_TOTAL
        && !wasEven
        && balancesOfOnlyRead.keySet().stream()
            .noneMatch(
                fundedAccount -> explains(account -> account.equals(fundedAccount) ? total : 0));
  }

  private static boolean areNumberedFromZero(Set<String> accounts) {
    return IntStream.range(0, accounts.size())
        .mapToObj(String::valueOf)
        .allMatch(accounts::contains);
  }

  /**
   * Returns whether the transfers could lead from the initial balances {@code initialBalance} to
   * the balances that were read.
   */
  private boolean explains(ToLongFunction<String> initialBalance) {
    return balancesOfOnlyRead != null
        && balancesOfOnlyRead.entrySet().stream()
            .allMatch(account -> {
              String name = account.getKey();
              long change = account.getValue() - initialBalance.applyAsLong(name);
              return change <= incomingTotalByAccount.getOrDefault(name, 0L)
                  && -change <= outgoingTotalByAccount.getOrDefault(name, 0L);
            });
  }
}
