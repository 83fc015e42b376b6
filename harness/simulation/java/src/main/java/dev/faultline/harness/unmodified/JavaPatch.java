package dev.faultline.harness.unmodified;

import dev.faultline.harness.BoundedCache;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.unmodified.hooks.Classes;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.IdentityHashes;
import dev.faultline.harness.unmodified.hooks.Jdk;
import dev.faultline.harness.unmodified.hooks.Kernel;
import dev.faultline.harness.unmodified.hooks.Links;
import dev.faultline.harness.unmodified.hooks.MachineHooks;
import dev.faultline.harness.unmodified.hooks.MethodCoverageMap;
import dev.faultline.harness.unmodified.hooks.MonitorHooks;
import dev.faultline.harness.unmodified.hooks.SocketHooks;
import dev.faultline.harness.unmodified.hooks.Statics;
import dev.faultline.harness.unmodified.hooks.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Generates patched JDK classes that put the simulator in control of their behaviour. They are
 * generated once per JDK, and replace the originals through {@code --patch-module}.
 *
 * <p>In java.base, the patch redirects uses of time and threads ({@link Rewriter}), inserts hooks
 * at method entry ({@link MethodEntryHooks}), and exposes private members ({@link JdkAccessors}).
 * Every line of the latter two tables must match a member. A JDK that lacks one is rejected.
 */
final class JavaPatch {

  /** Thrown if this JDK lacks a member that the patch relies on. */
  static final class UnsupportedJdkException extends Exception {

    UnsupportedJdkException(String missing) {
      super(missing);
    }
  }

  /** The modules other than java.base whose threads and clocks a server may use. */
  private static final List<String> OTHER_MODULES =
      List.of(
          "java.logging",
          "java.management",
          "java.net.http",
          "java.rmi",
          "java.sql",
          "jdk.httpserver",
          "jdk.management");

  /**
   * Classes in those modules whose static state is specific to a program, and so must be per
   * process. This includes their nested classes.
   */
  private static final List<String> PER_PROCESS_CLASSES =
      List.of("java/sql/DriverManager", "java/util/logging/LogManager");

  /** Classes that must not be patched, because the JVM binds their native methods itself. */
  private static final List<String> UNPATCHABLE_CLASSES =
      List.of("java/lang/System", "jdk/internal/misc/VM");

  /** The hook classes that patched code calls, which are added to java.base. */
  private static final List<String> HOOK_CLASSES =
      nestMemberNames(
          Hooks.class,
          Classes.class,
          FileHooks.class,
          IdentityHashes.class,
          Statics.class,
          Links.class,
          MachineHooks.class,
          MonitorHooks.class,
          Jdk.class,
          Kernel.class,
          MethodCoverageMap.class,
          SocketHooks.class,
          Threads.class);

  private static final Pattern CACHE_KEY = Pattern.compile("java-\\d.*-[0-9a-f]{1,8}");
  private static final long MAX_CACHE_BYTES = 64L << 20;

  private static final String JDK_ACCESSOR_CLASS = Type.getInternalName(Jdk.class);

  /**
   * The name of the hosts file in the patch directory. It is the nodes' only source of host names.
   */
  static final String HOSTS = "hosts";

  /** Returns the name of a member in the format that the tables use. */
  private static String memberName(String owner, String member, String descriptor) {
    String name = Type.getObjectType(owner).getClassName() + "." + member;
    return descriptor.charAt(0) == '('
        ? Arrays.stream(Type.getArgumentTypes(descriptor))
            .map(type -> type.getClassName().substring(type.getClassName().lastIndexOf('.') + 1))
            .collect(Collectors.joining(",", name + "(", ")"))
        : name;
  }

  private final MethodEntryHooks entryHooks = new MethodEntryHooks();
  private final JdkAccessors accessors = new JdkAccessors();
  private final Map<String, ClassMetadata> metadataCache = new HashMap<>();
  private final Path outputDirectory;

  private JavaPatch(Path outputDirectory) {
    this.outputDirectory = outputDirectory;
  }

  /**
   * Returns the directory of patched classes for this JVM's JDK, which has one subdirectory per
   * module. Generates the classes unless they are cached.
   *
   * @param cache the directory in which patches are cached
   * @throws UnsupportedJdkException if this JDK lacks a member that must be patched
   */
  static Path getOrCreate(Path cache) throws IOException, UnsupportedJdkException {
    String key = "java-" + Runtime.version() + "-" + Long.toHexString(checksum());
    Path folder = cache.resolve(key);
    BoundedCache patches = new BoundedCache(cache, MAX_CACHE_BYTES, CACHE_KEY);
    if (patches.tryUse(key)) {
      return folder;
    }
    Files.createDirectories(cache);
    Path staging = Files.createTempDirectory(cache, "java-");
    try {
      new JavaPatch(staging).writePatch();
      patches.addIfAbsent(key, staging);
    } finally {
      FileTree.delete(staging);
    }
    return folder;
  }

  /**
   * Returns a checksum of the classes that generate the patch or are part of it, for use in the
   * cache key.
   */
  private static long checksum() throws IOException {
    CRC32 sum = new CRC32();
    for (String name :
        nestMemberNames(
            JavaPatch.class,
            JdkAccessors.class,
            MethodEntryHooks.class,
            MonitorLocals.class,
            ManagementPatch.class,
            ClassMetadata.class,
            Rewriter.class,
            SharedClass.class,
            SharedMethod.class,
            SocketPatch.class)) {
      sum.update(readHarnessClass(name));
    }
    for (String name : HOOK_CLASSES) {
      sum.update(readHarnessClass(name));
    }
    return sum.getValue();
  }

  /** Returns the internal names of {@code types} and their nested classes. */
  private static List<String> nestMemberNames(Class<?>... types) {
    return Arrays.stream(types)
        .flatMap(type -> Arrays.stream(type.getNestMembers()))
        .map(Type::getInternalName)
        .toList();
  }

  private static byte[] readHarnessClass(String name) throws IOException {
    try (InputStream in = JavaPatch.class.getResourceAsStream("/" + name + ".class")) {
      if (in == null) {
        throw new IOException("the class " + name + " is missing");
      }
      return in.readAllBytes();
    }
  }

  private void writePatch() throws IOException, UnsupportedJdkException {
    Files.writeString(outputDirectory.resolve(HOSTS), "127.0.0.1 localhost\n");
    Path modules = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("modules");
    SocketPatch sockets = new SocketPatch();
    rewriteModule(
        "java.base",
        modules.resolve("java.base"),
        bytes -> rewriteJavaBase(sockets.rewrite(bytes)));
    rewriteModule("jdk.net", modules.resolve("jdk.net"), sockets::rewrite);
    for (String module : OTHER_MODULES) {
      if (Files.exists(modules.resolve(module))) {
        rewriteModule(
            module,
            modules.resolve(module),
            bytes ->
                hasPerProcessStatics(new ClassReader(bytes).getClassName())
                    ? Rewriter.rewriteShared(bytes, this::metadata)
                    : ManagementPatch.rewrite(Rewriter.rewriteOutsideJavaBase(bytes, false)));
      }
    }
    Optional<String> missing =
        Stream.concat(sockets.missing(), Stream.concat(entryHooks.missing(), accessors.missing()))
            .findFirst();
    if (missing.isPresent()) {
      throw new UnsupportedJdkException(missing.get());
    }
    for (String name : HOOK_CLASSES) {
      writeClassFile(
          "java.base",
          name,
          name.equals(JDK_ACCESSOR_CLASS)
              ? accessors.generateAccessors(readHarnessClass(name))
              : readHarnessClass(name));
    }
  }

  private static boolean hasPerProcessStatics(String name) {
    return PER_PROCESS_CLASSES.contains(name.split("\\$", 2)[0]);
  }

  /**
   * Returns the metadata of a JDK class whose static state is per process, or null for any other
   * class.
   */
  private @Nullable ClassMetadata metadata(String name) {
    if (!hasPerProcessStatics(name)) {
      return null;
    }
    ClassMetadata cached = metadataCache.get(name);
    if (cached == null) {
      try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
        cached = new ClassMetadata(Objects.requireNonNull(in).readAllBytes(), this::metadata);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      metadataCache.put(name, cached);
    }
    return cached;
  }

  private void writeClassFile(String module, String name, byte[] bytes) throws IOException {
    Path file = outputDirectory.resolve(module).resolve(name + ".class");
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }

  private interface ClassTransform {
    byte[] apply(byte[] bytes);
  }

  private void rewriteModule(String module, Path moduleRoot, ClassTransform transform)
      throws IOException {
    try (Stream<Path> files = Files.walk(moduleRoot)) {
      files
          .filter(file -> file.toString().endsWith(".class"))
          .filter(file -> !file.endsWith("module-info.class"))
          .forEach(file -> {
            try {
              byte[] bytes = Files.readAllBytes(file);
              byte[] changed = transform.apply(bytes);
              if (!Arrays.equals(bytes, changed)) {
                String path = moduleRoot.relativize(file).toString();
                writeClassFile(
                    module, path.substring(0, path.length() - ".class".length()), changed);
              }
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  /** Rewrites a class of java.base. */
  private byte[] rewriteJavaBase(byte[] bytes) {
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    JavaBaseVisitor base = new JavaBaseVisitor(reader.getClassName(), writer);
    reader.accept(base, 0);
    return base.changed.get() && !UNPATCHABLE_CLASSES.contains(base.name)
        ? writer.toByteArray()
        : bytes;
  }

  /** Makes the listed members public, and inserts the listed hook calls into methods. */
  private final class JavaBaseVisitor extends ClassVisitor {
    private final String name;
    private final boolean hasAccessors;
    private final boolean hasEntryHooks;
    private final AtomicBoolean changed;

    JavaBaseVisitor(String name, ClassVisitor next) {
      super(Opcodes.ASM9, next);
      this.name = name;
      String prefix = Type.getObjectType(name).getClassName() + ".";
      this.hasAccessors = JdkAccessors.hasMemberWithPrefix(prefix);
      this.hasEntryHooks = MethodEntryHooks.hasMethodWithPrefix(prefix);
      this.changed = new AtomicBoolean(hasAccessors || hasEntryHooks);
    }

    private int widenAccess(int access, String member, String descriptor) {
      return hasAccessors
          ? accessors.widenAccess(
              access, memberName(name, member, descriptor), name, member, descriptor)
          : access;
    }

    @Override
    public void visit(
        int version,
        int access,
        String self,
        @Nullable String signature,
        @Nullable String superName,
        String @Nullable [] interfaces) {
      super.visit(
          version,
          hasAccessors ? access | Opcodes.ACC_PUBLIC : access,
          self,
          signature,
          superName,
          interfaces);
    }

    @Override
    public @Nullable FieldVisitor visitField(
        int access,
        String member,
        String descriptor,
        @Nullable String signature,
        @Nullable Object value) {
      return super.visitField(
          widenAccess(access, member, descriptor), member, descriptor, signature, value);
    }

    @Override
    public MethodVisitor visitMethod(
        int access,
        String method,
        String descriptor,
        @Nullable String signature,
        String @Nullable [] exceptions) {
      MethodVisitor next =
          Rewriter.redirectInJavaBase(
              name,
              super.visitMethod(
                  widenAccess(access, method, descriptor),
                  method,
                  descriptor,
                  signature,
                  exceptions),
              changed);
      return hasEntryHooks
          ? entryHooks.instrument(next, memberName(name, method, descriptor), descriptor)
          : next;
    }

    @Override
    public void visitEnd() {
      int access = Opcodes.ACC_PUBLIC | Opcodes.ACC_VOLATILE | Opcodes.ACC_TRANSIENT;
      if (name.equals("java/lang/Thread")) {
        // The virtual thread that backs this thread.
        visitField(access, "faultlineBacking", "Ljava/lang/Thread;", null, null);
      } else if (name.equals("java/lang/Class")) {
        visitField(access, "faultlineHashes", Type.getDescriptor(IdentityHashes.class), null, null);
      }
      super.visitEnd();
    }
  }
}
