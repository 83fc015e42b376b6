package dev.faultline.harness.simulation.programs;

import java.util.List;
import java.util.Locale;

/**
 * The privileges that the processes of a simulated container appear to have. They decide the
 * results of calls such as setuid(2) and chown(2), and grant nothing on the host.
 *
 * @param extraGroups the names or numbers of additional groups
 * @param capabilities the bounding set, with one bit for each capability
 * @param noNewPrivileges whether the set-user-ID and set-group-ID bits of programs are ignored
 */
public record ContainerPrivileges(
    List<String> extraGroups, long capabilities, boolean noNewPrivileges) {
  /** The names of capabilities(7), in the order of their numbers. */
  private static final List<String> NAMES =
      List.of(
          """
          CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE
          NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO
          SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME
          SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG
          WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE
          """
              .split("\\s+"));

  private static final long ALL = (1L << NAMES.size()) - 1;

  /** Docker's default privileges. */
  public static final ContainerPrivileges DEFAULT =
      new ContainerPrivileges(List.of(), 0xa80425fbL, false);

  public ContainerPrivileges {
    extraGroups = List.copyOf(extraGroups);
  }

  /**
   * Changes the default as Docker's {@code --cap-add} and {@code --cap-drop} do.
   *
   * @throws IllegalArgumentException if a name is neither a capability nor {@code ALL}
   */
  public static ContainerPrivileges of(
      List<String> extraGroups, List<String> added, List<String> dropped, boolean noNewPrivileges) {
    long capabilities =
        mask(added) == ALL
            ? ALL & ~mask(dropped)
            : (DEFAULT.capabilities & ~mask(dropped)) | mask(added);
    return new ContainerPrivileges(extraGroups, capabilities, noNewPrivileges);
  }

  private static long mask(List<String> capabilities) {
    long mask = 0;
    for (String each : capabilities) {
      String name = each.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "");
      if (!name.equals("ALL") && !NAMES.contains(name)) {
        throw new IllegalArgumentException("unknown capability '" + each + "'");
      }
      mask |= name.equals("ALL") ? ALL : 1L << NAMES.indexOf(name);
    }
    return mask;
  }
}
