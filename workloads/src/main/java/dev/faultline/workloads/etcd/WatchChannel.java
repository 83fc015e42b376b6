package dev.faultline.workloads.etcd;

import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;

/**
 * One gRPC stream of etcd's Watch service, which can carry several watches. No method blocks, and
 * none has an effect after the stream has ended. Calls must not overlap.
 */
public interface WatchChannel {

  /** Sends {@code request} after all earlier ones. */
  void send(WatchRequest request);

  /**
   * Stops or resumes reading. While the client does not read, the flow-control window fills up and
   * the server's writes block. Responses that are already on their way may still be delivered.
   */
  void setReading(boolean reading);

  /**
   * Notifies the server that no more requests follow. Must be called at most once, and does nothing
   * on a channel that does not use gRPC.
   */
  default void halfClose() {}

  /** Cancels the stream. */
  void close();

  /** Returns the failure of a stream that the server ended without an error. */
  static CallFailure closedByServer() {
    return new CallFailure("UNKNOWN", "the server closed the watch", true);
  }

  /** Receives the responses of a stream, one at a time and on any thread. */
  interface Listener {

    void received(WatchResponse response);

    /** Reports that the stream broke, or that the server closed it. */
    void ended(CallFailure failure);
  }
}
