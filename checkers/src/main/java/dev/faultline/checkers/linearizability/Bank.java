package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.linearizability.operations.Operations;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A model of bank accounts with the operations {@code transfer {"from": a, "to": b, "amount": n}}
 * and {@code read}. A read returns the balance of every account, as {@code {a: n, b: m}} or {@code
 * [n, m]}.
 *
 * <p>It checks the invariants of Jepsen's {@code bank} test, which also hold under snapshot
 * isolation: every read has the same total, and no balance is negative unless {@code overdraft} is
 * allowed. It does not detect stale reads. If the total is not given, the first reads may return no
 * accounts.
 *
 * @param total the sum of all balances, or {@link Json#NULL} to infer it from the first read
 */
record Bank(String name, Json total, boolean overdraft)
    implements BuiltInModel<Json>, ObjectAlgorithm {

  private static final String READ = "read";
  private static final String TRANSFER = "transfer";

  @Override
  public Json initial() {
    return total;
  }

  @Override
  public @Nullable Json step(Json knownTotal, Call call) {
    if (!revealsBalances(call)) {
      return knownTotal;
    }
    if (balancesAsJson(call).isEmpty()) {
      return knownTotal instanceof Json.Null ? knownTotal : null;
    }
    Json readTotal = Integers.toJson(totalBalance(call));
    return hasLegalBalances(call)
            && (knownTotal instanceof Json.Null || knownTotal.equals(readTotal))
        ? readTotal
        : null;
  }

  /**
   * Returns whether {@code call} leaves the state unchanged. The only state change is that the
   * first successful read fixes the total, if none was given.
   */
  @Override
  public boolean isReadOnly(Call call) {
    return !revealsBalances(call)
        || balancesAsJson(call).isEmpty()
        || !(total instanceof Json.Null);
  }

  @Override
  public boolean isBlind(Call call) {
    return !revealsBalances(call);
  }

  @Override
  public @Nullable String problem(Call call) {
    return switch (call.f()) {
      case READ ->
          !revealsBalances(call)
                  || balancesAsJson(call).stream().allMatch(Json.Int.class::isInstance)
              ? null
              : "a read of a bank must return an integer balance for every account, not "
                  + JsonWriter.toString(call.result());
      case TRANSFER -> null;
      default -> UnsupportedCallException.unknownFunctionMessage(name, call);
    };
  }

  /** Decides the history in O(n) by checking that all reads are legal and agree on the total. */
  @Override
  public Conclusion decide(Operations operations) {
    int[] completed = operations.byCompletion();
    Json knownTotal = total;
    int totalRead = -1;
    for (int operation : completed) {
      Call call = ModelSpace.callOf(operations, operation);
      Json after = step(knownTotal, call);
      if (after != null) {
        totalRead = totalRead < 0 && !after.equals(knownTotal) ? operation : totalRead;
        knownTotal = after;
      } else if (!balancesAsJson(call).isEmpty()
          || totalRead < 0
          || operations.completion(totalRead) < operations.invocation(operation)) {
        return contradiction(operations, totalRead, operation);
      }
    }
    return new Ordered(() -> completed);
  }

  /**
   * Describes the illegal {@code read}: a negative balance or a wrong total. {@code totalRead} is
   * the read that fixed the total, or -1 if there is none.
   */
  private Contradiction contradiction(Operations operations, int totalRead, int read) {
    Call call = ModelSpace.callOf(operations, read);
    int invocation = operations.invocation(read);
    if (!hasLegalBalances(call)) {
      long minBalance = balances(call).min().orElseThrow();
      return Contradiction.of(read)
          .describedAs(
              ObjectAnomaly.OVERDRAFT,
              formatter -> formatter.describeAt(invocation, "read a balance of " + minBalance));
    }
    return Contradiction.of(totalRead < 0 ? read : totalRead, read)
        .describedAs(
            ObjectAnomaly.WRONG_TOTAL,
            formatter -> {
              String clause =
                  formatter.describeAt(
                      invocation, "read balances that sum to " + totalBalance(call));
              if (totalRead < 0) {
                return clause + ", expected " + JsonWriter.toString(total);
              }
              String other =
                  "read a total of " + totalBalance(ModelSpace.callOf(operations, totalRead));
              return "%s, but %s; transfers must preserve the total"
                  .formatted(clause, formatter.describeAt(operations.invocation(totalRead), other));
            });
  }

  private boolean revealsBalances(Call call) {
    return call.f().equals(READ)
        && call.answer() == Call.Answer.OK
        && !(call.result() instanceof Json.Null);
  }

  private boolean hasLegalBalances(Call read) {
    return overdraft || balances(read).allMatch(balance -> balance >= 0);
  }

  private static BigInteger totalBalance(Call read) {
    return balances(read).mapToObj(BigInteger::valueOf).reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static LongStream balances(Call read) {
    return balancesAsJson(read).stream().mapToLong(balance -> ((Json.Int) balance).value());
  }

  private static Collection<Json> balancesAsJson(Call read) {
    return switch (read.result()) {
      case Json.Obj(Map<String, Json> accounts) -> accounts.values();
      case Json.Array(List<Json> balances) -> balances;
      default -> List.of(read.result());
    };
  }

  @Override
  public boolean usesResult(Call call) {
    return Synonyms.canonical(call.f()).equals(READ);
  }
}
