package dev.faultline.workloads.requests;

import dev.faultline.workloads.Option;
import java.util.Set;
import java.util.stream.Stream;

/** A type of request that a run can leave out, for example to avoid a known bug. */
enum RequestType {
  DELETE,
  /** Any request that refers to leases. */
  LEASE,
  COMPACT,
  TXN,
  /** A transaction within a transaction. */
  NESTED_TXN,
  /** A transaction with comparisons, but no requests in either branch. */
  COMPARE_ONLY_TXN,
  /** A read of a past revision, on its own or in a transaction. */
  PAST_READ,
  /** A transaction that reads a past revision. */
  PAST_READ_IN_TXN;

  static final Option<Set<RequestType>> EXCLUDED =
      Option.subset(
          "exclude-requests",
          RequestType.class,
          "none",
          "Request types to leave out: any of delete, lease, compact, txn, nested-txn, compare-only-txn, past-read and past-read-in-txn.",
          "only the workload requests has request types");

  /** Returns whether {@code request} is of this type, or contains a request that is. */
  boolean occursIn(StoreRequest request) {
    return switch (this) {
      case DELETE -> request.flatten().anyMatch(each -> each.type().equals(StoreRequest.DELETE));
      case LEASE ->
          request.queriesLeases()
              || request
                  .flatten()
                  .anyMatch(each ->
                      Stream.of(
                                  StoreRequest.GRANT,
                                  StoreRequest.RENEW,
                                  StoreRequest.REVOKE,
                                  "lease",
                                  "ignore-lease")
                              .anyMatch(each::hasMember)
                          || each.conditions().stream()
                              .anyMatch(condition -> condition.of().equals("lease")));
      case COMPACT -> request.type().equals(StoreRequest.COMPACT);
      case TXN -> request.type().equals(StoreRequest.IF);
      case NESTED_TXN -> request.flatten().filter(TXN::occursIn).count() > 1;
      case COMPARE_ONLY_TXN -> request.onlyCompares();
      case PAST_READ -> request.flatten().anyMatch(each -> each.hasMember("at"));
      case PAST_READ_IN_TXN -> TXN.occursIn(request) && PAST_READ.occursIn(request);
    };
  }
}
