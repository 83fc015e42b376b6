package dev.faultline.harness.ssh;

import com.google.common.base.Splitter;
import dev.faultline.harness.EnvironmentException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the words of nodes name on this machine and hosts need not have: jars, scripts, the folder
 * of the system's file. What lies where the operating system and its packages are must be there
 * already.
 *
 * @param staging a directory where each is linked under the name that it gets there
 * @param target the directory there
 * @param home the folder of the file that describes the system, which goes as a whole
 * @param links what is brought, with its name there
 * @param expected what has to be there
 */
record BroughtFiles(
    Path staging,
    String target,
    Optional<Path> home,
    Map<Path, String> links,
    Set<String> expected) {

  /** An absolute path, also one of several between colons. A URL has none. */
  private static final Pattern PATH = Pattern.compile("(?<![\\w./}-])/(?!/)[^\\s:;,='\"*?]+");

  private static final Pattern INSTALLED =
      Pattern.compile("/(usr|bin|sbin|lib\\w*|etc|opt|dev|proc|sys|run|snap|nix)(/.*)?");

  private static final long MOST_BYTES = 64_000_000;

  BroughtFiles(Path staging, String target, Optional<Path> home) {
    this(staging, target, home, new LinkedHashMap<>(), new LinkedHashSet<>());
  }

  /** Returns {@code text} with the places that its files have there. */
  String placed(String text) throws IOException {
    StringBuilder placed = new StringBuilder();
    Matcher paths = PATH.matcher(text);
    while (paths.find()) {
      paths.appendReplacement(placed, Matcher.quoteReplacement(place(paths.group())));
    }
    return paths.appendTail(placed).toString();
  }

  private String place(String path) throws IOException {
    Path local = Path.of(path).normalize();
    if (!Files.exists(local) || local.getNameCount() == 0) {
      return path;
    }
    if (INSTALLED.matcher(path).matches() && !isOurs(local)) {
      expected.add(path);
      return path;
    }
    Path whole = home.filter(local::startsWith).orElse(local);
    String name = links.get(whole);
    if (name == null) {
      name = links.size() + "-" + whole.getFileName();
      Files.createDirectories(staging);
      Files.createSymbolicLink(staging.resolve(name), whole.toAbsolutePath());
      links.put(whole, name);
    }
    String below = whole.equals(local) ? "" : "/" + whole.relativize(local);
    return target + "/" + name + below + (path.endsWith("/") ? "/" : "");
  }

  /** Faultline may be installed here, as below {@code /opt}; that says nothing of hosts. */
  private static boolean isOurs(Path file) {
    return Splitter.on(File.pathSeparatorChar)
        .splitToStream(System.getProperty("java.class.path"))
        .anyMatch(entry -> Path.of(entry).toAbsolutePath().normalize().equals(file));
  }

  /**
   * Returns a program among them for each kind of machine that there is one for, as {@code uname
   * -m} calls it. Scripts and Java run on any.
   */
  Map<String, Path> machines() throws IOException {
    Map<String, Path> machines = new LinkedHashMap<>();
    for (Path whole : links.keySet()) {
      try (Stream<Path> files = Files.walk(whole, FileVisitOption.FOLLOW_LINKS)) {
        for (Path file : (Iterable<Path>) files.filter(Files::isExecutable)::iterator) {
          Optional<String> machine = Files.isRegularFile(file) ? machine(file) : Optional.empty();
          machine.ifPresent(name -> machines.putIfAbsent(name, file));
        }
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return machines;
  }

  /** Reads the head of a program of Linux (ELF); the machine is told in two bytes, lowest first. */
  private static Optional<String> machine(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] head = in.readNBytes(20);
      return head.length == 20 && head[0] == 0x7f && head[1] == 'E' && head[2] == 'L'
          ? machine((head[18] & 0xff) | (head[19] & 0xff) << 8)
          : Optional.empty();
    }
  }

  private static Optional<String> machine(int number) {
    return switch (number) {
      case 21 -> Optional.of("ppc64le");
      case 62 -> Optional.of("x86_64");
      case 183 -> Optional.of("aarch64");
      case 243 -> Optional.of("riscv64");
      case 258 -> Optional.of("loongarch64");
      default -> Optional.empty();
    };
  }

  /** Packs all of them, if there are any. */
  Optional<Path> archive() throws IOException, EnvironmentException {
    if (links.isEmpty()) {
      return Optional.empty();
    }
    if (home.isPresent() && links.containsKey(home.get()) && size(home.get()) > MOST_BYTES) {
      throw new EnvironmentException(
          home.get() + " is too large to be brought to every host",
          "Put the file about the system into a folder with what its nodes need and nothing else.");
    }
    return Optional.of(pack(staging));
  }

  private static long size(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** Packs what is in {@code folder}, and what links there lead to. */
  static Path pack(Path folder) throws IOException {
    Path archive = folder.resolveSibling(folder.getFileName() + ".tar");
    Process tar =
        new ProcessBuilder(List.of("tar", "-chf", archive.toString(), "-C", folder.toString(), "."))
            .redirectErrorStream(true)
            .start();
    String said = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (tar.waitFor() != 0) {
        throw new IOException("files could not be packed: " + SshCommand.lastLine(said));
      }
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    }
    return archive;
  }
}
