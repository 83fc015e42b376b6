package dev.faultline.workloads.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.workloads.etcd.EtcdWatch.EndReason;
import dev.faultline.workloads.etcd.EtcdWatch.Session;
import dev.faultline.workloads.revisions.RevisionOperation;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class EtcdWatchTest {

  private static final WatchResponse CREATED = response(6, true, 0);
  private static final WatchResponse CHANGE = response(7, false, 1);
  private static final WatchResponse BOOKMARK = response(9, false, 0);

  /** A watch on which nothing happens by itself. */
  private final List<String> done = new ArrayList<>();

  private static WatchResponse response(long revision, boolean created, int events) {
    var message =
        io.etcd.jetcd.api.WatchResponse.newBuilder()
            .setCreated(created)
            .setHeader(ResponseHeader.newBuilder().setRevision(revision));
    for (int i = 0; i < events; i++) {
      message.addEvents(Event.getDefaultInstance());
    }
    return new WatchResponse(message.build());
  }

  private static Session session(boolean bookmark) {
    return new Session(
        new RevisionOperation.TimedWatch("k", 5, false, 2, Duration.ofHours(1), bookmark));
  }

  private CompletableFuture<EndReason> follow(Session session) {
    return session.open(new SilentWatch(), new StoreInMemory());
  }

  @Test
  void endsAfterEnoughEvents() {
    Session session = session(true);
    CompletableFuture<EndReason> end = follow(session);
    session.onNext(CREATED);
    session.onNext(CHANGE);
    assertThat(end).isNotDone();
    session.onNext(CHANGE);
    session.onNext(BOOKMARK);
    assertThat(end).isCompletedWithValue(EndReason.ENOUGH);
    assertThat(session.responses).containsExactly(CHANGE, CHANGE);
    assertThat(done).as("jetcd would resume it").containsExactly("closed");
  }

  @Test
  void endsWithTheAnswerHowFarTheNodeHasCome() {
    Session session = session(true);
    CompletableFuture<EndReason> end = follow(session);
    session.onNext(CREATED);
    session.onNext(BOOKMARK); // Nodes say so now and then without being asked.
    assertThat(session.endListening()).isTrue();
    session.onNext(CHANGE);
    session.onNext(BOOKMARK);
    assertThat(end).isCompletedWithValue(EndReason.CAUGHT_UP);
    assertThat(session.responses).containsExactly(BOOKMARK, CHANGE, BOOKMARK);
  }

  @Test
  void endsWithItsTimeIfItAsksNothing() {
    Session session = session(false);
    CompletableFuture<EndReason> end = follow(session);
    session.onNext(CREATED);
    assertThat(session.endListening()).isFalse();
    assertThat(end).isCompletedWithValue(EndReason.OVER);
  }

  @Test
  void keepsTheEventsReceivedBeforeADisconnect() {
    Session session = session(true);
    CompletableFuture<EndReason> end = follow(session);
    session.onNext(CREATED);
    session.onNext(CHANGE);
    session.onError(new TimeoutException());
    assertThat(end).isCompletedWithValue(EndReason.BROKEN);
    assertThat(session.responses).containsExactly(CHANGE);
  }

  @Test
  void failsIfItNeverBegan() {
    Session session = session(true);
    CompletableFuture<EndReason> end = follow(session);
    session.onError(new TimeoutException());
    assertThat(end).isCompletedExceptionally();
  }

  private final class SilentWatch implements Watch, Watch.Watcher {

    @Override
    public Watcher watch(ByteSequence key, WatchOption option, Listener listener) {
      return this;
    }

    @Override
    public void requestProgress() {
      done.add("asked");
    }

    @Override
    public boolean isClosed() {
      return !done.isEmpty();
    }

    @Override
    public void close() {
      done.add("closed");
    }
  }
}
