package dev.faultline.raft.etcd;

import io.grpc.Status.Code;

/**
 * The errors that etcd's clients recognize, with their status codes and messages (etcd's {@code
 * api/v3rpc/rpctypes/error.go}). Clients compare the messages, so they must match exactly.
 */
public enum EtcdError {
  SESSION_NOT_FOUND(Code.UNKNOWN, "etcdserver: requested lease not found"),
  SESSION_EXPIRED(Code.UNKNOWN, "mutex: session is expired"),
  ELECTION_NOT_LEADER(Code.UNKNOWN, "election: not leader"),
  ELECTION_NO_LEADER(Code.UNKNOWN, "election: no leader"),
  NO_LEADER_KEY(Code.UNKNOWN, "\"leader\" field must be provided"),
  EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  TOO_MANY_REQUESTS(Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),
  NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
  TIMEOUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
  STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped"),
  NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
  BAD_LEADER_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
  MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
  PEER_URLS_EXIST(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  UNKNOWN_PEER_URLS(
      Code.INVALID_ARGUMENT,
      "etcdserver: no node has these peer URLs; give them with --later-members, or its name as"
          + " host"),
  MEMBER_NOT_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  LEARNER_NOT_READY(
      Code.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
  TOO_FEW_MEMBERS(
      Code.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members"),
  UNHEALTHY(Code.UNAVAILABLE, "etcdserver: unhealthy cluster"),
  NOT_FOR_LEARNERS(Code.UNAVAILABLE, "etcdserver: rpc not supported for learner"),
  RECONFIGURATION_UNSUPPORTED(
      Code.UNIMPLEMENTED, "etcdserver: members and leader cannot be changed with --protocol paxos"),
  NOT_SUPPORTED(Code.UNIMPLEMENTED, "etcdserver: not supported by this server");

  private final Code code;
  private final String text;

  EtcdError(Code code, String text) {
    this.code = code;
    this.text = text;
  }

  public Code code() {
    return code;
  }

  public String text() {
    return text;
  }

  public EtcdException exception() {
    return new EtcdException(this);
  }

  /**
   * Indicates that a request failed with an etcd error. It is an expected outcome, so it has no
   * stack trace.
   */
  public static final class EtcdException extends RuntimeException {

    private final EtcdError error;

    EtcdException(EtcdError error) {
      super(error.text(), null, false, false);
      this.error = error;
    }

    public EtcdError error() {
      return error;
    }
  }
}
