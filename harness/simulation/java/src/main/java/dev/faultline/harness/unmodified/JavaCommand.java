package dev.faultline.harness.unmodified;

import dev.faultline.harness.CompiledSource;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.UnpackedFiles;
import dev.faultline.harness.simulation.programs.PatchedJvm.UnsupportedProgramException;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.machine.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed command line of a Java program: {@code java [options] -cp CLASSPATH Main args} or {@code
 * java [options] -jar FILE args}. A source file may be given instead of the main class.
 *
 * @param classPath the directories and jars on the class path, in order
 * @param properties the system properties set with {@code -D}
 * @param environment the environment variables
 * @param options the remaining JVM options, each joined to its value with an equals sign
 * @param release the version of the JDK that the command names, if its feature release differs from
 *     this JVM's
 * @param applicationClasses the names of the program's own classes, if its jar separates them from
 *     libraries; otherwise empty
 */
record JavaCommand(
    List<String> classPath,
    Map<String, String> properties,
    Map<String, String> environment,
    String mainClass,
    List<String> arguments,
    List<String> options,
    Optional<String> release,
    Set<String> applicationClasses) {

  /** Options that grant access to a package. Exporting is treated as opening, which grants more. */
  private static final List<String> PACKAGE_ACCESS_OPTIONS =
      List.of("--add-opens", "--add-exports");

  /** Options whose value is the next argument. */
  private static final List<String> OPTIONS_WITH_VALUE =
      List.of(
          "--add-opens",
          "--add-exports",
          "--add-modules",
          "--add-reads",
          "--limit-modules",
          "--enable-native-access",
          "--source");

  private static final String REMEDY =
      "Set 'program' to java and put the main class in 'arguments', or use --cluster process.";

  private static final String PREVIEW_OPTION = "--enable-preview";

  /**
   * Matches the options that enable or disable assertions, with an optional scope after a colon.
   */
  private static final Pattern ASSERTIONS =
      Pattern.compile("-(ea|enableassertions|da|disableassertions)(:.*)?");

  /**
   * Matches the options that the simulator ignores although they could change a program's
   * behaviour.
   */
  private static final Pattern IGNORED_OPTIONS =
      Pattern.compile(
          "(--add-modules|--limit-modules|--patch-module|--upgrade-module-path"
              + "|-Xbootclasspath|-esa|-enablesystemassertions).*");

  private static final Pattern JAVA_VERSION_LINE = Pattern.compile("(?m)^JAVA_VERSION=\"(.+)\"$");

  /**
   * The environment variable that tells the bundled server that it need not set up a parent-death
   * signal.
   */
  private static final String PARENT_DEATH_SIGNAL_VARIABLE = "FAULTLINE_PARENT_DEATH_SIGNAL";

  /** Returns a command that has only a class path and an environment. */
  static JavaCommand ofClassPath(String entries, Map<String, String> environment) {
    return new JavaCommand(
        classPathEntries(entries),
        Map.of(),
        environment,
        "",
        List.of(),
        List.of(),
        Optional.empty(),
        Set.of());
  }

  /**
   * Returns whether {@code launch} runs the java executable directly, rather than through a script.
   */
  static boolean isJava(Launch launch) {
    return List.of("java", "java.exe").contains(executableFileName(launch));
  }

  private static String executableFileName(Launch launch) {
    return Path.of(launch.words().getFirst()).getFileName().toString();
  }

  /**
   * Parses {@code launch}.
   *
   * @throws EnvironmentException if it does not start a Java program, or does so in an unsupported
   *     way
   */
  static JavaCommand of(Launch launch) throws EnvironmentException {
    List<String> argv = launch.words();
    if (!isJava(launch)) {
      throw unsupportedProgramError(
          "nodes are started by '" + executableFileName(launch) + "', which is not a java command");
    }
    Map<String, String> properties = new LinkedHashMap<>();
    @Nullable String entries = launch.environment().get("CLASSPATH");
    @Nullable String jar = null;
    List<String> options = new ArrayList<>();
    int next = 1;
    for (; next < argv.size() && argv.get(next).startsWith("-") && jar == null; next++) {
      String argument = argv.get(next);
      if (argument.equals("-cp")
          || argument.equals("-classpath")
          || argument.equals("--class-path")) {
        entries = optionValue(argv, ++next);
      } else if (argument.startsWith("--class-path=")) {
        entries = argument.substring("--class-path=".length());
      } else if (argument.equals("-jar")) {
        jar = optionValue(argv, ++next);
      } else if (argument.startsWith("-D")) {
        String[] pair = argument.substring(2).split("=", 2);
        properties.put(pair[0], pair.length == 1 ? "" : pair[1]);
      } else if (argument.equals("-m")
          || argument.equals("--module")
          || argument.startsWith("-javaagent")) {
        throw unsupportedProgramError(
            "nodes are started with '" + argument + "', which the Java simulator does not support");
      } else {
        options.add(
            OPTIONS_WITH_VALUE.contains(argument)
                ? argument + "=" + optionValue(argv, ++next)
                : argument);
      }
    }
    Optional<String> release = releaseIfDifferent(argv.getFirst());
    if (jar != null) {
      return ofJar(
          jar, properties, launch.environment(), argv.subList(next, argv.size()), options, release);
    }
    if (next < argv.size() && argv.get(next).startsWith("@")) {
      throw unsupportedProgramError(
          "nodes are started with the argument file "
              + argv.get(next)
              + ", which the Java simulator does not support");
    }
    if (next >= argv.size()) {
      throw commandError(
          "the command that starts the nodes has no main class: " + String.join(" ", argv));
    }
    List<String> classPath = classPathEntries(entries == null ? "." : entries);
    String main = argv.get(next);
    if (main.endsWith(".java")) {
      CompiledSource compiled =
          compile(
              Path.of(main),
              String.join(File.pathSeparator, classPath),
              options.contains(PREVIEW_OPTION));
      classPath.addFirst(compiled.directory().toString());
      main = compiled.mainClass();
    }
    return new JavaCommand(
        classPath,
        properties,
        environment(launch.environment()),
        main,
        List.copyOf(argv.subList(next + 1, argv.size())),
        options,
        release,
        Set.of());
  }

  /**
   * Returns the JDK packages that are opened or exported to the program, each as {@code
   * module/package}.
   */
  List<String> openedPackages() {
    return options.stream()
        .map(option -> option.split("=", -1)) // The last part, the target module, is ignored.
        .filter(parts -> parts.length > 1 && PACKAGE_ACCESS_OPTIONS.contains(parts[0]))
        .map(parts -> parts[1])
        .toList();
  }

  /** Returns the options that enable or disable assertions, in order. */
  List<String> assertionOptions() {
    return options.stream().filter(ASSERTIONS.asMatchPredicate()).toList();
  }

  boolean enablesPreviewFeatures() {
    return options.contains(PREVIEW_OPTION);
  }

  /**
   * Returns warnings about how the simulated node differs from a real process started with this
   * command.
   */
  List<String> differences() {
    List<String> differences = new ArrayList<>();
    release.ifPresent(other ->
        differences.add(
            "running on Java " + Runtime.version().feature() + " instead of Java " + other));
    List<String> ignored = options.stream().filter(IGNORED_OPTIONS.asMatchPredicate()).toList();
    if (!ignored.isEmpty()) {
      differences.add("these JVM options are ignored: " + String.join(" ", ignored));
    }
    return differences;
  }

  /**
   * Reads the version of {@code java} from its JDK's {@code release} file. Returns empty if the
   * version is unknown or has the same feature release as this JVM.
   */
  private static Optional<String> releaseIfDifferent(String java) {
    try {
      Path program = new Program(java, "").onPath().orElse(Path.of(java)).toRealPath();
      Path home = program.resolve("../..").normalize();
      Matcher matcher = JAVA_VERSION_LINE.matcher(Files.readString(home.resolve("release")));
      return matcher.find()
          ? Optional.of(matcher.group(1))
              .filter(other -> !other.split("\\D", 2)[0].equals("" + Runtime.version().feature()))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty(); // The executable or its release file is missing.
    }
  }

  /** Compiles a source-file program, as {@code java File.java} does. */
  private static CompiledSource compile(Path source, String classPath, boolean hasPreview)
      throws EnvironmentException {
    try {
      Path cache = FileTree.cacheDirectory().resolve("programs");
      List<String> options =
          hasPreview
              ? List.of(PREVIEW_OPTION, "--release", "" + Runtime.version().feature())
              : List.of();
      return CompiledSource.of(source, classPath, classPath, cache, options);
    } catch (CompiledSource.DoesNotCompileException e) {
      throw commandError(source + " does not compile:\n" + e.getMessage());
    } catch (IOException e) {
      throw commandError(source + " cannot be compiled: " + e);
    }
  }

  private static JavaCommand ofJar(
      String jar,
      Map<String, String> properties,
      Map<String, String> variables,
      List<String> arguments,
      List<String> options,
      Optional<String> release)
      throws EnvironmentException {
    try (JarFile file = new JarFile(jar)) {
      Attributes attributes =
          file.getManifest() == null ? new Attributes() : file.getManifest().getMainAttributes();
      String main = attributes.getValue(Attributes.Name.MAIN_CLASS);
      if (main == null) {
        throw commandError(jar + " has no Main-Class in its manifest");
      }
      List<String> classPath = List.of(jar);
      Set<String> applicationClasses = Set.of();
      if (SpringBootJar.isDeclaredBy(attributes)) {
        SpringBootJar unpacked = unpack(file);
        main = unpacked.mainClass();
        classPath = unpacked.classPath();
        applicationClasses = unpacked.applicationClasses();
      }
      return new JavaCommand(
          classPath,
          properties,
          environment(variables),
          main,
          List.copyOf(arguments),
          Stream.concat(options.stream(), manifestOpenOptions(attributes)).toList(),
          release,
          applicationClasses);
    } catch (IOException e) {
      throw commandError(jar + " cannot be read: " + e.getMessage());
    }
  }

  private static SpringBootJar unpack(JarFile jar) throws EnvironmentException {
    UnpackedFiles store = UnpackedFiles.ofUser();
    try {
      return SpringBootJar.of(jar, store);
    } catch (IOException e) {
      throw new EnvironmentException(
          "cannot unpack " + jar.getName() + " to " + store.cache() + ": " + e,
          "Check that the jar is intact and the directory writable, or set XDG_CACHE_HOME to another one.",
          e);
    }
  }

  private static Stream<String> manifestOpenOptions(Attributes attributes) {
    return Stream.of("Add-Opens", "Add-Exports")
        .map(attributes::getValue)
        .filter(Objects::nonNull)
        .flatMap(value -> Arrays.stream(value.strip().split("\\s+")))
        .map(entry -> "--add-opens=" + entry);
  }

  /**
   * Returns the process's environment. It inherits nothing from this JVM's, which varies between
   * machines.
   */
  private static Map<String, String> environment(Map<String, String> variables) {
    Map<String, String> environment = new LinkedHashMap<>(variables);
    environment.put(PARENT_DEATH_SIGNAL_VARIABLE, "KILL");
    environment.putIfAbsent("PATH", "/usr/local/bin:/usr/bin:/bin");
    return environment;
  }

  private static String optionValue(List<String> argv, int index) throws EnvironmentException {
    if (index >= argv.size()) {
      throw commandError(
          "the command that starts the nodes ends with an option that needs a value");
    }
    return argv.get(index);
  }

  /** Returns the error for a command that might still run as a Linux program. */
  private static UnsupportedProgramException unsupportedProgramError(String problem) {
    return new UnsupportedProgramException(problem, REMEDY);
  }

  private static EnvironmentException commandError(String reason) {
    return new EnvironmentException(reason, REMEDY);
  }

  /**
   * Splits a class path into its entries. An entry that ends in an asterisk expands to all jars in
   * that directory.
   */
  private static List<String> classPathEntries(String classPath) {
    List<String> entries = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      if (entry.equals("*") || entry.endsWith(File.separator + "*")) {
        entries.addAll(jarsIn(Path.of(entry.substring(0, entry.length() - 1))));
      } else {
        entries.add(entry.isEmpty() ? "." : entry);
      }
    }
    return entries;
  }

  private static List<String> jarsIn(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(Path::toString).filter(name -> name.endsWith(".jar")).sorted().toList();
    } catch (IOException _) {
      return List.of(); // The node will then report a missing class.
    }
  }
}
