package dev.faultline.harness.linux.task;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The four user ids of a thread, or its four group ids. See credentials(7).
 *
 * <p>Each method that is named after a system call returns the new ids, or null for EPERM, and also
 * implements the call's counterpart for groups. A privileged caller has CAP_SETUID or CAP_SETGID.
 */
public record IdSet(int real, int effective, int saved, int fileSystem) {
  /** The argument that leaves an id as it is. */
  public static final int UNCHANGED = -1;

  static IdSet of(int id) {
    return new IdSet(id, id, id, id);
  }

  /** Returns whether {@code id} is the real, the effective or the saved id. */
  boolean contains(int id) {
    return id == real || id == effective || id == saved;
  }

  public @Nullable IdSet setuid(int id, boolean isPrivileged) {
    if (isPrivileged) {
      return of(id);
    }
    return id == real || id == saved ? new IdSet(real, id, saved, id) : null;
  }

  public @Nullable IdSet setreuid(int newReal, int newEffective, boolean isPrivileged) {
    if (!isPrivileged && newReal != UNCHANGED && newReal != real && newReal != effective) {
      return null;
    }
    boolean saves = newReal != UNCHANGED || (newEffective != UNCHANGED && newEffective != real);
    return setresuid(
        newReal, newEffective, saves ? orElse(newEffective, effective) : saved, isPrivileged);
  }

  public @Nullable IdSet setresuid(
      int newReal, int newEffective, int newSaved, boolean isPrivileged) {
    int id = orElse(newEffective, effective);
    IdSet next = new IdSet(orElse(newReal, real), id, orElse(newSaved, saved), id);
    return isPrivileged || (contains(next.real) && contains(id) && contains(next.saved))
        ? next
        : null;
  }

  public @Nullable IdSet setfsuid(int id, boolean isPrivileged) {
    return id != UNCHANGED && (isPrivileged || contains(id))
        ? new IdSet(real, effective, saved, id)
        : null;
  }

  /** Returns {@code id}, or {@code current} if that is {@link #UNCHANGED}. */
  public static int orElse(int id, int current) {
    return id == UNCHANGED ? current : id;
  }

  IdSet afterExec(int newEffective) {
    return new IdSet(real, newEffective, newEffective, newEffective);
  }

  /** Formats the ids as {@code /proc/PID/status} does. */
  public String format() {
    return Stream.of(real, effective, saved, fileSystem)
        .map(Integer::toUnsignedString)
        .collect(Collectors.joining("\t"));
  }
}
