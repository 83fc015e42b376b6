package dev.faultline.harness.oci;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.RootedPaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/**
 * Builds an image's root directory from the entries of its layers. See layer.md in the OCI image
 * specification.
 *
 * <p>No entry can reach outside the root: its parent is resolved by {@link RootedPaths}, and an
 * existing file or link of its name is deleted, never written through.
 */
final class ImageTree {
  private static final String WHITEOUT_PREFIX = ".wh.";
  private static final String OPAQUE_WHITEOUT = ".wh..wh..opq";
  private static final int MODE_BITS = 07777;
  private static final int SET_ID_BITS = 06000;

  private record Attributes(ImageOwners.Entry owner, FileTime modified) {}

  /** For a parent directory that the archive does not list. */
  private static final Attributes IMPLIED =
      new Attributes(new ImageOwners.Entry(0, 0, 0755), FileTime.fromMillis(0));

  private final Path root;

  /** Applied at the end, because adding a file changes the time of its directory. */
  private final Map<Path, Attributes> attributes = new HashMap<>();

  /** The files of the current layer, with their parents. Its own whiteouts do not hide them. */
  private final Set<Path> inCurrentLayer = new HashSet<>();

  /** The device files and FIFOs, which are not created. */
  private final Set<Path> omitted = new HashSet<>();

  /** Creates the directory {@code root}. */
  ImageTree(Path root) throws IOException {
    this.root = Files.createDirectory(root).toRealPath();
  }

  void beginLayer() {
    inCurrentLayer.clear();
  }

  void add(TarArchiveEntry entry, InputStream content) throws IOException {
    List<String> names = split(entry.getName());
    if (names.isEmpty()) {
      return; // As in Docker, a layer cannot change the root directory itself.
    }
    Path file = locate(names);
    Path parent = file.resolveSibling("");
    String name = names.getLast();
    if (name.equals(OPAQUE_WHITEOUT)) {
      hideLowerChildren(parent);
    } else if (name.startsWith(WHITEOUT_PREFIX)) {
      String hidden = name.substring(WHITEOUT_PREFIX.length());
      if (List.of("", ".", "..").contains(hidden)) {
        throw invalidEntry(entry.getName(), "is a whiteout without a file name");
      }
      hideLower(parent.resolve(RootedPaths.parse(hidden)));
    } else {
      createParents(file, entry);
      create(file, entry, content);
      inCurrentLayer.add(file);
    }
  }

  /** Returns the components of {@code path}, without {@code .} and {@code ..}. */
  private static List<String> split(String path) throws InvalidImageException {
    List<String> names = new ArrayList<>();
    for (String name : Splitter.on('/').omitEmptyStrings().split(path)) {
      if (name.equals("..")) {
        if (names.isEmpty()) {
          throw invalidEntry(path, "leads out of the image");
        }
        names.removeLast();
      } else if (!name.equals(".")) {
        names.add(name);
      }
    }
    return names;
  }

  /** Follows symbolic links in all components but the last. */
  private Path locate(List<String> names) throws IOException {
    return names.isEmpty()
        ? root
        : RootedPaths.resolve(root, String.join("/", names.subList(0, names.size() - 1)))
            .resolve(RootedPaths.parse(names.getLast()));
  }

  private void createParents(Path file, TarArchiveEntry entry) throws IOException {
    Path parent = root;
    for (int i = root.getNameCount(); i < file.getNameCount() - 1; i++) {
      parent = parent.resolve(file.getName(i));
      if (!Files.isDirectory(parent, NOFOLLOW_LINKS)) {
        if (Files.exists(parent, NOFOLLOW_LINKS)) {
          throw invalidEntry(entry.getName(), "has a parent that is not a directory");
        }
        attributes.remove(Files.createDirectory(parent));
      }
      inCurrentLayer.add(parent);
    }
  }

  private void create(Path file, TarArchiveEntry entry, InputStream content) throws IOException {
    attributes.put(
        file,
        new Attributes(
            new ImageOwners.Entry(
                (int) entry.getLongUserId(),
                (int) entry.getLongGroupId(),
                entry.getMode() & MODE_BITS),
            entry.getLastModifiedTime()));
    if (entry.isDirectory() && Files.isDirectory(file, NOFOLLOW_LINKS)) {
      return;
    }
    FileTree.delete(file);
    omitted.remove(file);
    if (entry.isDirectory()) {
      Files.createDirectory(file);
    } else if (entry.isSymbolicLink()) {
      Files.createSymbolicLink(file, RootedPaths.parse(entry.getLinkName()));
    } else if (entry.isLink()) {
      createHardLink(file, entry);
    } else if (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isFIFO()) {
      omitted.add(file);
    } else {
      Files.copy(content, file);
    }
  }

  private void createHardLink(Path file, TarArchiveEntry entry) throws IOException {
    Path target = locate(split(entry.getLinkName()));
    if (Files.isSymbolicLink(target)) { // On some systems, link(2) would follow it.
      Files.createSymbolicLink(file, Files.readSymbolicLink(target));
    } else if (Files.isRegularFile(target)) {
      Files.createLink(file, target);
    } else if (!omitted.contains(target)) {
      throw invalidEntry(entry.getName(), "is a hard link to a file that is not in the image");
    }
    attributes.put(file, attributes.getOrDefault(target, IMPLIED));
  }

  private void hideLower(Path file) throws IOException {
    if (inCurrentLayer.contains(file)) {
      hideLowerChildren(file);
    } else {
      FileTree.delete(file);
    }
  }

  private void hideLowerChildren(Path directory) throws IOException {
    if (Files.isDirectory(directory, NOFOLLOW_LINKS)) {
      for (Path child : MoreFiles.listFiles(directory)) {
        hideLower(child);
      }
    }
  }

  /** Sets the modes and times after the last layer. Returns what the files cannot record. */
  ImageOwners finish() throws IOException {
    SortedMap<String, ImageOwners.Entry> owners = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        Attributes recorded = attributes.getOrDefault(file, IMPLIED);
        int mode = recorded.owner().mode();
        if (!Files.isSymbolicLink(file)) {
          mode = (mode & ~SET_ID_BITS) | (Files.isDirectory(file) ? 0700 : 0600);
          Files.setAttribute(file, "unix:mode", mode);
        }
        Files.getFileAttributeView(file, BasicFileAttributeView.class, NOFOLLOW_LINKS)
            .setTimes(recorded.modified(), recorded.modified(), null);
        if (!recorded.owner().equals(new ImageOwners.Entry(0, 0, mode))) {
          owners.put(pathInImage(file), recorded.owner());
        }
      }
    }
    return new ImageOwners(owners);
  }

  /** Uses URIs, which decode names as UTF-8 in every locale. */
  private String pathInImage(Path file) {
    String relative = file.toUri().getPath().substring(root.toUri().getPath().length());
    return "/" + CharMatcher.is('/').trimTrailingFrom(relative);
  }

  private static InvalidImageException invalidEntry(String name, String problem) {
    return new InvalidImageException(
        "the entry '" + name + "' " + problem,
        "Build the image again, or obtain it from another source.");
  }
}
