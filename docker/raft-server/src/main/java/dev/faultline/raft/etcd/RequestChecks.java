package dev.faultline.raft.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.faultline.raft.kv.KeyRange;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

final class RequestChecks {

  /** etcd's default of {@code --max-request-bytes}. */
  static final int MAX_REQUEST_BYTES = 3 * 512 * 1024;

  /** etcd's default of {@code --max-txn-ops}. */
  static final int MAX_TXN_OPS = 128;

  private RequestChecks() {}

  static void check(Command<?> command) {
    switch (command) {
      case Command.Put(var request) -> {
        check(request);
        checkSize(request);
      }
      case Command.DeleteRange(var request) -> {
        checkKey(request.getKey());
        checkSize(request);
      }
      case Command.Txn(var request) -> {
        check(request, MAX_TXN_OPS);
        TxnKeys.check(request);
        checkSize(request);
      }
      default -> {}
    }
  }

  static void check(RangeRequest request) {
    checkKey(request.getKey());
    if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw EtcdError.INVALID_SORT_OPTION.exception();
    }
  }

  private static void check(PutRequest request) {
    checkKey(request.getKey());
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      throw EtcdError.VALUE_PROVIDED.exception();
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      throw EtcdError.LEASE_PROVIDED.exception();
    }
  }

  private static void checkSize(MessageLite request) {
    if (request.getSerializedSize() > MAX_REQUEST_BYTES) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
  }

  /**
   * Validates a transaction and its nested transactions. As in etcd, the longest of its three lists
   * counts against the operation limit, and each nested transaction may use the remainder. This
   * also bounds the nesting depth.
   */
  private static void check(TxnRequest request, int allowedOps) {
    int ops =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (ops > allowedOps) {
      throw EtcdError.TOO_MANY_OPS.exception();
    }
    request.getCompareList().forEach(compare -> checkKey(compare.getKey()));
    checkAll(request.getSuccessList(), allowedOps - ops);
    checkAll(request.getFailureList(), allowedOps - ops);
  }

  private static void checkAll(List<RequestOp> ops, int allowedOps) {
    for (RequestOp op : ops) {
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> check(op.getRequestRange());
        case REQUEST_PUT -> check(op.getRequestPut());
        case REQUEST_DELETE_RANGE -> checkKey(op.getRequestDeleteRange().getKey());
        case REQUEST_TXN -> check(op.getRequestTxn(), allowedOps);
        // An empty operation. The misleading error is etcd's.
        case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
  }

  private static void checkKey(ByteString key) {
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
  }

  /**
   * Collects the keys that a list of operations writes, in order to reject a transaction that
   * writes a key twice. All writes of a transaction share one revision, so their order could not be
   * represented.
   *
   * <p>The rules are etcd's. A key must not be put twice, nor put if it is deleted at the same or a
   * deeper nesting level. The branches of a nested transaction are mutually exclusive, so both may
   * put the same key. Deletions may overlap. As in etcd, an open-ended deletion (to {@code \0}) is
   * not checked, and the operations then take effect in order.
   */
  static final class TxnKeys {

    private final Set<ByteString> puts = new HashSet<>();
    private final List<KeyRange> deletes = new ArrayList<>();

    private TxnKeys() {}

    static void check(TxnRequest request) {
      of(request.getSuccessList());
      of(request.getFailureList());
    }

    /** Collects the keys that {@code ops} write, and throws if two writes conflict. */
    private static TxnKeys of(List<RequestOp> ops) {
      TxnKeys keys = new TxnKeys();
      for (RequestOp op : ops) {
        if (op.hasRequestDeleteRange()) {
          keys.deletes.add(literalRange(op.getRequestDeleteRange()));
        }
      }
      for (RequestOp op : ops) {
        if (op.hasRequestTxn()) {
          keys.addNested(op.getRequestTxn());
        }
      }
      for (RequestOp op : ops) {
        if (op.hasRequestPut()) {
          keys.addPut(op.getRequestPut().getKey());
        }
      }
      return keys;
    }

    /**
     * Returns the range with its end interpreted literally, so that a range ending at {@code \0} is
     * empty.
     */
    private static KeyRange literalRange(DeleteRangeRequest delete) {
      ByteString from = delete.getKey();
      return delete.getRangeEnd().isEmpty()
          ? KeyRange.of(from)
          : new KeyRange(from, delete.getRangeEnd());
    }

    private void addNested(TxnRequest nested) {
      TxnKeys success = of(nested.getSuccessList());
      TxnKeys failure = of(nested.getFailureList());
      Set<ByteString> either = new HashSet<>(success.puts);
      either.addAll(failure.puts);
      either.forEach(this::addPut);
      deletes.addAll(success.deletes);
      deletes.addAll(failure.deletes);
    }

    private void addPut(ByteString key) {
      if (!puts.add(key) || deletes.stream().anyMatch(range -> range.contains(key))) {
        throw EtcdError.DUPLICATE_KEY.exception();
      }
    }
  }
}
