package dev.faultline.harness.compose;

import java.nio.file.Path;

/**
 * One entry of a service's {@code volumes}, as the Compose file describes it. The cluster decides
 * what is really mounted, because a run must not write to anything that existed before it.
 *
 * @param source a volume name, or an absolute host path without symbolic links; empty for {@link
 *     Kind#TMPFS} and {@link Kind#ANONYMOUS_VOLUME}
 * @param target the path inside the container
 * @param maxCopyBytes the largest source that may be copied for a run
 */
public record ServiceMount(
    Kind kind, String source, String target, boolean readOnly, long maxCopyBytes, Options options) {

  /**
   * The settings that only one kind of mount has.
   *
   * @param subpath the directory within a named volume to mount; empty for all of it
   * @param noCopy whether a new volume stays empty, instead of being filled from the image
   * @param tmpfsBytes the size of a tmpfs; 0 for the default
   * @param tmpfsMode the permission bits of a tmpfs; 0 for the default
   */
  public record Options(String subpath, boolean noCopy, long tmpfsBytes, int tmpfsMode) {
    public static final Options NONE = new Options("", false, 0, 0);
  }

  /** What the source of a mount is. */
  public enum Kind {
    TMPFS,
    ANONYMOUS_VOLUME,
    /** A named volume. Each run creates its own. */
    VOLUME,
    /** A volume that the user created, declared with {@code external: true}. */
    EXTERNAL_VOLUME,
    /** A file or directory of the host. It need not exist. */
    HOST_PATH,
    /**
     * A host directory that is declared as a named volume. Unlike a {@link #HOST_PATH}, Docker
     * fills it from the image if it is empty.
     */
    BOUND_VOLUME,
    /** A socket, device or kernel file system: read-only, or allowed with {@code host-access}. */
    HOST_RESOURCE
  }

  /** Returns whether this mount and {@code other}, of another container, have files in common. */
  public boolean overlaps(ServiceMount other) {
    if (isHostData() && other.isHostData()) {
      return Path.of(source).startsWith(other.source) || Path.of(other.source).startsWith(source);
    }
    return (kind == Kind.VOLUME || kind == Kind.EXTERNAL_VOLUME)
        && kind == other.kind
        && source.equals(other.source);
  }

  /** Returns whether {@link #source} is a path of the user's data on the host. */
  public boolean isHostData() {
    return kind == Kind.HOST_PATH || kind == Kind.BOUND_VOLUME;
  }
}
