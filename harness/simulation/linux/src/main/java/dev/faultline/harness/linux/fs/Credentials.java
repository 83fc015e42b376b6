package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Capability.CAP_DAC_OVERRIDE;
import static dev.faultline.harness.linux.abi.Capability.CAP_DAC_READ_SEARCH;
import static dev.faultline.harness.linux.abi.Capability.LINUX_CAPABILITY_VERSION_3;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT_RAISE;
import static dev.faultline.harness.linux.abi.Capability.PR_SET_NO_NEW_PRIVS;
import static dev.faultline.harness.linux.abi.Capability.PR_SET_SECUREBITS;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_NOROOT;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_NOROOT_LOCKED;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_NO_SETUID_FIXUP;
import static dev.faultline.harness.linux.abi.Sched.CLONE_NEWUSER;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.linux.trace.Structs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sets the real user namespace and capabilities of a node's processes. The ids that programs see
 * are emulated separately, by {@code UserCalls}. See user_namespaces(7) and capabilities(7).
 */
final class Credentials {

  /** What stat(2) reports for an id that the user namespace does not map. */
  private static final int OVERFLOW_ID = 65534;

  private static final int UID = (int) new CLibrary().call(GETEUID, 0, 0, 0);
  private static final int GID = (int) new CLibrary().call(GETEGID, 0, 0, 0);

  private Credentials() {}

  /**
   * Moves a process into a new user namespace. That lets it mount, and keeps it from following the
   * links in {@code /proc/PID} of any process outside its node.
   */
  static void enterUserNamespace(InjectedCalls calls) throws IOException {
    calls.callOrThrow("CLONE_NEWUSER", UNSHARE, CLONE_NEWUSER);
    Path process = Path.of("/proc", Integer.toString(calls.pid()));
    Files.writeString(process.resolve("setgroups"), "deny");
    Files.writeString(process.resolve("uid_map"), idMapContents("uid_map", UID));
    Files.writeString(process.resolve("gid_map"), idMapContents("gid_map", GID));
  }

  /** Root maps every id to itself. An ordinary user may map only their own id. */
  private static String idMapContents(String mapFileName, int hostEffectiveId) throws IOException {
    if (UID != 0) {
      return FileMetadata.UID + " " + Integer.toUnsignedString(hostEffectiveId) + " 1\n";
    }
    return Files.readAllLines(Path.of("/proc/self", mapFileName)).stream()
        .map(line -> line.strip().split(" +", -1))
        .map(range -> range[0] + " " + range[0] + " " + range[2] + "\n")
        .collect(Collectors.joining());
  }

  /** Translates a file's owner from the node's user namespace. Unmapped owners count as root. */
  static int hostUid(int uid) {
    return hostId(uid, UID);
  }

  /** Like {@link #hostUid}, for a file's group. */
  static int hostGid(int gid) {
    return hostId(gid, GID);
  }

  private static int hostId(int namespaceId, int hostEffectiveId) {
    return UID == 0 ? namespaceId : namespaceId == OVERFLOW_ID ? 0 : hostEffectiveId;
  }

  /**
   * Drops a process's capabilities for good. File permissions then stop root's writes as they stop
   * anyone's. Root keeps CAP_DAC_READ_SEARCH, and keeps CAP_DAC_OVERRIDE instead only if it needs
   * that to run a program from another user's private directory. Neither overrides a read-only
   * mount or Landlock.
   *
   * @param inputs the programs, and the directories that they need
   */
  static void dropCapabilities(InjectedCalls calls, List<Path> inputs) throws IOException {
    calls.callOrThrow("PR_SET_NO_NEW_PRIVS", PRCTL, PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    long held = UID == 0 ? effectiveCapabilities(calls.pid()) : 0;
    if (held != 0) { // Otherwise execve(2) would give root its capabilities back.
      int bits = SECBIT_NOROOT | SECBIT_NOROOT_LOCKED;
      calls.callOrThrow("PR_SET_SECUREBITS", PRCTL, PR_SET_SECUREBITS, bits, 0, 0, 0);
    }
    int capability =
        held != 0 && hasPrivateFileOfOthers(inputs) ? CAP_DAC_OVERRIDE : CAP_DAC_READ_SEARCH;
    keepOnly(calls, held, capability);
  }

  /**
   * Drops the capabilities that a process has in its user namespace, except the one with which a
   * container's root ignores file permissions.
   */
  static void keepOnlyDacOverride(InjectedCalls calls) throws IOException {
    calls.callOrThrow("PR_SET_NO_NEW_PRIVS", PRCTL, PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    // Without the last bit, access(2) would use the capability only if root has started Faultline.
    int bits = SECBIT_NOROOT | SECBIT_NOROOT_LOCKED | SECBIT_NO_SETUID_FIXUP;
    calls.callOrThrow("PR_SET_SECUREBITS", PRCTL, PR_SET_SECUREBITS, bits, 0, 0, 0);
    keepOnly(calls, ~0L, CAP_DAC_OVERRIDE);
  }

  private static void keepOnly(InjectedCalls calls, long held, int capability) throws IOException {
    int retained = (int) held & (1 << capability);
    ByteBuffer header = Structs.allocate(2 * Integer.BYTES).putInt(LINUX_CAPABILITY_VERSION_3);
    ByteBuffer sets =
        Structs.allocate(6 * Integer.BYTES).putInt(retained).putInt(retained).putInt(retained);
    calls.callOrThrow(retained, CAPSET, calls.copyStruct(header), calls.copyStruct(sets));
    if (retained != 0) {
      calls.callOrThrow(
          "PR_CAP_AMBIENT", PRCTL, PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0);
    }
  }

  private static boolean hasPrivateFileOfOthers(List<Path> inputs) throws IOException {
    for (Path input : inputs) {
      for (Path each = Files.exists(input) ? input.toRealPath() : null;
          each != null;
          each = each.getParent()) {
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(each);
        if ((int) Files.getAttribute(each, "unix:uid") != UID
            && !(permissions.contains(PosixFilePermission.OTHERS_READ)
                && permissions.contains(PosixFilePermission.OTHERS_EXECUTE)
                    == permissions.contains(PosixFilePermission.OWNER_EXECUTE))) {
          return true;
        }
      }
    }
    return false;
  }

  private static long effectiveCapabilities(int pid) throws IOException {
    String field = "CapEff:";
    return Files.readAllLines(Path.of("/proc", Integer.toString(pid), "status")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseUnsignedLong(line.substring(field.length()).strip(), 16))
        .findFirst()
        .orElseThrow();
  }
}
