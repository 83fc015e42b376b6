package dev.faultline.checkers;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds an account that appears during a bank test although no transfer names it. The bank model
 * checks only the balances, and cannot tell whether the account should exist.
 */
final class UnexpectedAccounts {
  /** The keys of the banks whose balances have been read at least once. */
  private final Set<String> banksRead = new HashSet<>();

  /** The accounts that a transfer or a read has named so far. */
  private final Set<String> expected = new HashSet<>();

  private @Nullable String firstUnexpectedAccount;
  private boolean hasNonBankOperations;
  private boolean hasTransfers;

  void recordEvent(EventType type, String f, String key, Json value) {
    hasNonBankOperations =
        hasNonBankOperations || !(f.equals("transfer") || Synonyms.canonical(f).equals("read"));
    if (hasNonBankOperations || !(value instanceof Json.Obj(Map<String, Json> members))) {
      return;
    }
    if (f.equals("transfer")) {
      hasTransfers = true;
      for (String side : List.of("from", "to")) {
        Json account = Members.member(value, side);
        expected.add(
            account instanceof Json.Text(String name) ? name : JsonWriter.toString(account));
      }
    } else if (type == EventType.OK && !members.isEmpty()) {
      boolean isFirst = banksRead.add(key);
      members.forEach((account, _) -> {
        if (expected.add(account) && !isFirst && firstUnexpectedAccount == null) {
          firstUnexpectedAccount = account;
        }
      });
    }
  }

  /** Returns the reason why the history cannot be VALID, if there is one. */
  Optional<String> problem() {
    return firstUnexpectedAccount == null || hasNonBankOperations || !hasTransfers
        ? Optional.empty()
        : Optional.of(
            "a read returned account "
                + firstUnexpectedAccount
                + ", which the first read lacks and no earlier transfer names; the history does not show whether it should exist");
  }
}
