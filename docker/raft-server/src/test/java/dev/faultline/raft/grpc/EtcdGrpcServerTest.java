package dev.faultline.raft.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.etcd.AutoCompaction;
import dev.faultline.raft.etcd.EtcdService;
import dev.faultline.raft.etcd.ImmediateNode;
import dev.faultline.raft.etcd.KvStateMachine;
import dev.faultline.raft.node.DroppedException;
import dev.faultline.raft.node.DroppedException.Reason;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KVGrpc.KVBlockingStub;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EtcdGrpcServerTest {

  private static final ByteString KEY_BYTES = ByteString.copyFromUtf8("a");
  private static final ByteSequence KEY = ByteSequence.from(KEY_BYTES.toByteArray());

  private final KvStateMachine machine =
      new KvStateMachine(NodePolicy.SOUND, AutoCompaction.NEVER, Integer.MAX_VALUE);
  private final ImmediateNode node = new ImmediateNode(machine);
  private final EtcdService service = node.service();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private EtcdGrpcServer server;

  @BeforeEach
  void start() throws Exception {
    server =
        EtcdGrpcServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            threads.next(),
            service,
            null);
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    server.close();
    var _ = threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void servesJetcd() throws Exception {
    try (Client client = Client.builder().endpoints("http://127.0.0.1:" + port()).build()) {
      KV kv = client.getKVClient();
      kv.put(KEY, value("1")).get();
      assertThat(
              kv.put(KEY, value("2"), PutOption.builder().withPrevKV().build())
                  .get()
                  .getPrevKv()
                  .getValue())
          .isEqualTo(value("1"));
      assertThat(kv.get(KEY).get().getKvs().getFirst().getValue()).isEqualTo(value("2"));
      assertThat(
              kv.get(KEY, GetOption.builder().isPrefix(true).withSerializable(true).build())
                  .get()
                  .getCount())
          .isEqualTo(1);
      TxnResponse swapped =
          kv.txn()
              .If(new Cmp(KEY, Cmp.Op.EQUAL, CmpTarget.value(value("2"))))
              .Then(Op.put(KEY, value("3"), PutOption.DEFAULT))
              .Else(Op.get(KEY, GetOption.DEFAULT))
              .commit()
              .get();
      assertThat(swapped.isSucceeded()).isTrue();
      assertThat(swapped.getHeader().getRevision()).isEqualTo(4);
      assertThat(kv.delete(KEY).get().getDeleted()).isEqualTo(1);
      assertThat(client.getClusterClient().listMember().get().getMembers()).hasSize(1);
      assertThat(
              client
                  .getMaintenanceClient()
                  .statusMember("http://127.0.0.1:" + port())
                  .get()
                  .getRaftTerm())
          .isEqualTo(ImmediateNode.TERM);
    }
  }

  @Test
  void answersErrorsWithEtcdsCodesAndTexts() throws Exception {
    KVBlockingStub kv = stub();
    PutRequest put = PutRequest.newBuilder().setKey(KEY_BYTES).build();
    assertStatus(
        () -> kv.range(RangeRequest.getDefaultInstance()),
        Code.INVALID_ARGUMENT,
        "etcdserver: key is not provided");
    assertStatus(
        () -> kv.range(RangeRequest.newBuilder().setKey(KEY_BYTES).setRevision(8).build()),
        Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision is a future revision");
    assertStatus(
        () -> kv.put(put.toBuilder().setLease(3).build()),
        Code.NOT_FOUND,
        "etcdserver: requested lease not found");
    node.fail(new DroppedException(Reason.GIVEN_UP, false));
    assertStatus(() -> kv.put(put), Code.UNAVAILABLE, "etcdserver: request timed out");
    node.fail(new DroppedException(Reason.TOO_MANY_REQUESTS, true));
    assertStatus(() -> kv.put(put), Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
    node.fail(new DroppedException(Reason.GIVEN_UP, true));
    assertStatus(() -> kv.put(put), Code.FAILED_PRECONDITION, "etcdserver: not leader");
  }

  @Test
  void doesNotProposeWhatComesTooLate() throws Exception {
    StatusRuntimeException late =
        catchThrowableOfType(
            StatusRuntimeException.class,
            () ->
                stub()
                    .withDeadlineAfter(-1, TimeUnit.SECONDS)
                    .put(PutRequest.newBuilder().setKey(KEY_BYTES).build()));
    assertThat(late.getStatus().getCode()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(machine.snapshot().revision()).isEqualTo(1);
  }

  @Test
  void reportsUnsupportedRequests() throws Exception {
    StatusRuntimeException refused =
        catchThrowableOfType(
            StatusRuntimeException.class,
            () ->
                MaintenanceGrpc.newBlockingStub(channel())
                    .defragment(DefragmentRequest.getDefaultInstance()));
    assertThat(refused.getStatus().getCode()).isEqualTo(Code.UNIMPLEMENTED);
  }

  @Test
  void aStreamThatNeedsALeaderIsEndedOnceThereIsNone() throws Exception {
    var leaves = new HeardCall();
    watch(leaves, "true");
    var stays = new HeardCall();
    watch(stays, "false");
    var renewals = new HeardCall();
    LeaseGrpc.newStub(channel())
        .withInterceptors(hasLeader("true"))
        .leaseKeepAlive(renewals.of())
        .onNext(LeaseKeepAliveRequest.getDefaultInstance());
    renewals.begun.get();
    node.loseLeader();
    var step = threads.next();
    step.submit(() -> machine.dueCommands(TimeUnit.SECONDS.toNanos(4), node::status)).get();

    assertThat(leaves.failed.get()).hasMessage("UNAVAILABLE: etcdserver: no leader");
    assertThat(renewals.failed.get()).hasMessage("UNAVAILABLE: etcdserver: no leader");
    assertThat(stays.failed).isNotDone();
  }

  @Test
  void aNewCallThatNeedsALeaderIsRefusedAtOnceWhereThereIsNone() {
    node.loseLeader();
    RangeRequest range = RangeRequest.newBuilder().setKey(KEY_BYTES).setSerializable(true).build();

    assertStatus(
        () -> stub().withInterceptors(hasLeader("true")).range(range),
        Code.UNAVAILABLE,
        "etcdserver: no leader");
    assertThat(stub().withInterceptors(hasLeader("false")).range(range).getCount()).isZero();
    var watch = new HeardCall();
    WatchGrpc.newStub(channel()).withInterceptors(hasLeader("true")).watch(watch.of());
    assertThat(watch.failed.join()).hasMessage("UNAVAILABLE: etcdserver: no leader");
  }

  @Test
  void aWatchGoesOnWhenItsClientHasNoMoreToAsk() throws Exception {
    var watch = new HeardCall();
    watch(watch, "true").onCompleted();
    stub().put(PutRequest.newBuilder().setKey(KEY_BYTES).build());

    assertThat(watch.next.get())
        .isInstanceOfSatisfying(
            WatchResponse.class, response -> assertThat(response.getEventsCount()).isEqualTo(1));
  }

  /** What a client hears on a stream. */
  private static final class HeardCall {

    private final CompletableFuture<Object> begun = new CompletableFuture<>();
    private final CompletableFuture<Object> next = new CompletableFuture<>();
    private final CompletableFuture<Throwable> failed = new CompletableFuture<>();

    <A> StreamObserver<A> of() {
      return new StreamObserver<>() {
        @Override
        public void onNext(A response) {
          if (!begun.complete(response)) {
            next.complete(response);
          }
        }

        @Override
        public void onError(Throwable failure) {
          failed.complete(failure);
        }

        @Override
        public void onCompleted() {}
      };
    }
  }

  /** Begins a watch, and returns where more can be asked. */
  private StreamObserver<WatchRequest> watch(HeardCall heard, String hasLeader) throws Exception {
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(channel()).withInterceptors(hasLeader(hasLeader)).watch(heard.of());
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY_BYTES))
            .build());
    assertThat(heard.begun.get())
        .isInstanceOfSatisfying(
            WatchResponse.class, response -> assertThat(response.getCreated()).isTrue());
    return requests;
  }

  private static ClientInterceptor hasLeader(String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), value);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  @Test
  void doesNotTakeAPortThatIsTaken() {
    assertThatThrownBy(() -> EtcdGrpcServer.start(server.address(), threads.next(), service, null))
        .hasRootCauseInstanceOf(BindException.class);
  }

  private KVBlockingStub stub() {
    return KVGrpc.newBlockingStub(channel());
  }

  private ManagedChannel channel() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.address()).usePlaintext().build();
    channels.add(channel);
    return channel;
  }

  private int port() {
    return server.address().getPort();
  }

  private static ByteSequence value(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static void assertStatus(ThrowingCallable call, Code code, String text) {
    StatusRuntimeException refused = catchThrowableOfType(StatusRuntimeException.class, call);
    assertThat(refused.getStatus().getCode()).isEqualTo(code);
    assertThat(refused.getStatus().getDescription()).isEqualTo(text);
  }
}
