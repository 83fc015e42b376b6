package dev.faultline.harness.ssh;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ShellCommand;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which local files are uploaded to the hosts, and rewrites their paths in the nodes'
 * arguments, environment and configuration files.
 *
 * <p>A file is uploaded only if it was {@linkplain #allow allowed} and a node refers to it. Every
 * other path is left unchanged, and so refers to the host's own file system. Safe for use by
 * several threads.
 */
final class UploadedFiles {

  /** The environment variable that overrides the size limit, in megabytes. */
  static final String LIMIT_VARIABLE = "FAULTLINE_MAX_UPLOAD_MB";

  static final long DEFAULT_LIMIT_BYTES = 100_000_000;

  /** The subdirectory of the run directory that holds the uploads. */
  private static final String DIRECTORY = "files";

  /** The start of an absolute path, also in a list such as a class path, but not in a URL. */
  private static final Pattern PATH_START =
      Pattern.compile("(?:(?<![\\w./}-])|(?<=file://))/(?!/)");

  /** The longest text that is certain to belong to a path. */
  private static final Pattern PATH_TEXT = Pattern.compile("[^\\s:;,='\"*?]*");

  /** Directories of the operating system and its packages, which hosts must have themselves. */
  private static final Pattern SYSTEM_PATH =
      Pattern.compile("/(usr|bin|sbin|lib\\w*|etc|opt|dev|proc|sys|run|snap|nix)(/.*)?");

  /** A file or directory that may be uploaded, and which of its contents go with it. */
  private record Source(Path path, Predicate<Path> includes) {}

  private final String remoteDirectory;
  private final long limitBytes;

  /** The allowed sources, by the path as nodes spell it. */
  private final Map<String, Source> allowed = new LinkedHashMap<>();

  /** The sources that nodes refer to, with their names on the hosts. */
  private final Map<Source, String> used = new LinkedHashMap<>();

  private final Set<String> requiredOnHost = new LinkedHashSet<>();

  /** Local paths that nodes refer to, which are neither allowed for upload nor system files. */
  private final Set<String> notUploaded = new LinkedHashSet<>();

  /**
   * Creates an empty set of uploads.
   *
   * @param runDirectory the run directory on the hosts
   * @param limitBytes the maximum total size
   */
  UploadedFiles(String runDirectory, long limitBytes) {
    this.remoteDirectory = runDirectory + "/" + DIRECTORY;
    this.limitBytes = limitBytes;
  }

  /**
   * Allows the upload of a file, or of a directory as a whole. Relative paths are ignored.
   *
   * @param includes tests the real path of each file and directory below {@code path}
   */
  synchronized void allow(Path path, Predicate<Path> includes) {
    if (path.isAbsolute() && path.normalize().getNameCount() > 0 && Files.exists(path)) {
      Source source = new Source(path.normalize(), includes);
      allowed.putIfAbsent(path.toString(), source);
      // In the script of "sh -c", the path is between single quotes.
      allowed.putIfAbsent(path.toString().replace("'", "'\\''"), source);
    }
  }

  /**
   * Allows the upload of a program, a jar or a directory's jars, which nodes execute. Does nothing
   * if the path is already covered, or belongs to the operating system.
   */
  synchronized void allowCode(String path) {
    if (!new File(path).exists()) {
      return;
    }
    Path normalized = Path.of(path).normalize();
    if (!SYSTEM_PATH.matcher(normalized.toString()).matches()
        && allowed.values().stream().noneMatch(source -> normalized.startsWith(source.path()))) {
      allow(Path.of(path), file -> file.toString().endsWith(".jar") && !Files.isDirectory(file));
    }
  }

  /** Returns {@code text} with the paths that uploaded files have on the hosts. */
  synchronized String rewrite(String text) {
    StringBuilder result = new StringBuilder();
    Matcher start = PATH_START.matcher(text);
    int position = 0;
    while (start.find(position)) {
      result.append(text, position, start.start());
      String rest = text.substring(start.start());
      String prefix =
          allowed.keySet().stream()
              .filter(path -> startsWithPath(rest, path))
              .max(Comparator.comparingInt(String::length))
              .orElse("");
      String subpath =
          rest.startsWith("/", prefix.length()) ? pathStartingAt(rest, prefix.length()) : "";
      result.append(prefix.isEmpty() ? keepHostPath(subpath) : registerUpload(prefix, subpath));
      position = start.start() + prefix.length() + subpath.length();
    }
    return result.append(text, position, text.length()).toString();
  }

  private static String pathStartingAt(String text, int startIndex) {
    Matcher path = PATH_TEXT.matcher(text).region(startIndex, text.length());
    return path.lookingAt() ? path.group() : "";
  }

  /** Tests for {@code path} itself, as opposed to a sibling such as "store 2" for "store". */
  private static boolean startsWithPath(String text, String path) {
    if (!text.startsWith(path)) {
      return false;
    }
    if (text.startsWith("/", path.length())) {
      return true;
    }
    for (int end = path.length(); end < text.length() && text.charAt(end) != '/'; end++) {
      if (new File(text.substring(0, end + 1)).exists()) {
        return false;
      }
    }
    return pathStartingAt(text, path.length()).isEmpty();
  }

  /** Marks the allowed source {@code prefix} for upload, and returns the path on the hosts. */
  private String registerUpload(String prefix, String subpath) {
    Source source = Objects.requireNonNull(allowed.get(prefix));
    if (subpath.contains("/..")) {
      Path normalized = Path.of(source.path() + subpath).normalize();
      if (!normalized.startsWith(source.path())) {
        return keepHostPath(normalized + (subpath.endsWith("/") ? "/" : ""));
      }
    }
    // Paths on the hosts need no quoting, wherever a node's script or configuration uses them.
    String safeName = String.valueOf(source.path().getFileName()).replaceAll("[^\\w.-]", "_");
    used.putIfAbsent(source, used.size() + "-" + safeName);
    return remoteDirectory + "/" + used.get(source) + subpath;
  }

  /**
   * Returns {@code path} unchanged. If it exists locally, records it as required on the hosts or as
   * not uploaded.
   */
  private String keepHostPath(String path) {
    if (path.length() > 1 && new File(path).exists()) {
      (SYSTEM_PATH.matcher(path).matches() ? requiredOnHost : notUploaded).add(path);
    }
    return path;
  }

  /** Returns the installed files that nodes refer to, which each host must have. */
  synchronized List<String> requiredOnHost() {
    return List.copyOf(requiredOnHost);
  }

  /**
   * The uploads of a run.
   *
   * @param listing lines for the user that name what is uploaded and what is not
   */
  record Upload(UploadArchive archive, List<String> listing) {

    /** Returns one executable for each architecture, by its name in {@code uname -m}. */
    Map<String, Path> architectures() throws IOException {
      Map<String, Path> programs = new LinkedHashMap<>();
      for (Path file : archive.sources()) {
        if (Files.isRegularFile(file) && Files.isExecutable(file)) {
          architecture(file).ifPresent(name -> programs.putIfAbsent(name, file));
        }
      }
      return programs;
    }
  }

  /**
   * Collects the files that the {@linkplain #rewrite rewritten} texts refer to.
   *
   * @throws EnvironmentException if they exceed the size limit, or include the home directory
   */
  synchronized Upload collect() throws IOException, EnvironmentException {
    UploadArchive archive = new UploadArchive();
    archive.addDirectory(DIRECTORY);
    Map<Path, Long> sizes = new LinkedHashMap<>();
    for (Map.Entry<Source, String> each : used.entrySet()) {
      Source source = each.getKey();
      rejectHomeDirectory(source.path());
      try {
        long bytes =
            archive.add(DIRECTORY + "/" + each.getValue(), source.path(), source.includes());
        sizes.merge(source.path(), bytes, Long::sum);
      } catch (AccessDeniedException e) {
        throw new EnvironmentException(
            "cannot upload %s: permission denied".formatted(e.getFile()),
            "Make it readable, or move it out of " + source.path() + ".",
            e);
      }
    }
    if (archive.sizeBytes() > limitBytes) {
      Map.Entry<Path, Long> largest =
          sizes.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
      throw new EnvironmentException(
          "the upload to each host would be %s, but the limit is %s; the largest part is %s"
              .formatted(
                  NumberText.bytes(archive.sizeBytes()),
                  NumberText.bytes(limitBytes),
                  formatPathAndSize(largest.getKey(), largest.getValue())),
          "Keep only what nodes need in the system file's folder, install large programs on the"
              + " hosts, or raise the limit with "
              + LIMIT_VARIABLE
              + ".");
    }
    List<String> listing = new ArrayList<>();
    sizes.forEach((path, bytes) -> listing.add("uploading " + formatPathAndSize(path, bytes)));
    Set<String> skipped = new LinkedHashSet<>(notUploaded);
    archive.outsideTargets().forEach(path -> skipped.add(path.toString()));
    skipped.forEach(path -> listing.add("not uploading " + path + "; nodes use the host's own"));
    return new Upload(archive, listing);
  }

  private static void rejectHomeDirectory(Path source) throws IOException, EnvironmentException {
    File home = new File(System.getProperty("user.home"));
    if (home.exists() && home.toPath().toRealPath().startsWith(source.toRealPath())) {
      throw new EnvironmentException(
          "refusing to upload %s, because that would include your home directory".formatted(source),
          "Move the system file and the files that nodes need into a separate folder.");
    }
  }

  private static String formatPathAndSize(Path path, long bytes) {
    return "%s (%s)".formatted(ShellCommand.portablePath(path), NumberText.bytes(bytes));
  }

  /** Reads {@code e_machine} from a little-endian ELF header. See elf(5). */
  private static Optional<String> architecture(Path file) throws IOException {
    byte[] head;
    try (InputStream in = Files.newInputStream(file)) {
      head = in.readNBytes(20);
    }
    if (head.length < 20 || head[0] != 0x7f || head[1] != 'E' || head[2] != 'L') {
      return Optional.empty();
    }
    return switch ((head[18] & 0xff) | (head[19] & 0xff) << 8) {
      case 21 -> Optional.of("ppc64le");
      case 62 -> Optional.of("x86_64");
      case 183 -> Optional.of("aarch64");
      case 243 -> Optional.of("riscv64");
      case 258 -> Optional.of("loongarch64");
      default -> Optional.empty();
    };
  }
}
