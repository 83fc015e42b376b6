package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Stat.MAXSYMLINKS;

import com.google.common.collect.Iterables;
import dev.faultline.harness.image.RootedPaths;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * The file system as one node sees it: the host's tree, read-only, with {@link PrivateDirectories}
 * and a few writable directories on top. {@link Confinement} has the kernel enforce it. A node that
 * runs in a container sees its {@link ContainerFileSystem} instead.
 */
public final class FileSystemView {

  /** The devices that a node may open. Writing to them changes nothing on the host. */
  static final List<Path> DEVICES =
      List.of("null", "zero", "full", "random", "urandom", "tty").stream()
          .map(name -> Path.of("/dev", name))
          .filter(Files::exists)
          .toList();

  private static final Path ROOT = Path.of("/");
  static final List<Path> PROC_SELF = List.of(Path.of("/proc/self"), Path.of("/proc/thread-self"));

  /**
   * A resolved path.
   *
   * @param path the absolute path in the node's view, without symbolic links
   * @param crossesPrivate whether the lookup passed through a private directory, so that the same
   *     lookup on the host would find something else
   */
  public record Lookup(Path path, boolean crossesPrivate) {}

  private final Confinement confinement;
  private final PrivateDirectories directories;
  private final DirectoryAliases aliases;
  private final ScratchPaths scratch;
  private final List<Path> inputs;
  private final @Nullable ContainerFileSystem container;
  private final List<Path> writable = new ArrayList<>();
  private final Set<Path> passedThrough = new LinkedHashSet<>();
  private final Set<Path> fixedNonLinks = new HashSet<>();

  /**
   * Creates a view.
   *
   * @param outputs existing directories that the node may change, its data directory first
   * @param inputs host paths that must stay readable even if a private directory would hide them
   */
  public FileSystemView(
      Confinement confinement,
      PrivateDirectories directories,
      List<Path> outputs,
      List<Path> inputs)
      throws IOException {
    this(confinement, directories, outputs, inputs, withoutAliases(directories));
  }

  /** Creates a view with {@code aliases}, which the nodes of a cluster share. */
  public FileSystemView(
      Confinement confinement,
      PrivateDirectories directories,
      List<Path> outputs,
      List<Path> inputs,
      DirectoryAliases aliases)
      throws IOException {
    this.aliases = aliases;
    this.scratch = aliases.scratch();
    this.container = null;
    this.inputs = List.copyOf(inputs);
    this.confinement = confinement;
    this.directories = directories;
    for (Path output : outputs) {
      writable.add(output.toRealPath());
    }
    writable.add(directories.home());
    writable.forEach(this::passThrough);
    passThrough(aliases.root());
    for (Path input : inputs) {
      if (Files.exists(input)) {
        passThrough(input.toAbsolutePath().normalize());
        passThrough(input.toRealPath());
      }
    }
  }

  /** Creates the view of a container, which has no aliases and does not see {@code directories}. */
  public FileSystemView(
      ContainerFileSystem container, PrivateDirectories directories, Path dataDirectory) {
    this.container = container;
    this.aliases = withoutAliases(directories);
    this.scratch = aliases.scratch();
    this.inputs = List.of();
    this.confinement = Confinement.NAMESPACES;
    this.directories = directories;
    writable.add(dataDirectory);
  }

  private static DirectoryAliases withoutAliases(PrivateDirectories directories) {
    return new DirectoryAliases(
        directories.root().resolve("aliases"), ScratchPaths.unchanged(directories.root()));
  }

  /** Returns the node's container, or null if it runs a program of the host. */
  public @Nullable ContainerFileSystem container() {
    return container;
  }

  private void passThrough(Path hostPath) {
    Path path = scratch.toVisible(hostPath);
    for (Path mountPoint : directories.mounts().keySet()) {
      if (path.startsWith(mountPoint) && !path.equals(mountPoint)) {
        passedThrough.add(mountPoint.resolve(path.getName(mountPoint.getNameCount())));
      }
    }
  }

  public Confinement confinement() {
    return confinement;
  }

  public PrivateDirectories directories() {
    return directories;
  }

  public DirectoryAliases aliases() {
    return aliases;
  }

  List<Path> inputs() {
    return inputs;
  }

  /** Returns whether the node sees the host's file at {@code path}, and cannot change it. */
  public boolean isHostFile(Path path) {
    return container == null && writableRoot(path) == null && !aliases.isScratch(path);
  }

  public ScratchPaths scratch() {
    return scratch;
  }

  /** Returns the data directory as the node sees it. */
  public Path dataDirectory() {
    return scratch.toVisible(writable.getFirst());
  }

  /**
   * Returns the path by which the kernel finds a file of the host for a confined process of this
   * node. Without mounts, that is not the path that the node sees.
   */
  public Path forKernel(Path hostPath) {
    return confinement == Confinement.NAMESPACES ? scratch.toVisible(hostPath) : hostPath;
  }

  /**
   * Returns the path that the node must see for the target of one of its links in {@code /proc}.
   */
  public Path visibleTarget(Path target) {
    if (confinement == Confinement.LANDLOCK) {
      for (Map.Entry<Path, Path> mount : directories.mounts().entrySet()) {
        if (target.startsWith(mount.getValue())) {
          return mount.getKey().resolve(mount.getValue().relativize(target));
        }
      }
    }
    return aliases.visibleTarget(target);
  }

  /** Returns the host paths of the writable directories, other than the private mounts. */
  List<Path> writable() {
    return writable;
  }

  /**
   * Returns the host entries directly below a private directory, such as {@code /tmp/build}, that
   * the node can still read. Directory listings omit them, so that a run does not depend on where
   * its files are.
   */
  public Set<Path> passedThrough() {
    return passedThrough;
  }

  /**
   * Like {@link #onHost}, for an executable or library. All runs of an image get the same file, so
   * that it is analyzed once.
   */
  public Path codeFile(Path path) {
    Path original = container == null ? null : container.imageFile(path);
    return original == null ? onHost(path) : original;
  }

  /** Like {@link #codeFile}, for a link in {@code /proc}, whose file may have no name. */
  public Path linkedCodeFile(Path link) throws IOException {
    Path original = container == null ? null : container.imageFile(Files.readSymbolicLink(link));
    return original == null ? link : original;
  }

  /** Must be called before a program changes, renames or removes a file. */
  public void beforeChange(Lookup file) {
    if (container != null) {
      Uncheck.run(() -> container.beforeChange(file.path));
    }
  }

  /** Translates a {@linkplain #resolve resolved} path of the node to the host. */
  public Path onHost(Path path) {
    if (container != null) {
      return container.onHost(path);
    }
    if (path.startsWith(scratch.host()) || path.startsWith(scratch.visible())) {
      return scratch.toHost(path);
    }
    return Iterables.any(passedThrough, path::startsWith) ? path : inBackingDirectory(path);
  }

  /** Like {@link #onHost}, but for an entry that is passed through, returns its mount point. */
  Path inBackingDirectory(Path path) {
    for (Map.Entry<Path, Path> mount : directories.mounts().entrySet()) {
      if (path.startsWith(mount.getKey())) {
        return mount.getValue().resolve(mount.getKey().relativize(path));
      }
    }
    return path;
  }

  /**
   * Returns whether the simulator forbids changes to a path. A container's read-only mounts are the
   * user's choice, and do not count.
   */
  public boolean isProtected(Path path) {
    return container == null
        ? writableRoot(path) == null
        : MachineFiles.isKernelFile(path) || path.equals(ContainerFileSystem.SHARED_PAGE);
  }

  /** Returns the writable host directory that contains a path of the node, or null if none does. */
  public @Nullable Path writableRoot(Path path) {
    Path host = onHost(path);
    for (Path root : writable) {
      if (host.startsWith(root)) {
        return root;
      }
    }
    return Iterables.find(directories.mounts().values(), host::startsWith, null);
  }

  /**
   * Resolves an absolute path as the kernel would for a process of this node. Components need not
   * exist. See path_resolution(7).
   *
   * @param pid the host's id of the process, for {@code /proc/self}
   * @param followLast whether to follow a symbolic link in the last component
   */
  public Lookup resolve(int pid, Path path, boolean followLast) {
    if (container != null) {
      return new Lookup(container.resolve(pid, path, followLast), /* crossesPrivate= */ true);
    }
    Deque<Path> names = new ArrayDeque<>();
    path.forEach(names::add);
    Path current = ROOT;
    boolean crossesPrivate = false;
    int links = 0;
    while (!names.isEmpty()) {
      // Without mounts, the links in /proc lead to the host's path of the scratch folder.
      Path next = scratch.toVisible(current.resolve(names.pop()).normalize());
      boolean follow = followLast || !names.isEmpty();
      if (follow && PROC_SELF.contains(next)) {
        next = Path.of("/proc", Integer.toString(pid));
      }
      Path host = onHost(next);
      crossesPrivate |= !host.equals(next);
      Path target = follow && links < MAXSYMLINKS ? linkTarget(next, host) : null;
      if (target == null) {
        current = next;
      } else {
        links++;
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          names.push(target.getName(i));
        }
        current = target.isAbsolute() ? ROOT : current;
      }
    }
    return new Lookup(current, crossesPrivate);
  }

  /** Remembers the answer for the entries that no simulated program can replace. */
  private @Nullable Path linkTarget(Path path, Path host) {
    if (fixedNonLinks.contains(path)) {
      return null;
    }
    Path target = linkTarget(host);
    if (target == null
        && (path.startsWith("/usr") ? isHostFile(path) : writable.getFirst().startsWith(host))) {
      fixedNonLinks.add(path);
    }
    return target;
  }

  /** Returns the target of a link on the host, or null for any other file. */
  static @Nullable Path linkTarget(Path path) {
    try {
      return Files.isSymbolicLink(path) ? RootedPaths.readLink(path) : null;
    } catch (IOException _) {
      return null; // The kernel reports the same error to the program.
    }
  }
}
