package dev.faultline.harness.linux.fs;

import dev.faultline.harness.simulation.kernel.NameServer;
import dev.faultline.harness.simulation.kernel.NameTable;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files through which a container's programs find their host name and their name server. */
final class NameFiles {
  private static final String HOSTNAME = "/etc/hostname";
  private static final String HOSTS = "/etc/hosts";
  static final List<String> PATHS = List.of(HOSTNAME, HOSTS, "/etc/resolv.conf");

  private NameFiles() {}

  /**
   * Returns the content of one of the {@link #PATHS}. As in Docker, only DNS knows other
   * containers.
   */
  static String content(String path, String hostName, InetAddress address, NameTable names) {
    return switch (path) {
      case HOSTNAME -> hostName + "\n";
      case HOSTS ->
          MachineFiles.content(HOSTS)
              + Stream.concat(
                      names.extraHosts().entries().stream(),
                      Stream.of(Map.entry(hostName, address)))
                  .map(each -> each.getValue().getHostAddress() + "\t" + each.getKey() + "\n")
                  .collect(Collectors.joining());
      default -> "nameserver " + NameServer.ADDRESS.getHostString() + "\noptions ndots:0\n";
    };
  }
}
