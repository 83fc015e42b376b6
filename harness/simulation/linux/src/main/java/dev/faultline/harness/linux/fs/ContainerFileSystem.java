package dev.faultline.harness.linux.fs;

import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.kernel.NameTable;
import dev.faultline.harness.simulation.programs.DiskMount;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.simulation.programs.SparseCopy;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one container: a {@link WritableLayer} on its image, with {@link ContainerMounts} on
 * top.
 *
 * <p>The paths that programs pass, and those that the kernel reports for their descriptors and
 * mappings, are paths in the container. This JVM must {@linkplain #resolve resolve} such a path,
 * {@linkplain #onHost translate} the result, and not follow a link in its last component.
 */
public final class ContainerFileSystem implements Closeable {
  /** The directory in the container with the shared page and the output of programs. */
  public static final Path SIMULATOR_FILES = Path.of("/dev/.faultline");

  /** The standard output and standard error of the container's main process. */
  public static final Path LOG = SIMULATOR_FILES.resolve("log");

  public static final Path SHARED_PAGE = SIMULATOR_FILES.resolve(SharedPage.FILE_NAME);

  /** Stands for a path that leads to no file, both in the container and on the host. */
  private static final Path NOWHERE = Path.of("/proc/none");

  /** How the kernel names memory that is in no mount, such as that of memfd_create(2). */
  private static final Pattern ANONYMOUS_FILE =
      Pattern.compile("(?s)/(memfd:|SYSV|\\[aio]|anon_hugepage).* \\(deleted\\)");

  private static final Path ROOT = Path.of("/");

  private final NodeContainer definition;
  private final ContainerStorage storage;
  private final Path directory;
  private final WritableLayer layer;
  private final ContainerMounts mounts;
  private final FileOwners owners;

  /** Creates the files on the host. {@link #mount} must be called next. */
  public ContainerFileSystem(
      NodeContainer definition,
      ContainerStorage storage,
      Path sharedPage,
      FileOwners.Table ownerTable)
      throws IOException {
    this.definition = definition;
    this.storage = storage;
    this.directory = storage.newContainerDirectory();
    this.layer = new WritableLayer(definition.image().root(), directory);

    this.mounts =
        new ContainerMounts(definition, storage, directory, layer.mountPoints(), sharedPage);
    this.owners = new FileOwners(ownerTable, definition.image().owners(), mounts, layer.upper());
    storage.fill(layer, owners);
  }

  public NodeContainer definition() {
    return definition;
  }

  /**
   * Mounts the writable layer with the help of a process, and puts it and the volumes on {@code
   * disk}.
   */
  public void mount(InjectedCalls calls, LinuxDisk disk) throws IOException {
    layer.mount(calls);
    List<DiskMount> onDisk = new ArrayList<>(storage.diskMounts());
    onDisk.addAll(mounts.sharedDiskMounts());
    // The mount at /dev hides the backups from programs.
    onDisk.add(
        new DiskMount(Path.of(""), layer.root(), layer.upper(), layer.root().resolve("dev/attic")));
    disk.setMounts(onDisk, path -> mounts.isReadOnly(path) ? NOWHERE : onHost(path));
    disk.metadata().setLayer(layer);
  }

  /** Empties the tmpfs mounts. Must be called before each start of the container. */
  public void prepareStart() throws IOException {
    mounts.prepareStart();
  }

  /** Resets the {@link NameFiles}. Must be called before each start of the container. */
  public void writeNameFiles(InetAddress address, NameTable names) throws IOException {
    mounts.writeNameFiles(address, names);
  }

  /** Returns the mounts, with the device numbers that {@code metadata} gives their files. */
  public MountTable mountTable(FileMetadata metadata) {
    return new MountTable(definition.hasReadOnlyRoot(), mounts.entries(), metadata);
  }

  public FileOwners owners() {
    return owners;
  }

  /** Confines the container's main process. */
  public void enter(InjectedCalls calls) throws IOException {
    layer.enterNamespaces(calls);
    MountNamespace.create(calls)
        .pivotTo(layer.mountPoint(), definition.hasReadOnlyRoot(), mounts.entries());
    Credentials.keepOnlyDacOverride(calls);
  }

  /** Confines a further process like the running thread whose id on the host is {@code hostId}. */
  public void join(InjectedCalls calls, int hostId) throws IOException {
    Path namespaces = Path.of("/proc", Integer.toString(hostId), "ns");
    MountNamespace.join(calls, namespaces.resolve("user"), namespaces.resolve("mnt"));
    Credentials.keepOnlyDacOverride(calls);
  }

  /**
   * Returns the real path in the container of an absolute path that does not lead through {@code
   * /proc/self}.
   */
  public Path resolve(Path path) {
    return resolve(0, path, /* followLast= */ true);
  }

  /**
   * Like {@link #resolve(Path)}, with a function that gives paths in {@code /proc} the host's
   * process ids.
   */
  public Path resolve(Path path, UnaryOperator<Path> withHostIds) {
    return Objects.requireNonNullElse(
        ContainerPaths.resolve(
            path, /* followLast= */ true, each -> onHost(withHostIds.apply(each))),
        NOWHERE);
  }

  /** See {@link FileSystemView#resolve}. */
  Path resolve(int pid, Path path, boolean followLast) {
    Path real =
        ContainerPaths.followLinks(
            path,
            followLast,
            each ->
                FileSystemView.PROC_SELF.contains(each)
                    ? Path.of(Integer.toString(pid))
                    : FileSystemView.linkTarget(onHost(each)));
    return real == null ? NOWHERE : real;
  }

  /** Returns where this JVM finds the file that has the real path {@code path} in the container. */
  public Path onHost(Path path) {
    Path mounted = mounts.onHost(path);
    if (mounted != null) {
      return mounted;
    }
    return !path.isAbsolute() || ANONYMOUS_FILE.matcher(path.toString()).matches()
        ? NOWHERE
        : layer.root().resolve(ROOT.relativize(path));
  }

  /**
   * Returns the file of the unpacked image that is at a real path of the container, or null if it
   * has been changed or is not the image's. That file is the same in all runs, and its path
   * includes the image's digest.
   */
  @Nullable Path imageFile(Path path) {
    Path host = onHost(path);
    return host.startsWith(layer.root()) ? layer.original(host) : null;
  }

  /** Must be called before a program changes, renames or removes the file at a real path. */
  void beforeChange(Path path) throws IOException {
    Path host = onHost(path);
    if (host.startsWith(layer.root()) && !definition.hasReadOnlyRoot()) {
      layer.copyUp(host);
    }
  }

  /** Returns the number of regular files in the container's own volumes and its writable layer. */
  public long countWritableFiles() throws IOException {
    long count = 0;
    for (Path root : Iterables.concat(storage.volumeRoots(), List.of(layer.upper()))) {
      try (Stream<Path> files =
          Files.find(root, Integer.MAX_VALUE, (_, file) -> file.isRegularFile())) {
        count += files.count();
      }
    }
    return count;
  }

  /**
   * Copies the files into the directory {@code to}. Returns null if programs have removed files of
   * the image.
   */
  public @Nullable ContainerSnapshot save(Path to) throws IOException {
    if (!layer.isCopyable()) {
      return null;
    }
    ContainerSnapshot snapshot = storage.save(to, owners);
    SparseCopy.copyTree(layer.upper(), snapshot.layer());
    return snapshot;
  }

  /**
   * Copies the changed files of the layer, and the container's own volumes outside the data
   * directory.
   */
  public void copyOtherFiles(Path to) throws IOException {
    Files.createDirectories(to);
    for (DiskMount volumes : storage.diskMounts()) {
      SparseCopy.copyTree(volumes.root(), to);
    }
    for (Path entry : MoreFiles.listFiles(layer.upper())) {
      if (!entry.endsWith("dev")) { // It holds the backups of the crash model.
        SparseCopy.copyTree(entry, to.resolve(entry.getFileName()));
      }
    }
  }

  /** Discards the writable layer. No process and no disk may be using it. */
  @Override
  public void close() throws IOException {
    layer.close();
    PrivateDirectories.delete(directory);
  }
}
