package dev.faultline.harness.linux.fs;

import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.simulation.programs.ContainerMount;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The virtual owners of a container's files. On the host, they all belong to the user who runs
 * Faultline. All paths are real paths in the container.
 *
 * <p>An owner is recorded for a name and not for an inode, whose number changes with each copy. It
 * is kept until the name is used again, because a power loss can undo a removal or a rename.
 */
public final class FileOwners {
  /** The mode in an entry whose file has the right mode on the host. */
  public static final int MODE_ON_DISK = -1;

  private static final ImageOwners.Entry ROOT_OWNER = new ImageOwners.Entry(0, 0, MODE_ON_DISK);

  /** The owners of a whole cluster, because volumes can be shared and outlast their containers. */
  public static final class Table {
    private final NavigableMap<String, ImageOwners.Entry> byHostPath = new TreeMap<>();
  }

  private final NavigableMap<String, ImageOwners.Entry> byHostPath;
  private final SortedMap<String, ImageOwners.Entry> image;
  private final ContainerMounts mounts;
  private final Path layer;

  /** Gives new volumes the image's owners. {@code layer} stores the files outside of mounts. */
  FileOwners(Table table, ImageOwners image, ContainerMounts mounts, Path layer) {
    this.byHostPath = table.byHostPath;
    this.image = image.byPath();
    this.mounts = mounts;
    this.layer = layer;
    mounts.requests().forEach(this::initialize);
  }

  private void initialize(Path target, ContainerMount mount) {
    if (mount instanceof ContainerMount.Content file) {
      set(target, new ImageOwners.Entry(file.uid(), file.gid(), MODE_ON_DISK));
    } else if (mount instanceof ContainerMount.Data
        || (mount instanceof ContainerMount.Volume volume && volume.copiesImage())
        || (mount instanceof ContainerMount.SharedVolume shared && shared.copiesImage())) {
      String directory = key(target);
      subtree(image, target.toString())
          .forEach((suffix, owner) -> byHostPath.putIfAbsent(directory + suffix, owner));
    }
  }

  /** Returns the entries at and below {@code path}, by what follows it in their keys. */
  private static Map<String, ImageOwners.Entry> subtree(
      SortedMap<String, ImageOwners.Entry> entries, String path) {
    Map<String, ImageOwners.Entry> found = new LinkedHashMap<>();
    entries
        .subMap(path, path + (char) ('/' + 1))
        .forEach((key, owner) -> {
          if (key.equals(path) || key.charAt(path.length()) == '/') {
            found.put(key.substring(path.length()), owner);
          }
        });
    return found;
  }

  private String key(Path path) {
    Path mounted = mounts.onHost(path);
    return mounted == null ? layer.toString() + path : mounted.toString();
  }

  /**
   * Returns a file's owner, or null if the host has supplied the file and no program has changed
   * its owner.
   */
  public ImageOwners.@Nullable Entry get(Path path) {
    ImageOwners.Entry recorded = byHostPath.get(key(path));
    if (recorded != null) {
      return recorded;
    }
    if (mounts.onHost(path) == null) {
      return image.getOrDefault(path.toString(), ROOT_OWNER);
    }
    return mounts.hasHostFiles(path) ? null : ROOT_OWNER;
  }

  public void set(Path path, ImageOwners.Entry owner) {
    byHostPath.put(key(path), owner);
  }

  /**
   * Returns the owners that are recorded at and below a path, within its mount, for {@link
   * #setTree}.
   */
  public Map<String, ImageOwners.Entry> getTree(Path path) {
    return subtree(byHostPath, key(path));
  }

  /**
   * Gives the files at and below {@code path} the owners that they had before they were renamed.
   */
  public void setTree(Path path, Map<String, ImageOwners.Entry> owners) {
    String directory = key(path);
    owners.forEach((suffix, owner) -> byHostPath.put(directory + suffix, owner));
  }

  /**
   * Returns the recorded owners of the layer and of all requested mounts, by their paths in the
   * container.
   */
  Map<String, ImageOwners.Entry> save() {
    Map<String, ImageOwners.Entry> owners = subtree(byHostPath, layer.toString());
    for (Path target : mounts.requests().keySet()) {
      getTree(target).forEach((suffix, owner) -> owners.put(target + suffix, owner));
    }
    return owners;
  }

  /** Takes over what {@link #save} has returned for an equal container. */
  void restore(Map<String, ImageOwners.Entry> owners) {
    owners.forEach((path, owner) -> set(Path.of(path), owner));
  }
}
