package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Capability.CAP_FS_MASK;
import static dev.faultline.harness.linux.abi.Capability.CAP_LAST_CAP;
import static dev.faultline.harness.linux.abi.Capability.CAP_SETPCAP;
import static dev.faultline.harness.linux.abi.Capability.PR_CAPBSET_DROP;
import static dev.faultline.harness.linux.abi.Capability.PR_CAPBSET_READ;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT_CLEAR_ALL;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT_IS_SET;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT_LOWER;
import static dev.faultline.harness.linux.abi.Capability.PR_CAP_AMBIENT_RAISE;
import static dev.faultline.harness.linux.abi.Capability.PR_GET_KEEPCAPS;
import static dev.faultline.harness.linux.abi.Capability.PR_GET_NO_NEW_PRIVS;
import static dev.faultline.harness.linux.abi.Capability.PR_GET_SECUREBITS;
import static dev.faultline.harness.linux.abi.Capability.PR_SET_KEEPCAPS;
import static dev.faultline.harness.linux.abi.Capability.PR_SET_NO_NEW_PRIVS;
import static dev.faultline.harness.linux.abi.Capability.PR_SET_SECUREBITS;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_KEEP_CAPS;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_KEEP_CAPS_LOCKED;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_NOROOT;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_NO_CAP_AMBIENT_RAISE;
import static dev.faultline.harness.linux.abi.Capability.SECBIT_NO_SETUID_FIXUP;
import static dev.faultline.harness.linux.abi.Capability.SECURE_ALL_LOCKS;

import dev.faultline.harness.simulation.kernel.Errno;

/** The virtual capability sets of a thread, with one bit per capability. See capabilities(7). */
public final class ThreadCapabilities {
  private long effective;
  private long permitted;
  private long inheritable;
  private long ambient;
  private long bounding;
  private long secureBits;
  private boolean noNewPrivileges;

  /** Creates the sets of a thread that is about to execute its first program. */
  ThreadCapabilities(long bounding, boolean noNewPrivileges) {
    this.bounding = bounding;
    this.permitted = bounding;
    this.noNewPrivileges = noNewPrivileges;
  }

  ThreadCapabilities copy() {
    ThreadCapabilities copy = new ThreadCapabilities(bounding, noNewPrivileges);
    copy.effective = effective;
    copy.permitted = permitted;
    copy.inheritable = inheritable;
    copy.ambient = ambient;
    copy.secureBits = secureBits;
    return copy;
  }

  /** Returns whether a capability is effective. */
  public boolean has(int capability) {
    return (effective >>> capability & 1) != 0;
  }

  boolean isPermitted(int capability) {
    return (permitted >>> capability & 1) != 0;
  }

  boolean noNewPrivileges() {
    return noNewPrivileges;
  }

  private boolean hasSecureBit(int bit) {
    return (secureBits & bit) != 0;
  }

  /** Returns the effective, the permitted and the inheritable set. */
  public long[] capget() {
    return new long[] {effective, permitted, inheritable};
  }

  /** Implements capset(2). Returns 0 or a negated errno. */
  public int capset(long newEffective, long newPermitted, long newInheritable) {
    long mayInherit = inheritable | (has(CAP_SETPCAP) ? bounding : bounding & permitted);
    if ((newEffective & ~newPermitted) != 0
        || (newPermitted & ~permitted) != 0
        || (newInheritable & ~mayInherit) != 0) {
      return -Errno.EPERM;
    }
    effective = newEffective;
    permitted = newPermitted;
    inheritable = newInheritable;
    ambient &= permitted & inheritable;
    return 0;
  }

  /**
   * Implements the operations of prctl(2) that concern capabilities, and passes the others through.
   */
  public long prctl(int operation, long first, long second) {
    return switch (operation) {
      case PR_GET_KEEPCAPS -> hasSecureBit(SECBIT_KEEP_CAPS) ? 1 : 0;
      case PR_SET_KEEPCAPS -> setKeepCapabilities(first);
      case PR_CAPBSET_READ -> isCapability(first) ? bounding >>> first & 1 : -Errno.EINVAL;
      case PR_CAPBSET_DROP -> dropFromBoundingSet(first);
      case PR_GET_SECUREBITS -> secureBits;
      case PR_SET_SECUREBITS -> setSecureBits(first);
      case PR_GET_NO_NEW_PRIVS -> noNewPrivileges ? 1 : 0;
      case PR_SET_NO_NEW_PRIVS -> {
        noNewPrivileges |= first == 1;
        yield first == 1 ? 0 : -Errno.EINVAL;
      }
      case PR_CAP_AMBIENT ->
          isCapability(second) ? ambient((int) first, 1L << second) : -Errno.EINVAL;
      default -> SyscallHandler.PASS_THROUGH;
    };
  }

  private static boolean isCapability(long number) {
    return number >= 0 && number <= CAP_LAST_CAP;
  }

  private int setKeepCapabilities(long value) {
    if (value != 0 && value != 1) {
      return -Errno.EINVAL;
    }
    if (hasSecureBit(SECBIT_KEEP_CAPS_LOCKED)) {
      return -Errno.EPERM;
    }
    secureBits = value == 1 ? secureBits | SECBIT_KEEP_CAPS : secureBits & ~SECBIT_KEEP_CAPS;
    return 0;
  }

  private int dropFromBoundingSet(long capability) {
    if (!has(CAP_SETPCAP)) {
      return -Errno.EPERM;
    }
    if (!isCapability(capability)) {
      return -Errno.EINVAL;
    }
    bounding &= ~(1L << capability);
    return 0;
  }

  private int setSecureBits(long bits) {
    long openLocks = SECURE_ALL_LOCKS & ~secureBits;
    long changeable = openLocks | (openLocks >> 1); // Each lock follows the bit that it protects.
    if (!has(CAP_SETPCAP) || ((bits ^ secureBits) & ~changeable) != 0) {
      return -Errno.EPERM;
    }
    secureBits = bits;
    return 0;
  }

  private int ambient(int operation, long bit) {
    switch (operation) {
      case PR_CAP_AMBIENT_IS_SET -> {
        return (ambient & bit) == 0 ? 0 : 1;
      }
      case PR_CAP_AMBIENT_RAISE -> {
        if ((permitted & inheritable & bit) == 0 || hasSecureBit(SECBIT_NO_CAP_AMBIENT_RAISE)) {
          return -Errno.EPERM;
        }
        ambient |= bit;
      }
      case PR_CAP_AMBIENT_LOWER -> ambient &= ~bit;
      case PR_CAP_AMBIENT_CLEAR_ALL -> ambient = 0;
      default -> {
        return -Errno.EINVAL;
      }
    }
    return 0;
  }

  /** See "Effect of user ID changes on capabilities" in capabilities(7). */
  void onUserChange(IdSet before, IdSet after) {
    if (hasSecureBit(SECBIT_NO_SETUID_FIXUP)) {
      return;
    }
    if (before.contains(0) && !after.contains(0)) {
      ambient = 0;
      if (!hasSecureBit(SECBIT_KEEP_CAPS)) {
        permitted = 0;
        effective = 0;
      }
    }
    if ((before.effective() == 0) != (after.effective() == 0)) {
      effective = after.effective() == 0 ? permitted : 0;
    } else if ((before.fileSystem() == 0) != (after.fileSystem() == 0)) {
      effective =
          after.fileSystem() == 0
              ? effective | (permitted & CAP_FS_MASK)
              : effective & ~CAP_FS_MASK;
    }
  }

  /** See "Transformation of capabilities during execve()". Files have no capabilities here. */
  void onExec(IdSet user, boolean changesIds) {
    boolean isRoot = !hasSecureBit(SECBIT_NOROOT) && user.contains(0);
    long granted = isRoot ? bounding | inheritable : 0;
    ambient = changesIds ? 0 : ambient;
    permitted = (noNewPrivileges ? granted & permitted : granted) | ambient;
    effective = user.effective() == 0 ? permitted : ambient;
    secureBits &= ~SECBIT_KEEP_CAPS;
  }

  /** Returns the lines of {@code /proc/PID/status}. */
  String format() {
    return """
    CapInh:\t%016x
    CapPrm:\t%016x
    CapEff:\t%016x
    CapBnd:\t%016x
    CapAmb:\t%016x
    NoNewPrivs:\t%d
    """
        .formatted(inheritable, permitted, effective, bounding, ambient, noNewPrivileges ? 1 : 0);
  }
}
