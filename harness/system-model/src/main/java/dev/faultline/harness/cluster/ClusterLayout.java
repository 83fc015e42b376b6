package dev.faultline.harness.cluster;

import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.ProgramOutput;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.TlsFiles;
import dev.faultline.harness.system.machine.RunCertificates;
import dev.faultline.harness.system.model.RoleDescription;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a cluster that is to be created.
 *
 * @param system the system under test
 * @param options the system's options
 * @param nodes the node names, in order
 * @param links the mechanism that injects network faults
 * @param linkSeed the seed for the link proxies' jitter, stalls and resets, and for the disks'
 *     behavior in a power failure
 * @param dataDirectory the parent of the nodes' data directories, if this kind of cluster stores
 *     data on this machine
 * @param logDirectory the parent of the nodes' log directories
 * @param certificates issues the nodes' TLS certificates, if they use TLS
 * @param disksCanFail whether to set up the nodes' disks for fault injection
 * @param clocksCanBeSet whether to set up the nodes' wall clocks for fault injection
 * @param upgrade the version that nodes may be restarted on
 */
public record ClusterLayout(
    SystemDescription system,
    SystemOptions options,
    List<String> nodes,
    LinkBackend links,
    long linkSeed,
    Path dataDirectory,
    Path logDirectory,
    Optional<NodeCertificates> certificates,
    boolean disksCanFail,
    boolean clocksCanBeSet,
    Optional<Upgrade> upgrade) {

  public ClusterLayout {
    nodes = List.copyOf(nodes);
  }

  /** Returns the roles of the nodes in a cluster of the given kind. */
  public Roles roles(ClusterKind kind) {
    return rolesOf(system, nodes, kind, links);
  }

  /**
   * Returns the roles of a cluster, with the links that its faults can affect. Between processes,
   * proxies exist only for the client addresses that a role is given, and between peers whose
   * routing allows them.
   */
  public static Roles rolesOf(
      SystemDescription system, List<String> nodes, ClusterKind kind, LinkBackend links) {
    Roles roles = new RoleClocks(system, kind).withOptionalClockFaults(system.layoutOf(nodes));
    if (links != LinkBackend.PROXIES || kind != ClusterKind.PROCESS || roles.named().isEmpty()) {
      return roles;
    }
    List<Role> proxied =
        roles.all().stream()
            .map(role ->
                canProxyPeers(system.roleOf(role.nodes().getFirst()), kind)
                    ? role
                    : role.withoutPeers())
            .toList();
    return new Roles(roles.nodes(), proxied, roles.clientNodes(), false);
  }

  /** Returns whether proxies can be placed between the nodes of {@code role}. */
  public static boolean canProxyPeers(RoleDescription role, ClusterKind kind) {
    return switch (role.network().peerRouting()) {
      case ADDRESSES, SOCKS -> true;
      case JAVA, NAMES -> kind == ClusterKind.PROCESS;
      case DIRECT -> false;
    };
  }

  /** Returns the layout of this cluster after its upgrade; empty if it has none. */
  public Optional<ClusterLayout> upgraded() {
    return upgrade.map(next ->
        new ClusterLayout(
            next.system(),
            next.options(),
            nodes,
            links,
            linkSeed,
            dataDirectory,
            logDirectory,
            certificates,
            disksCanFail,
            clocksCanBeSet,
            Optional.empty()));
  }

  /** Returns the files through which {@code node} reports assertions. */
  public ProgramOutput output(String node) {
    return ProgramOutput.of(logDirectory, node);
  }

  /**
   * The TLS certificates for the nodes of one cluster.
   *
   * @param certificates issues the certificates
   * @param directory the parent of the nodes' certificate directories
   */
  public record NodeCertificates(RunCertificates certificates, Path directory) {

    /** Returns the directory with the TLS files of {@code node}. */
    public Path directoryOf(String node) {
      return directory.resolve(node);
    }

    /**
     * Writes the TLS files of {@code node}, and returns its addresses with their paths added.
     *
     * @param directoryOnNode the directory of the files as the node sees it
     */
    public NodeAddresses issueTo(NodeAddresses node, String directoryOnNode) throws IOException {
      certificates.writeNode(directoryOf(node.node()), node);
      return node.withTls(TlsFiles.in(directoryOnNode));
    }
  }
}
