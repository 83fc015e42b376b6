package dev.faultline.harness.linux.fs;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.image.RootedPaths;
import dev.faultline.harness.simulation.kernel.NameTable;
import dev.faultline.harness.simulation.programs.ContainerMount;
import dev.faultline.harness.simulation.programs.DiskMount;
import dev.faultline.harness.simulation.programs.NodeContainer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The mounts on top of a container's image, and the host directories and files that back them. */
final class ContainerMounts {
  /**
   * A bind mount.
   *
   * @param target its real path in the container
   * @param source its real path on the host
   */
  record Entry(Path target, Path source, Kind kind, boolean isReadOnly, boolean allowsExec) {
    Entry(Path target, Path source, Kind kind, boolean isReadOnly) {
      this(target, source, kind, isReadOnly, /* allowsExec= */ true);
    }
  }

  /** The kind of a mount. */
  enum Kind {
    /** A directory that lasts as long as the container, or longer. */
    DIRECTORY,
    /** A file that lasts as long as the container, or longer. */
    FILE,
    /** A directory that is emptied at each start. */
    TMPFS,
    /** The host's {@code /proc} or {@code /sys}. */
    KERNEL,
    /** A device of the host. */
    DEVICE;

    boolean isDirectory() {
      return this != FILE && this != DEVICE;
    }
  }

  static final int DIRECTORY_MODE = 0755;
  private static final int FILE_MODE = 0644;
  private static final int TMPFS_MODE = 01777;

  private static final Path ROOT = Path.of("/");
  private static final Path DEV = Path.of("/dev");
  static final Path SHM = DEV.resolve("shm");

  private final NodeContainer container;
  private final ContainerStorage storage;
  private final Path directory;
  private final Path mountPoints;
  private final Path workingDirectory;

  /** In the order of mounting, so that each hides the earlier ones at and below its target. */
  private final List<Entry> entries = new ArrayList<>();

  private final List<DiskMount> sharedDiskMounts = new ArrayList<>();
  private final Map<Path, ContainerMount> requests = new LinkedHashMap<>();

  /** Where the {@link NameFiles} are on the host, unless the container mounts its own. */
  private final Map<String, Path> nameFiles = new LinkedHashMap<>();

  /**
   * Fills the volumes that are new, and creates the mount points.
   *
   * @param directory receives the files that belong to this container alone
   * @param mountPoints see {@link WritableLayer#mountPoints}
   */
  ContainerMounts(
      NodeContainer container,
      ContainerStorage storage,
      Path directory,
      Path mountPoints,
      Path sharedPage)
      throws IOException {
    this.container = container;
    this.storage = storage;
    this.directory = directory;
    this.mountPoints = mountPoints;
    addSystemMounts(sharedPage);
    for (ContainerMount mount : requestedMounts()) {
      add(mount);
    }
    for (String file : NameFiles.PATHS) {
      Path target = resolve(file);
      if (!requests.containsKey(target)) {
        Path source = newSource();
        nameFiles.put(file, source);
        add(new Entry(target, source, Kind.FILE, container.hasReadOnlyRoot()));
      }
    }
    createMountPoint(resolve("/.dockerenv"), /* isDirectory= */ false, entries);
    this.workingDirectory = resolve(container.workingDirectory());
    createMountPoint(workingDirectory, /* isDirectory= */ true, entries);
    Path mtab = mountPoints.resolve(ROOT.relativize(resolve("/etc"))).resolve("mtab");
    if (!Files.exists(mtab, NOFOLLOW_LINKS)) {
      create(mtab.resolveSibling(""), /* isDirectory= */ true);
      Files.createSymbolicLink(mtab, Path.of("/proc/mounts"));
      Files.getFileAttributeView(mtab, BasicFileAttributeView.class, NOFOLLOW_LINKS)
          .setTimes(ContainerStorage.INITIAL_TIME, ContainerStorage.INITIAL_TIME, null);
    }
  }

  List<Entry> entries() {
    return entries;
  }

  /** Returns the shared volumes that are a part of the container's disk. */
  List<DiskMount> sharedDiskMounts() {
    return sharedDiskMounts;
  }

  /** Returns the host's path for a real path of the container, or null if it is in no mount. */
  @Nullable Path onHost(Path path) {
    Entry mount = find(path, entries);
    return mount == null ? null : mount.source.resolve(mount.target.relativize(path));
  }

  /** Returns whether a real path of the container is in a read-only mount. */
  boolean isReadOnly(Path path) {
    Entry mount = find(path, entries);
    return mount == null ? container.hasReadOnlyRoot() : mount.isReadOnly;
  }

  /** Returns the mounts that the container and its image ask for, by their real paths. */
  Map<Path, ContainerMount> requests() {
    return requests;
  }

  /** Returns whether a real path is in a mount whose first files come from the host. */
  boolean hasHostFiles(Path path) {
    Entry mount = find(path, entries);
    ContainerMount request = mount == null ? null : requests.get(mount.target);
    return request instanceof ContainerMount.Bind
        || (request instanceof ContainerMount.SharedVolume shared && shared.hostFiles() != null)
        || request instanceof ContainerMount.Data
        || request instanceof ContainerMount.Output;
  }

  void writeNameFiles(InetAddress address, NameTable names) throws IOException {
    for (Map.Entry<String, Path> file : nameFiles.entrySet()) {
      String content = NameFiles.content(file.getKey(), container.hostName(), address, names);
      Files.deleteIfExists(file.getValue());
      Files.writeString(create(file.getValue(), /* isDirectory= */ false), content);
    }
  }

  private static @Nullable Entry find(Path path, List<Entry> mounts) {
    for (int i = mounts.size() - 1; i >= 0; i--) {
      if (path.startsWith(mounts.get(i).target)) {
        return mounts.get(i);
      }
    }
    return null;
  }

  /** Resolves a path in the image and in the mounts so far. */
  private Path resolve(String path) throws IOException {
    Path real =
        ContainerPaths.resolve(
            ROOT.resolve(path),
            /* followLast= */ true,
            each -> Objects.requireNonNullElse(onHost(each), inImage(each)));
    if (real == null) {
      throw new IOException(
          path + " is a loop of symbolic links in the image " + container.image().reference());
    }
    return real;
  }

  private Path inImage(Path path) {
    return container.image().root().resolve(ROOT.relativize(path));
  }

  private void addSystemMounts(Path sharedPage) throws IOException {
    for (Path each : List.of(Path.of("/proc"), Path.of("/sys"))) {
      add(new Entry(each, each, Kind.KERNEL, true));
    }
    for (Path each : List.of(DEV, SHM, ContainerFileSystem.SIMULATOR_FILES)) {
      add(new Entry(each, newSource(), Kind.TMPFS, false, /* allowsExec= */ !each.equals(SHM)));
    }
    for (Path each : FileSystemView.DEVICES) {
      add(new Entry(each, each, Kind.DEVICE, true));
    }
    add(new Entry(ContainerFileSystem.SHARED_PAGE, sharedPage, Kind.FILE, false));
    add(new Entry(ContainerFileSystem.LOG, storage.log(), Kind.FILE, false));
  }

  /** Returns the container's mounts and the image's other volumes, outer directories first. */
  private Collection<ContainerMount> requestedMounts() throws IOException {
    Map<Path, ContainerMount> byTarget = new TreeMap<>();
    for (String target : container.image().configuration().volumes()) {
      byTarget.put(
          resolve(target),
          new ContainerMount.Volume(target, /* isReadOnly= */ false, /* copiesImage= */ true));
    }
    for (ContainerMount mount : container.mounts()) {
      byTarget.put(resolve(mount.target()), mount);
    }
    return byTarget.values();
  }

  private void add(ContainerMount mount) throws IOException {
    Path target = resolve(mount.target());
    if (ContainerFileSystem.SIMULATOR_FILES.startsWith(target)
        || MachineFiles.isKernelFile(target)) {
      throw new IOException("the simulator cannot mount anything at " + mount.target());
    }
    Path original = RootedPaths.resolve(container.image().root(), target.toString());
    Path source =
        switch (mount) {
          case ContainerMount.Data _ -> storage.data(target, original);
          case ContainerMount.Output _ -> storage.output();
          case ContainerMount.Volume volume ->
              storage.volume(target, volume.copiesImage() ? original : null);
          case ContainerMount.SharedVolume volume -> {
            Path shared =
                storage.sharedVolume(target, volume, volume.copiesImage() ? original : null);
            if (volume.hasDiskFaults() && !volume.isReadOnly() && Files.isDirectory(shared)) {
              sharedDiskMounts.add(
                  new DiskMount(ROOT.relativize(target), shared, shared, newSource()));
            }
            yield shared;
          }
          case ContainerMount.Bind bind ->
              bind.isReadOnly()
                  ? ContainerStorage.copyOfHostFiles(bind.source(), newSource())
                  : storage.writableCopy(target, bind.source());
          case ContainerMount.Content file -> ContainerStorage.write(file, newSource());
          case ContainerMount.Tmpfs _ -> newSource();
        };
    Kind kind =
        mount instanceof ContainerMount.Tmpfs
            ? Kind.TMPFS
            : Files.isDirectory(source) ? Kind.DIRECTORY : Kind.FILE;
    add(
        new Entry(
            target, source, kind, mount.isReadOnly(), /* allowsExec= */ !isDefaultTmpfs(mount)));
    requests.put(target, mount);
  }

  private static boolean isDefaultTmpfs(@Nullable ContainerMount mount) {
    return mount instanceof ContainerMount.Tmpfs tmpfs && !tmpfs.hasOptions();
  }

  /** As in Docker, a tmpfs takes the mode of the directory that it hides. */
  private int tmpfsMode(Path target) throws IOException {
    if (!isDefaultTmpfs(requests.get(target)) || target.startsWith(DEV)) {
      return TMPFS_MODE;
    }
    Path hidden = RootedPaths.resolve(container.image().root(), target.toString());
    return Files.isDirectory(hidden)
        ? (int) Files.getAttribute(hidden, "unix:mode") & TMPFS_MODE
        : TMPFS_MODE;
  }

  private Path newSource() {
    return directory.resolve("mount-" + entries.size());
  }

  private void add(Entry mount) throws IOException {
    Path existing = Objects.requireNonNullElse(onHost(mount.target), inImage(mount.target));
    boolean isDirectory = mount.kind.isDirectory();
    if (Files.exists(existing, NOFOLLOW_LINKS)
        && Files.isDirectory(existing, NOFOLLOW_LINKS) != isDirectory) {
      throw new IOException(
          "cannot mount a %1$s at %2$s, which is not a %1$s in the image %3$s"
              .formatted(
                  isDirectory ? "directory" : "file", mount.target, container.image().reference()));
    }
    if (find(mount.target, entries) == null) {
      createMountPoint(mount.target, isDirectory, entries);
    }
    entries.add(mount);
  }

  /**
   * Empties the tmpfs mounts, and creates what the mounts need. A fault may have deleted a volume.
   */
  void prepareStart() throws IOException {
    for (int i = 0; i < entries.size(); i++) {
      Entry mount = entries.get(i);
      if (mount.kind == Kind.TMPFS) {
        PrivateDirectories.delete(mount.source);
        Files.setAttribute(
            Files.createDirectory(mount.source), "unix:mode", tmpfsMode(mount.target));
      } else if (mount.kind == Kind.DIRECTORY || mount.kind == Kind.FILE) {
        if (!RootedPaths.resolve(ROOT, mount.source.toString()).equals(mount.source)) {
          throw new IOException(
              "cannot mount " + mount.target + ", because a symbolic link has replaced it");
        }
        create(mount.source, mount.kind.isDirectory());
      }
      createMountPoint(mount.target, mount.kind.isDirectory(), entries.subList(0, i));
    }
    createMountPoint(workingDirectory, /* isDirectory= */ true, entries);
    Path dev = Objects.requireNonNull(onHost(DEV));
    // In a sticky directory, O_CREAT fails on a device that belongs to another user of the host.
    Files.setAttribute(dev, "unix:mode", DIRECTORY_MODE);
    Path fds = Path.of("/proc/self/fd");
    Files.createSymbolicLink(dev.resolve("fd"), fds);
    Files.createSymbolicLink(dev.resolve("stdin"), fds.resolve("0"));
    Files.createSymbolicLink(dev.resolve("stdout"), fds.resolve("1"));
    Files.createSymbolicLink(dev.resolve("stderr"), fds.resolve("2"));
  }

  private void createMountPoint(Path target, boolean isDirectory, List<Entry> outerMounts)
      throws IOException {
    Entry outer = find(target, outerMounts);
    if (outer == null) {
      create(mountPoints.resolve(ROOT.relativize(target)), isDirectory);
    } else if (outer.kind == Kind.DIRECTORY || outer.kind == Kind.TMPFS) {
      create(
          RootedPaths.resolve(outer.source, outer.target.relativize(target).toString()),
          isDirectory);
    }
  }

  /**
   * Creates an empty directory or file and its parents unless it exists, regardless of the umask.
   */
  static Path create(Path path, boolean isDirectory) throws IOException {
    if (!Files.exists(path, NOFOLLOW_LINKS)) {
      create(path.resolveSibling(""), /* isDirectory= */ true);
      var _ = isDirectory ? Files.createDirectory(path) : Files.createFile(path);
      Files.setAttribute(path, "unix:mode", isDirectory ? DIRECTORY_MODE : FILE_MODE);
      Files.setLastModifiedTime(path, ContainerStorage.INITIAL_TIME);
    }
    return path;
  }
}
