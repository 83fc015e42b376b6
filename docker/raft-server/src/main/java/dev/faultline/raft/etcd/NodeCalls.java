package dev.faultline.raft.etcd;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.etcd.Command.CommandResult;
import dev.faultline.raft.etcd.EtcdError.EtcdException;
import dev.faultline.raft.kv.KvSnapshot;
import dev.faultline.raft.node.ConsensusNode;
import dev.faultline.raft.node.DroppedException;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Proposes commands and performs reads, and translates failures into etcd errors. Thread-safe. */
final class NodeCalls {

  private final ConsensusNode<CommandResult> node;
  private final KvStateMachine machine;
  private final ClusterMembers cluster;
  private volatile LocalMember cachedMember =
      new LocalMember(-1, ResponseHeader.getDefaultInstance(), true);

  /**
   * Cached information about this node, valid until the membership changes.
   *
   * @param servesClients whether the node accepts writes and linearizable reads; non-voters do not,
   *     because they may lag behind
   */
  private record LocalMember(
      long configurationIndex, ResponseHeader header, boolean servesClients) {}

  NodeCalls(ConsensusNode<CommandResult> node, KvStateMachine machine, ClusterMembers cluster) {
    this.node = node;
    this.machine = machine;
    this.cluster = cluster;
  }

  private LocalMember self(Configuration members) {
    LocalMember localMember = cachedMember;
    if (localMember.configurationIndex() != members.index()) {
      localMember =
          new LocalMember(
              members.index(),
              ResponseHeader.newBuilder()
                  .setClusterId(cluster.identity().clusterId())
                  .setMemberId(cluster.memberId(cluster.self(), members))
                  .build(),
              members.members().isEmpty() || members.voters().contains(cluster.self()));
      cachedMember = localMember;
    }
    return localMember;
  }

  private void checkServesClients() {
    if (!self(node.status().members()).servesClients()) {
      throw EtcdError.NOT_FOR_LEARNERS.exception();
    }
  }

  static <T> CompletionStage<T> validateThen(Runnable check, Supplier<CompletionStage<T>> then) {
    try {
      check.run();
    } catch (EtcdException e) {
      return CompletableFuture.failedStage(e);
    }
    return then.get();
  }

  <T> CompletionStage<T> read(boolean serializable, Function<KvSnapshot, T> reader) {
    CompletionStage<?> ready =
        serializable
            ? CompletableFuture.completedStage(null)
            : validateThen(this::checkServesClients, node::readIndex);
    return ready.handle((_, failure) -> {
      if (failure != null) {
        // Either error would be correct for a read; choose the more informative one.
        boolean leaderless = node.status().leader() == null;
        throw translateFailure(failure, leaderless ? EtcdError.NO_LEADER : EtcdError.TIMEOUT);
      }
      return reader.apply(machine.snapshot());
    });
  }

  <R extends Message> CompletionStage<R> propose(Command<R> command) {
    return validateThen(
        () -> {
          RequestChecks.check(command);
          checkServesClients();
        },
        () ->
            node.propose(command.encode())
                .handle((result, failure) -> {
                  if (failure != null) {
                    throw translateFailure(failure, EtcdError.TIMEOUT);
                  }
                  return withFullHeader(result.to(command));
                }));
  }

  /** Returns {@code response} with its revision-only header replaced by this node's full header. */
  @SuppressWarnings("unchecked") // A builder produces the message type that it came from.
  <R extends Message> R withFullHeader(R response) {
    // Avoid reflection for common types, because it would load the whole schema before a node's
    // first response.
    if (response instanceof PutResponse put) {
      return (R) put.toBuilder().setHeader(header(put.getHeader().getRevision())).build();
    } else if (response instanceof RangeResponse range) {
      return (R) range.toBuilder().setHeader(header(range.getHeader().getRevision())).build();
    } else if (response instanceof TxnResponse txn) {
      return (R) txn.toBuilder().setHeader(header(txn.getHeader().getRevision())).build();
    }
    FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
    long revision = ((ResponseHeader) response.getField(field)).getRevision();
    return (R) response.toBuilder().setField(field, header(revision)).build();
  }

  ResponseHeader header(long revision) {
    ConsensusStatus status = node.status();
    return self(status.members()).header().toBuilder()
        .setRevision(revision)
        .setRaftTerm(status.term())
        .build();
  }

  /**
   * Translates a failure into an etcd error. A code other than UNAVAILABLE is used only if the
   * request can never take effect.
   */
  private static RuntimeException translateFailure(Throwable failure, EtcdError errorIfAbandoned) {
    if (failure instanceof EtcdException e) {
      return e;
    }
    if (!(failure instanceof DroppedException dropped)) {
      return new CompletionException(failure);
    }
    EtcdError error =
        switch (dropped.reason()) {
          case TOO_MANY_REQUESTS -> EtcdError.TOO_MANY_REQUESTS;
          case TOO_LARGE -> EtcdError.REQUEST_TOO_LARGE;
          case STOPPED -> EtcdError.STOPPED;
          case GIVEN_UP -> dropped.isDefinite() ? EtcdError.NOT_LEADER : errorIfAbandoned;
        };
    return error.exception();
  }
}
