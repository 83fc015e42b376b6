package dev.faultline.raft.etcd;

import com.google.protobuf.ByteString;
import dev.faultline.raft.kv.KeyRange;
import dev.faultline.raft.kv.KvSnapshot;
import dev.faultline.raft.kv.KvTransaction;
import dev.faultline.raft.kv.KvView;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes requests within one store transaction. A rejected request writes nothing.
 *
 * <p>As in etcd, a Txn request has three phases. First, the branches to take, including those of
 * nested transactions, are chosen from the state before any write. Second, every operation on those
 * branches is validated, puts before ranges. Third, the operations are executed, which cannot fail.
 */
final class Executor {

  private final KvTransaction transaction;
  private final KvSnapshot startSnapshot;
  private final LongPredicate leaseExists;

  Executor(KvTransaction transaction) {
    this(transaction, _ -> false);
  }

  Executor(KvTransaction transaction, LongPredicate leaseExists) {
    this.transaction = transaction;
    this.leaseExists = leaseExists;
    this.startSnapshot = transaction.startSnapshot();
  }

  RangeResponse range(RangeRequest request) {
    if (request.getRevision() > 0) {
      checkRevision(request.getRevision());
    }
    return executeRange(request);
  }

  PutResponse put(PutRequest request) {
    checkLease(request);
    checkPrevious(request);
    return executePut(request);
  }

  DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
    List<KeyValue> deleted =
        transaction.deleteRange(KeyRange.of(request.getKey(), request.getRangeEnd()));
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header()).setDeleted(deleted.size());
    if (request.getPrevKv()) {
      response.addAllPrevKvs(deleted);
    }
    return response.build();
  }

  TxnResponse txn(TxnRequest request) {
    Branch branch = chooseBranch(request);
    check(
        branch,
        op -> {
          if (op.hasRequestPut()) {
            checkPrevious(op.getRequestPut());
            checkLease(op.getRequestPut());
          }
        });
    check(
        branch,
        op -> {
          if (op.hasRequestRange() && op.getRequestRange().getRevision() != 0) {
            checkRevision(op.getRequestRange().getRevision());
          }
        });
    return executeBranch(branch).setHeader(header()).build();
  }

  CompactionResponse compact(CompactionRequest request) {
    if (request.getRevision() <= startSnapshot.compactedRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
    if (request.getRevision() > startSnapshot.revision()) {
      throw EtcdError.FUTURE_REVISION.exception();
    }
    return CompactionResponse.newBuilder().setHeader(header()).build();
  }

  private record Branch(boolean succeeded, List<Step> steps) {}

  private record Step(RequestOp op, @Nullable Branch nested) {}

  private Branch chooseBranch(TxnRequest request) {
    boolean succeeded = holds(request.getCompareList());
    List<Step> steps = new ArrayList<>();
    for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
      steps.add(new Step(op, op.hasRequestTxn() ? chooseBranch(op.getRequestTxn()) : null));
    }
    return new Branch(succeeded, steps);
  }

  /**
   * Returns whether all comparisons hold. Uses a loop rather than a stream, because every node runs
   * it for every transaction.
   */
  private boolean holds(List<Compare> comparisons) {
    return comparisons.stream().allMatch(each -> new TxnComparison(each).holds(startSnapshot));
  }

  /** Runs {@code check} on every operation of the branch and of its nested branches. */
  private static void check(Branch branch, Consumer<RequestOp> check) {
    for (Step step : branch.steps()) {
      if (step.nested() == null) {
        check.accept(step.op());
      } else {
        check(step.nested(), check);
      }
    }
  }

  /**
   * Executes a branch and builds its response. The header is empty, because only the outermost
   * response reports the revision.
   */
  private TxnResponse.Builder executeBranch(Branch branch) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branch.succeeded());
    for (Step step : branch.steps()) {
      response.addResponses(
          step.nested() == null
              ? execute(step.op())
              : ResponseOp.newBuilder().setResponseTxn(executeBranch(step.nested())).build());
    }
    return response.setHeader(ResponseHeader.getDefaultInstance());
  }

  private ResponseOp execute(RequestOp op) {
    ResponseOp.Builder response = ResponseOp.newBuilder();
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> response.setResponseRange(executeRange(op.getRequestRange())).build();
      case REQUEST_PUT -> response.setResponsePut(executePut(op.getRequestPut())).build();
      case REQUEST_DELETE_RANGE ->
          response.setResponseDeleteRange(deleteRange(op.getRequestDeleteRange())).build();
      case REQUEST_TXN, REQUEST_NOT_SET ->
          throw new IllegalStateException("not a plain operation: " + op.getRequestCase());
    };
  }

  /**
   * Checks that {@code revision} is readable. As in etcd, a negative revision means the latest in a
   * plain range request, but is rejected in a transaction.
   */
  private void checkRevision(long revision) {
    if (revision > startSnapshot.revision()) {
      throw EtcdError.FUTURE_REVISION.exception();
    }
    if (revision < startSnapshot.compactedRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  private RangeResponse executeRange(RangeRequest request) {
    KvView view = request.getRevision() > 0 ? startSnapshot.at(request.getRevision()) : transaction;
    RangeResponse response = new RangeReader(request).read(view);
    return view == transaction ? response : response.toBuilder().setHeader(header()).build();
  }

  /** Rejects a put that keeps the previous value or lease of a key that does not exist. */
  private void checkPrevious(PutRequest request) {
    boolean needsPrevious = request.getIgnoreValue() || request.getIgnoreLease();
    if (needsPrevious && startSnapshot.get(request.getKey()) == null) {
      throw EtcdError.KEY_NOT_FOUND.exception();
    }
  }

  private void checkLease(PutRequest request) {
    if (request.getLease() != 0 && !leaseExists.test(request.getLease())) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
  }

  private PutResponse executePut(PutRequest request) {
    ByteString key = request.getKey();
    KeyValue previous = transaction.get(key);
    ByteString value =
        request.getIgnoreValue() && previous != null ? previous.getValue() : request.getValue();
    long lease =
        request.getIgnoreLease() && previous != null ? previous.getLease() : request.getLease();
    transaction.put(key, value, lease);
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
    if (request.getPrevKv() && previous != null) {
      response.setPrevKv(previous);
    }
    return response.build();
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(transaction.revision()).build();
  }

  /**
   * Evaluates one comparison of a transaction.
   *
   * <p>A comparison over a range holds if it holds for every key in the range. The version,
   * revisions and lease of a missing key are 0, so "version = 0" tests for absence. A missing key
   * has no value, so a value comparison never holds for it, even with the empty value.
   */
  private record TxnComparison(Compare compare) {

    private static final KeyValue ABSENT = KeyValue.getDefaultInstance();

    /** The number of the comparison target LEASE in etcd's protocol, which jetcd's stubs lack. */
    private static final int LEASE_TARGET = 4;

    boolean holds(KvView view) {
      boolean any = false;
      for (KeyValue actual : view.in(KeyRange.of(compare.getKey(), compare.getRangeEnd()))) {
        if (!holdsFor(actual)) {
          return false;
        }
        any = true;
      }
      return any || (compare.getTarget() != CompareTarget.VALUE && holdsFor(ABSENT));
    }

    private boolean holdsFor(KeyValue actual) {
      int order =
          switch (compare.getTarget()) {
            case VALUE -> KeyRange.ORDER.compare(actual.getValue(), compare.getValue());
            case CREATE -> Long.compare(actual.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(actual.getModRevision(), compare.getModRevision());
            case VERSION -> Long.compare(actual.getVersion(), compare.getVersion());
            case UNRECOGNIZED ->
                compare.getTargetValue() == LEASE_TARGET
                    ? Long.compare(
                        actual.getLease(),
                        UnknownProtoFields.varint(compare, UnknownProtoFields.COMPARE_LEASE))
                    : 0;
          };
      return switch (compare.getResult()) {
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
        case GREATER -> order > 0;
        case LESS -> order < 0;
        // etcd treats an unknown operator as true.
        case UNRECOGNIZED -> true;
      };
    }
  }
}
