package dev.faultline.harness.mutation;

import com.google.protobuf.Message;
import dev.faultline.workloads.etcd.EtcdCall;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.List;
import java.util.stream.Stream;

/**
 * A method of etcd whose answers can be changed.
 *
 * @param name the service and method, without the package
 * @param options the type of message that holds a request's options
 * @param response the empty response
 * @param errors a part of the text of each error that a healthy etcd returns
 */
record Rpc(String name, Message options, Message response, List<String> errors) {

  private static final String NO_KEY = "key is not provided";
  private static final String COMPACTED = "has been compacted";
  private static final String FUTURE = "is a future revision";
  private static final String NO_LEASE = "lease not found";
  private static final List<String> PUT_ERRORS =
      List.of(
          NO_KEY,
          NO_LEASE,
          "key not found",
          "value is provided",
          "lease is provided",
          "request is too large");
  private static final List<String> TXN_ERRORS =
      Stream.concat(
              PUT_ERRORS.stream(),
              Stream.of(COMPACTED, FUTURE, "duplicate key", "too many operations"))
          .toList();

  static final Rpc WATCH =
      new Rpc(
          "Watch/Watch",
          WatchCreateRequest.getDefaultInstance(),
          WatchResponse.getDefaultInstance(),
          List.of());

  static final List<Rpc> ALL =
      List.of(
          new Rpc(
              "KV/Range",
              RangeRequest.getDefaultInstance(),
              RangeResponse.getDefaultInstance(),
              List.of(NO_KEY, COMPACTED, FUTURE)),
          new Rpc(
              "KV/Put",
              PutRequest.getDefaultInstance(),
              PutResponse.getDefaultInstance(),
              PUT_ERRORS),
          new Rpc(
              "KV/DeleteRange",
              DeleteRangeRequest.getDefaultInstance(),
              DeleteRangeResponse.getDefaultInstance(),
              List.of(NO_KEY)),
          new Rpc(
              "KV/Txn",
              TxnRequest.getDefaultInstance(),
              TxnResponse.getDefaultInstance(),
              TXN_ERRORS),
          new Rpc(
              "KV/Compact",
              CompactionRequest.getDefaultInstance(),
              CompactionResponse.getDefaultInstance(),
              List.of(COMPACTED, FUTURE)),
          new Rpc(
              "Lease/LeaseGrant",
              LeaseGrantRequest.getDefaultInstance(),
              LeaseGrantResponse.getDefaultInstance(),
              List.of("lease already exists", "too large lease TTL")),
          new Rpc(
              "Lease/LeaseRevoke",
              LeaseRevokeRequest.getDefaultInstance(),
              LeaseRevokeResponse.getDefaultInstance(),
              List.of(NO_LEASE)),
          new Rpc(
              "Lease/LeaseKeepAlive",
              LeaseKeepAliveRequest.getDefaultInstance(),
              LeaseKeepAliveResponse.getDefaultInstance(),
              List.of()),
          new Rpc(
              "Lease/LeaseTimeToLive",
              LeaseTimeToLiveRequest.getDefaultInstance(),
              LeaseTimeToLiveResponse.getDefaultInstance(),
              List.of()),
          // jetcd lacks this method.
          new Rpc(
              "Lease/LeaseLeases",
              EtcdCall.LEASE_LEASES.request(""),
              EtcdCall.LEASE_LEASES.emptyResponse(),
              List.of()),
          WATCH);
}
