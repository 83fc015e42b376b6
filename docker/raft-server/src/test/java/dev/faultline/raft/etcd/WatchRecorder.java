package dev.faultline.raft.etcd;

import com.google.protobuf.TextFormat;
import dev.faultline.raft.etcd.WatchStream.WatchClient;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a watch stream said, for each watch: a line for each event, and one for each response
 * without events. How events were put into responses is left out: that is a matter of timing.
 */
final class WatchRecorder implements WatchClient, StreamObserver<WatchResponse> {

  private final SortedMap<Long, List<String>> lines = new TreeMap<>();
  private boolean ready = true;

  @Override
  public synchronized boolean isReady() {
    return ready;
  }

  synchronized void ready(boolean newReady) {
    ready = newReady;
  }

  @Override
  public synchronized void send(WatchResponse response) {
    List<String> watch = lines.computeIfAbsent(response.getWatchId(), _ -> new ArrayList<>());
    if (response.getEventsCount() == 0) {
      watch.add(SideBySideIT.text(response));
    }
    response
        .getEventsList()
        .forEach(event ->
            watch.add(TextFormat.printer().emittingSingleLine(true).printToString(event).strip()));
  }

  @Override
  public void onNext(WatchResponse response) {
    send(response);
  }

  @Override
  public synchronized void onError(Throwable failure) {
    lines.put(Long.MAX_VALUE, List.of(failure.toString()));
  }

  @Override
  public void onCompleted() {}

  synchronized SortedMap<Long, List<String>> lines() {
    var copy = new TreeMap<Long, List<String>>();
    lines.forEach((watch, said) -> copy.put(watch, List.copyOf(said)));
    return copy;
  }
}
