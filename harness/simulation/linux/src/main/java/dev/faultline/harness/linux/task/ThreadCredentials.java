package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Capability.CAP_CHOWN;
import static dev.faultline.harness.linux.abi.Capability.CAP_DAC_OVERRIDE;
import static dev.faultline.harness.linux.abi.Capability.CAP_KILL;
import static dev.faultline.harness.linux.abi.Stat.S_ISGID;
import static dev.faultline.harness.linux.abi.Stat.S_ISUID;

import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.linux.fs.FileMetadata;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The virtual user, groups and capabilities of a thread. The kernel's own never change. As on
 * Linux, each thread has its own, and the C library repeats a change in all threads. See
 * credentials(7).
 */
public final class ThreadCredentials {
  private final ThreadCapabilities capabilities;
  private IdSet user;
  private IdSet group;
  private List<Integer> supplementaryGroups;

  ThreadCredentials(
      IdSet user, IdSet group, List<Integer> supplementaryGroups, ThreadCapabilities capabilities) {
    this.user = user;
    this.group = group;
    this.supplementaryGroups = supplementaryGroups;
    this.capabilities = capabilities;
  }

  /**
   * Returns the credentials of every program outside a container, whichever user started Faultline.
   */
  static ThreadCredentials unprivileged() {
    IdSet ids = IdSet.of(FileMetadata.UID);
    return new ThreadCredentials(
        ids,
        ids,
        List.of(FileMetadata.UID),
        new ThreadCapabilities(0, /* noNewPrivileges= */ true));
  }

  ThreadCredentials copy() {
    return new ThreadCredentials(user, group, supplementaryGroups, capabilities.copy());
  }

  public IdSet user() {
    return user;
  }

  public IdSet group() {
    return group;
  }

  public List<Integer> supplementaryGroups() {
    return supplementaryGroups;
  }

  public ThreadCapabilities capabilities() {
    return capabilities;
  }

  /** Sets the user ids, and adjusts the capabilities to them. */
  public void setUser(IdSet ids) {
    capabilities.onUserChange(user, ids);
    user = ids;
  }

  public void setGroup(IdSet ids) {
    group = ids;
  }

  public void setSupplementaryGroups(List<Integer> groups) {
    supplementaryGroups = groups.stream().sorted(Integer::compareUnsigned).toList();
  }

  /** Applies an execve(2) of a program with this owner and mode. */
  void onExec(ImageOwners.Entry program) {
    int mode = capabilities.noNewPrivileges() ? 0 : program.mode();
    user = user.afterExec((mode & S_ISUID) == 0 ? user.effective() : program.uid());
    group = group.afterExec((mode & S_ISGID) == 0 ? group.effective() : program.gid());
    capabilities.onExec(user, user.effective() != user.real() || group.effective() != group.real());
  }

  /** Returns whether kill(2) may send a signal to {@code target}. */
  public boolean maySignal(ThreadCredentials target) {
    List<Integer> allowed = List.of(target.user.real(), target.user.saved());
    return capabilities.has(CAP_KILL)
        || allowed.contains(user.real())
        || allowed.contains(user.effective());
  }

  /** Returns whether chown(2) may give a file this owner and group, either of which may be -1. */
  boolean mayChown(ImageOwners.Entry file, int uid, int gid) {
    boolean isOwner = file.uid() == user.fileSystem();
    boolean isMember =
        gid == file.gid() || gid == group.fileSystem() || supplementaryGroups.contains(gid);
    return capabilities.has(CAP_CHOWN)
        || ((uid == IdSet.UNCHANGED || (isOwner && uid == file.uid()))
            && (gid == IdSet.UNCHANGED || (isOwner && isMember)));
  }

  /** Returns whether a file grants {@code access}, a mode of access(2). */
  boolean mayAccess(ImageOwners.Entry file, int access, boolean usesEffectiveIds) {
    int uid = usesEffectiveIds ? user.fileSystem() : user.real();
    int gid = usesEffectiveIds ? group.fileSystem() : group.real();
    boolean overrides =
        usesEffectiveIds
            ? capabilities.has(CAP_DAC_OVERRIDE)
            : uid == 0 && capabilities.isPermitted(CAP_DAC_OVERRIDE);
    boolean isMember = gid == file.gid() || supplementaryGroups.contains(file.gid());
    int granted = file.mode() >> (uid == file.uid() ? 6 : isMember ? 3 : 0);
    return overrides || (access & ~granted) == 0;
  }

  /** Returns the lines of {@code /proc/PID/status} about groups and capabilities. */
  public String formatPrivileges() {
    return supplementaryGroups.stream()
            .map(Integer::toUnsignedString)
            .collect(Collectors.joining(" ", "Groups:\t", " \n"))
        + capabilities.format();
  }
}
