package dev.faultline.harness.linux.fs;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives the directories of a user's programs paths that are the same in every checkout. A path
 * affects a run through its length, which moves the stack and the heap, and through the number of
 * calls that resolve it.
 *
 * <p>An alias is a symbolic link {@code ROOT/N/_/_/_/_/_/_}, so it works under each {@link
 * Confinement}. The directories above the link mirror those above its target, with a link for each
 * of their entries. {@code ALIAS/../lib} therefore exists even for a program that removes ".." from
 * the text. The system call handlers present all these links as their targets.
 */
public final class DirectoryAliases {
  /** The number of parents that are mirrored. */
  private static final int DEPTH = 6;

  private static final String CHILD = "_";

  /** A parent with more entries, such as {@code /nix/store}, is no part of a project. */
  private static final int MAX_MIRRORED_ENTRIES = 2000;

  private final ScratchPaths scratch;

  /** The directory of the aliases, as programs see it. */
  private final Path root;

  private final Map<Path, Path> aliasByDirectory = new LinkedHashMap<>();
  private final Map<Path, Path> aliasByLog = new LinkedHashMap<>();
  private final Map<Path, Path> targetByLink = new LinkedHashMap<>();
  private int count;

  /**
   * Creates an empty set of aliases. They will be in {@code root}, whose siblings never get one.
   */
  public DirectoryAliases(Path root, ScratchPaths scratch) {
    this.scratch = scratch;
    this.root = scratch.toVisible(root);
  }

  ScratchPaths scratch() {
    return scratch;
  }

  /** Gives an alias to a program's log, to which its link {@code /proc/self/fd/1} leads. */
  public void addLog(Path log) throws IOException {
    Path real = log.resolveSibling("").toRealPath().resolve(log.getFileName());
    if (!isScratch(real) && !aliasByLog.containsKey(real)) {
      Path alias = root.resolve(aliasByLog.size() + ".log");
      Files.createDirectories(scratch.toHost(root));
      link(alias, real);
      aliasByLog.put(real, alias);
    }
  }

  /** Returns the path that a program must see for the target of a link in {@code /proc}. */
  Path visibleTarget(Path target) {
    Path alias = aliasByLog.getOrDefault(target, aliasOf(target));
    return alias == null ? scratch.toVisible(target) : alias;
  }

  public Path root() {
    return root;
  }

  /**
   * Gives {@code directory} an alias, unless it is below one that has.
   *
   * @param isVisible whether nodes see a host directory; the entries of others are not mirrored
   */
  public void add(Path directory, Predicate<Path> isVisible) throws IOException {
    Path real = directory.toRealPath();
    if (isScratch(real) || aliasOf(directory) != null) {
      return;
    }
    Path alias = aliasOf(real);
    if (alias == null) {
      alias = root.resolve(count++ + ("/" + CHILD).repeat(DEPTH));
      Files.createDirectories(scratch.toHost(alias.resolveSibling("")));
      link(alias, real);
      Path mirror = alias;
      Path original = real;
      for (int level = 0; level < DEPTH && original.getNameCount() > 0; level++) {
        String name = String.valueOf(original.getFileName());
        mirror = mirror.resolveSibling("");
        original = original.resolveSibling("");
        link(mirror.resolve(name), original.resolve(name));
        List<Path> entries = isVisible.test(original) ? entries(original) : List.of();
        for (Path entry : entries.size() > MAX_MIRRORED_ENTRIES ? List.<Path>of() : entries) {
          link(mirror.resolve(entry.getFileName()), entry);
        }
      }
      aliasByDirectory.put(real, alias);
    }
    aliasByDirectory.put(directory, alias);
  }

  private void link(Path link, Path target) throws IOException {
    try {
      Files.createSymbolicLink(scratch.toHost(link), target);
      targetByLink.put(link, target);
    } catch (FileAlreadyExistsException _) {
      // It is the entry that leads to the aliased directory.
    }
  }

  /**
   * Returns one directory with links to the entries of {@code searchPath}, which is the same in
   * each call.
   */
  public Path merge(List<Path> searchPath) throws IOException {
    Path merged = scratch.toHost(root.resolve("bin"));
    if (!Files.exists(merged)) {
      Files.createDirectories(merged);
      for (Path directory : searchPath) {
        for (Path entry : entries(directory)) {
          Path link = merged.resolve(entry.getFileName());
          if (Files.isExecutable(entry) && !Files.exists(link)) {
            Files.createSymbolicLink(link, entry);
          }
        }
      }
    }
    return scratch.toVisible(merged);
  }

  private static List<Path> entries(Path directory) {
    try {
      return MoreFiles.listFiles(directory);
    } catch (IOException _) {
      return List.of(); // It is missing, or this user may not list it.
    }
  }

  boolean isScratch(Path path) {
    return scratch.toVisible(path).startsWith(root.resolveSibling(""));
  }

  /** Returns the alias of a host path, or null if it has none. */
  public @Nullable Path aliasOf(Path path) {
    for (Map.Entry<Path, Path> each : aliasByDirectory.entrySet()) {
      if (path.startsWith(each.getKey()) && !isScratch(path)) {
        return each.getValue().resolve(each.getKey().relativize(path));
      }
    }
    return null;
  }

  /**
   * Returns the host file that {@code link} stands for, or null if it is not a link of an alias.
   */
  public @Nullable Path targetOf(Path link) {
    return targetByLink.get(link);
  }

  /** Returns whether {@code path} is or has an alias. */
  public boolean covers(Path path) {
    return path.startsWith(root) || aliasOf(path) != null;
  }

  public boolean isEmpty() {
    return aliasByDirectory.isEmpty();
  }

  /**
   * Replaces the paths of existing files in an argument or a variable with their aliases, and those
   * of the scratch folder with the visible ones.
   */
  public String replaceIn(String text) {
    File whole = new File(text);
    if (whole.exists() && aliasOf(whole.toPath()) == null) {
      return scratch.toVisible(text); // A blank or a comma in it is no separator.
    }
    String result = scratch.toVisible(text);
    for (Map.Entry<Path, Path> each : aliasByDirectory.entrySet()) {
      Pattern path =
          Pattern.compile(
              "(?<![^\\s=:,;'\"])"
                  + Pattern.quote(each.getKey().toString())
                  + "(/[^\\s:,;'\"*]*|(?![^\\s:,;'\"]))");
      result =
          path.matcher(result)
              .replaceAll(match -> {
                File file = new File(match.group());
                return Matcher.quoteReplacement(
                    file.exists() && !isScratch(file.toPath())
                        ? each.getValue() + match.group(1)
                        : match.group());
              });
    }
    return result;
  }
}
