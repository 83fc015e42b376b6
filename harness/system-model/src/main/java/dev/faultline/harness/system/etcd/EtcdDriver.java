package dev.faultline.harness.system.etcd;

import dev.faultline.harness.system.Keyspace;
import dev.faultline.harness.system.Membership;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.harness.system.model.ErrorRules;
import dev.faultline.harness.system.model.EventLoopMembership;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.etcd.ErrorTable;
import dev.faultline.workloads.grpc.ClientLoop;
import dev.faultline.workloads.jetcd.EtcdScope;
import dev.faultline.workloads.jetcd.JetcdClientFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A driver for any system that serves the etcd v3 API. */
public class EtcdDriver implements SystemDriver, EventLoopMembership, ErrorRules {

  private final @Nullable SSLContext tls;

  /** Creates a driver that uses plain TCP. */
  public EtcdDriver() {
    this(null);
  }

  /** Creates a driver that uses {@code tls}, or plain TCP if that is null. */
  public EtcdDriver(@Nullable SSLContext tls) {
    this.tls = tls;
  }

  /** Returns the TLS context; null for plain TCP. */
  protected final @Nullable SSLContext tls() {
    return tls;
  }

  @Override
  public Optional<? extends SystemDriver> withTls(SSLContext context) {
    return Optional.of(new EtcdDriver(context));
  }

  @Override
  public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new JetcdClientFactory(endpoints, timeout, tls);
  }

  @Override
  public ClientFactory clients(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout) {
    return new EventLoopEtcdClients(loop, endpoints, timeout);
  }

  @Override
  public String applicationProtocol() {
    return "h2";
  }

  @Override
  public boolean prefersEventLoop() {
    return true;
  }

  @Override
  public List<ErrorRules.Rule> errorRules() {
    return ErrorTable.etcd().rules().stream()
        .map(rule ->
            new ErrorRules.Rule(
                rule.status(),
                rule.text(),
                rule.unsentOnly(),
                rule.code(),
                rule.definite(),
                rule.reason()))
        .toList();
  }

  @Override
  public Optional<Keyspace> withKeyPrefix(String prefix) {
    return Optional.of(new EtcdKeyspace(new EtcdScope(prefix), tls));
  }

  @Override
  public boolean reportsStatus() {
    return true;
  }

  @Override
  public SystemUnderTest.StatusProbe statusProbe(Map<String, InetSocketAddress> endpoints) {
    return statusProbe(new EtcdChannels(endpoints, tls));
  }

  @Override
  public SystemUnderTest.StatusProbe statusProbe(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints) {
    return statusProbe(new EventLoopAdminTransport(loop, endpoints));
  }

  /**
   * Returns a status probe that uses {@code transport}, and closes that transport when it is
   * closed.
   */
  public SystemUnderTest.StatusProbe statusProbe(EtcdAdminTransport transport) {
    return new EtcdStatusProbe(transport, version -> version);
  }

  @Override
  public boolean changesMembers() {
    return true;
  }

  @Override
  public Membership membership(
      Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    return EtcdMembership.create(endpoints, nodes, tls);
  }

  @Override
  public Membership membership(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Map<String, NodeAddresses> nodes) {
    return EtcdMembership.create(
        new EventLoopAdminTransport(loop, endpoints), nodes, loop.scheme() + "://");
  }
}
