package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Classes;
import dev.faultline.harness.unmodified.hooks.FileHooks;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.IdentityHashes;
import dev.faultline.harness.unmodified.hooks.MachineHooks;
import dev.faultline.harness.unmodified.hooks.MonitorHooks;
import dev.faultline.harness.unmodified.hooks.Statics;
import dev.faultline.harness.unmodified.hooks.Threads;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites classes to call {@link Hooks} instead of the JDK for time, threads, randomness and
 * per-process state.
 */
final class Rewriter implements Hooks.Definer {

  /**
   * The offset of the minor version in a class file and, below, the minor version that marks
   * preview features.
   */
  private static final int MINOR_VERSION_OFFSET = 4;

  private static final int PREVIEW_MINOR_VERSION = 0xffff;

  /**
   * The hook methods by name. An overloaded hook is never called by its name alone, but with an
   * explicit descriptor.
   */
  private static final Map<String, Method> HOOK_METHODS =
      Stream.of(
              Hooks.class,
              Classes.class,
              MachineHooks.class,
              FileHooks.class,
              IdentityHashes.class,
              MonitorHooks.class,
              Statics.class,
              Threads.class)
          .flatMap(type -> Arrays.stream(type.getMethods()))
          .collect(
              Collectors.toMap(
                  Method::getName, method -> method, (one, other) -> one, LinkedHashMap::new));

  /**
   * Static methods of Thread. They are matched regardless of owner, because subclasses call them
   * through their own class name.
   */
  private static final List<String> THREAD_METHODS =
      List.of("currentThread()Ljava/lang/Thread;", "onSpinWait()V");

  /**
   * JDK thread pool classes that park their own platform threads. Their spin loops need not yield:
   * each is bounded, and a worker spins hundreds of times whenever it runs out of tasks.
   */
  private static final List<String> POOL_CLASSES =
      List.of(
          "java/util/concurrent/ForkJoinPool",
          "java/util/concurrent/ForkJoinTask",
          "java/util/concurrent/ForkJoinWorkerThread",
          "java/util/concurrent/CompletableFuture",
          "java/util/concurrent/CompletableFuture$Signaller",
          "java/util/concurrent/CountedCompleter",
          "java/util/concurrent/DelayScheduler");

  /** The static fields in which the JDK keeps its default thread pool. */
  private static final List<String> COMMON_POOLS =
      List.of(
          "java/util/concurrent/ForkJoinPool.common",
          "java/util/concurrent/CompletableFuture.ASYNC_POOL",
          "jdk/internal/net/http/HttpClientImpl.ASYNC_POOL");

  /** Methods that access per-process state. Each has a hook of the same name. */
  private static final List<String> PER_PROCESS_METHODS =
      List.of(
          "java/lang/Class.desiredAssertionStatus",
          "java/lang/ClassLoader.getSystemClassLoader",
          "java/lang/System.getProperty",
          "java/lang/System.setProperty",
          "java/lang/System.clearProperty",
          "java/lang/System.getProperties",
          "java/lang/System.getenv",
          "java/lang/System.gc",
          "java/lang/System.load",
          "java/lang/System.loadLibrary",
          "java/lang/Thread.getStackTrace",
          "java/lang/Runtime.gc",
          "java/lang/Runtime.freeMemory",
          "java/lang/Runtime.totalMemory",
          "java/lang/Runtime.maxMemory");

  /**
   * The subset of those methods that is not redirected in the JDK's own classes, since the JDK
   * needs its native code.
   */
  private static final List<String> NON_JDK_ONLY_METHODS =
      List.of("desiredAssertionStatus", "gc", "load", "loadLibrary");

  /**
   * The hooks for calls made by classes in java.base. The key is the called method, optionally
   * prefixed with the calling class. A hook that starts with a plus sign receives the method's
   * result instead of replacing the call.
   */
  private static final Map<String, String> JAVA_BASE_HOOKS =
      parseTable(
          """
          java/lang/System.nanoTime nanoTime
          java/lang/System.currentTimeMillis currentTimeMillis
          jdk/internal/misc/VM.getNanoTimeAdjustment nanoTimeAdjustment
          java/util/ImmutableCollections:java/lang/System.nanoTime salt
          java/lang/ClassLoader:java/lang/ClassLoader.getSystemClassLoader getSystemClassLoader
          java/util/ServiceLoader:java/lang/ClassLoader.getSystemClassLoader getSystemClassLoader
          java/lang/Boolean:java/lang/System.getProperty getProperty
          java/lang/Integer:java/lang/System.getProperty getProperty
          java/lang/Long:java/lang/System.getProperty getProperty
          java/lang/Thread:java/lang/Thread.isDaemon isDaemon
          java/util/concurrent/ThreadLocalRandom:java/lang/Thread.threadId threadSequenceNumber
          java/util/Timer:java/lang/ref/Cleaner.register registerExplicitCleanup
          java/util/concurrent/Executors$AutoShutdownDelegatedExecutorService:java/lang/ref/Cleaner.register registerExplicitCleanup
          sun/nio/ch/NioSocketImpl:java/lang/ref/Cleaner.register registerExplicitCleanup
          sun/nio/ch/DatagramChannelImpl:java/lang/ref/Cleaner.register registerExplicitCleanup
          java/lang/Object.hashCode hashOf
          java/lang/System.identityHashCode identityHashCode
          java/lang/ClassLoader.defineClass0 defineHidden
          java/lang/Class.getDeclaredMethods0 +orderedMethods
          java/lang/Class.getDeclaredConstructors0 +orderedConstructors
          java/net/NetworkInterface:java/net/NetworkInterface.getAll +interfaces
          sun/reflect/annotation/AnnotationInvocationHandler:java/util/Map.get +annotationValue
          pool:java/lang/Thread.currentThread currentThread
          jdk/internal/misc/InnocuousThread:java/lang/Thread.currentThread currentThread
          pool:jdk/internal/misc/Unsafe.park park
          pool:jdk/internal/misc/Unsafe.unpark unpark
          """);

  /** Strings for a quick pre-check: every class with a call to rewrite contains one of them. */
  private static final List<String> REWRITE_MARKERS =
      List.of(
          "currentThread",
          "onSpinWait",
          "nanoTime",
          "currentTimeMillis",
          "Propert",
          "getenv",
          "Memory",
          "getPlatformMBeanServer",
          "getStackTrace",
          "desiredAssertionStatus",
          "getSystemClassLoader",
          "load");

  /** Rewrites a class that is not part of the JDK. */
  @Override
  public byte[] define(@Nullable ClassLoader loader, @Nullable String name, byte[] bytes) {
    // Faultline uses JNA outside the simulation. System.load binds a library to its caller's class
    // loader, so JNA would not find its native methods if a hook made that call.
    if (isHarnessLoader(loader) && "com.sun.jna.Native".equals(name)) {
      return bytes;
    }
    SharedLoader.MetadataCache metadata =
        isHarnessLoader(loader) ? null : SharedLoader.metadataCache(loader);
    if (metadata != null) {
      ClassReader reader = new ClassReader(bytes);
      checkPreviewEnabled(reader);
      Statics.enterLoader(); // The loader is asked for the classes that this one references.
      try {
        return rewriteShared(
            reader,
            metadata.of(reader.getClassName(), bytes),
            metadata,
            true,
            loader instanceof SharedLoader);
      } catch (MethodTooLargeException e) {
        recordUnsupported(
            "the class " + reader.getClassName() + ", of which a method is too large");
        throw new LinkageError(e.getMessage(), e);
      } finally {
        Statics.leaveLoader();
      }
    }
    return mayNeedRewrite(bytes) ? rewriteOutsideJavaBase(bytes, true) : bytes;
  }

  /**
   * Rewrites a class that processes share, so that each process has its own static fields.
   *
   * @param recordsCoverage whether to record method coverage
   */
  private static byte[] rewriteShared(
      ClassReader reader,
      ClassMetadata self,
      ClassMetadata.Lookup lookup,
      boolean chargesClockReads,
      boolean recordsCoverage) {
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    ClassVisitor last =
        recordsCoverage ? new MethodCoverageInstrumenter(self.name, writer) : writer;
    Map<String, MonitorLocals> monitors = MonitorLocals.of(reader);
    reader.accept(
        new SharedClass(
            callRedirectingVisitor(last, new AtomicBoolean(), chargesClockReads),
            self,
            lookup,
            monitors),
        monitors.isEmpty() ? 0 : ClassReader.EXPAND_FRAMES);
    return writer.toByteArray();
  }

  /**
   * Rewrites a JDK class so that each process has its own static fields.
   *
   * @param lookup looks up the other classes that are rewritten in this way
   */
  static byte[] rewriteShared(byte[] bytes, ClassMetadata.Lookup lookup) {
    ClassReader reader = new ClassReader(bytes);
    return rewriteShared(
        reader, Objects.requireNonNull(lookup.apply(reader.getClassName())), lookup, false, false);
  }

  @Override
  public @Nullable Class<?> findDefined(ClassLoader loader, byte[] bytes) {
    return !isHarnessLoader(loader) && loader instanceof SharedLoader shared
        ? shared.findDefined(bytes)
        : null;
  }

  /**
   * Rejects a class with preview features unless the process has enabled them. The host JVM always
   * accepts such classes.
   */
  private static void checkPreviewEnabled(ClassReader reader) {
    if (reader.readUnsignedShort(MINOR_VERSION_OFFSET) == PREVIEW_MINOR_VERSION
        && Hooks.isSimulated()
        && !JavaThreadScheduler.current().process().hasPreview()) {
      throw new UnsupportedClassVersionError(
          "Preview features are not enabled for "
              + reader.getClassName()
              + ". Try running with '--enable-preview'");
    }
  }

  /** Records that the current process needs something that the simulator does not provide. */
  static void recordUnsupported(String feature) {
    if (Hooks.isSimulated()) {
      JavaThreadScheduler.current().process().recordUnsupported(feature);
    }
  }

  /**
   * Returns whether {@code loader} is the simulator's own loader, which loads the rewriter's
   * dependencies and no server classes.
   */
  private static boolean isHarnessLoader(@Nullable ClassLoader loader) {
    return Rewriter.class.getClassLoader().equals(loader);
  }

  /** Parses a table that has a key and a value on each line. */
  static Map<String, String> parseTable(String lines) {
    Map<String, String> table = new LinkedHashMap<>();
    lines
        .lines()
        .map(line -> line.split(" "))
        .filter(row -> row.length == 2) // Other lines are comments.
        .forEach(row -> table.put(row[0], row[1]));
    return table;
  }

  /** Returns the hook method with the given name, which must not be overloaded. */
  static Method hookMethod(String name) {
    return Objects.requireNonNull(HOOK_METHODS.get(name), name);
  }

  /** Emits a call of the named hook into {@code visitor}. */
  static void emitHookCall(MethodVisitor visitor, String name) {
    Method hookMethod = hookMethod(name);
    visitor.visitMethodInsn(
        Modifier.isStatic(hookMethod.getModifiers()) ? Opcodes.INVOKESTATIC : Opcodes.INVOKEVIRTUAL,
        Type.getInternalName(hookMethod.getDeclaringClass()),
        name,
        Type.getMethodDescriptor(hookMethod),
        false);
  }

  private static boolean mayNeedRewrite(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    for (String marker :
        REWRITE_MARKERS) { // No lambda: its class would be passed to this rewriter too.
      if (text.contains(marker)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Redirects the calls in a class outside java.base. Returns {@code bytes} itself if there are
   * none.
   *
   * @param chargesClockReads whether reading a clock advances virtual time. This is false for JDK
   *     classes, which are initialized once per JVM, so that only the first run would spend that
   *     time.
   */
  static byte[] rewriteOutsideJavaBase(byte[] bytes, boolean chargesClockReads) {
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    AtomicBoolean changed = new AtomicBoolean();
    reader.accept(callRedirectingVisitor(writer, changed, chargesClockReads), 0);
    return changed.get() ? writer.toByteArray() : bytes;
  }

  private static ClassVisitor callRedirectingVisitor(
      ClassVisitor next, AtomicBoolean changed, boolean chargesClockReads) {
    return new ClassVisitor(Opcodes.ASM9, next) {
      @Override
      public MethodVisitor visitMethod(
          int access,
          String name,
          String descriptor,
          @Nullable String signature,
          String @Nullable [] exceptions) {
        return redirectOutsideJavaBase(
            super.visitMethod(access, name, descriptor, signature, exceptions),
            changed,
            chargesClockReads);
      }
    };
  }

  /** Returns a visitor that redirects the calls in a method outside java.base. */
  private static MethodVisitor redirectOutsideJavaBase(
      MethodVisitor next, AtomicBoolean changed, boolean chargesClockReads) {
    return new HookedMethod(next, changed) {
      @Override
      public void visitMethodInsn(
          int opcode, String owner, String name, String descriptor, boolean isInterface) {
        Handle replacement =
            replacement(opcode == Opcodes.INVOKESTATIC, owner, name, descriptor, chargesClockReads);
        if (replacement != null && !isSuperHashCode(opcode, name)) {
          emitHook(replacement.getName(), replacement.getDesc());
          return;
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (name.equals("getPlatformMBeanServer")) {
          emitHook("mbeanServer");
          super.visitTypeInsn(Opcodes.CHECKCAST, "javax/management/MBeanServer");
        }
      }

      // Also redirects method references, such as System::nanoTime.
      @Override
      public void visitInvokeDynamicInsn(
          String name, String descriptor, Handle bootstrap, Object... arguments) {
        Object[] hooked = arguments.clone();
        for (int i = 0; i < hooked.length; i++) {
          if (hooked[i] instanceof Handle method) {
            Handle replacement =
                replacement(
                    method.getTag() == Opcodes.H_INVOKESTATIC,
                    method.getOwner(),
                    method.getName(),
                    method.getDesc(),
                    chargesClockReads);
            if (replacement != null) {
              changed.set(true);
              hooked[i] = replacement;
            }
          }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, hooked);
      }
    };
  }

  /**
   * Returns whether this is a {@code super.hashCode()} call, whose enclosing call is already
   * hooked.
   */
  private static boolean isSuperHashCode(int opcode, String name) {
    return opcode == Opcodes.INVOKESPECIAL && name.equals("hashCode");
  }

  /** Returns the hook that replaces a method, or null if there is none. */
  private static @Nullable Handle replacement(
      boolean isStatic, String owner, String name, String descriptor, boolean chargesClockReads) {
    if (!isStatic && (name + descriptor).equals("hashCode()I")) {
      return hookHandle("hashOf", Type.getMethodDescriptor(hookMethod("hashOf")));
    }
    String hook =
        switch (owner + "." + name) {
          case "java/lang/System.identityHashCode" -> name;
          case "java/lang/ref/Cleaner.register" -> chargesClockReads ? null : "registerRetained";
          case "java/lang/System.nanoTime" -> chargesClockReads ? "chargedNanoTime" : name;
          case "java/lang/System.currentTimeMillis" ->
              chargesClockReads ? "chargedCurrentTimeMillis" : name;
          default ->
              (isStatic && THREAD_METHODS.contains(name + descriptor))
                      || (PER_PROCESS_METHODS.contains(owner + "." + name)
                          && (chargesClockReads || !NON_JDK_ONLY_METHODS.contains(name)))
                  ? name
                  : null;
        };
    return hook == null
        ? null
        : hookHandle(hook, isStatic ? descriptor : "(L" + owner + ";" + descriptor.substring(1));
  }

  private static Handle hookHandle(String hook, String descriptor) {
    return new Handle(Opcodes.H_INVOKESTATIC, owner(hook), hook, descriptor, false);
  }

  /** Returns the internal name of the class that declares the named hook and its overloads. */
  private static String owner(String hook) {
    return Type.getInternalName(hookMethod(hook).getDeclaringClass());
  }

  /**
   * Returns a visitor that redirects the calls in a method of the java.base class {@code
   * className}.
   */
  static MethodVisitor redirectInJavaBase(
      String className, MethodVisitor next, AtomicBoolean changed) {
    String caller = POOL_CLASSES.contains(className) ? "pool:" : className + ":";
    return new HookedMethod(next, changed) {
      @Override
      public void visitMethodInsn(
          int opcode, String owner, String name, String descriptor, boolean isInterface) {
        String method = isSuperHashCode(opcode, name) ? "" : owner + "." + name;
        String hook =
            JAVA_BASE_HOOKS.getOrDefault(
                caller + method, JAVA_BASE_HOOKS.getOrDefault(method, "+"));
        boolean isAfter = hook.charAt(0) == '+';
        if (isAfter) {
          super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }
        if (opcode == Opcodes.INVOKESTATIC && !isAfter) {
          emitHook(hook, descriptor);
        } else if (hook.length() > 1) {
          emitHook(isAfter ? hook.substring(1) : hook);
        }
      }

      @Override
      public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        super.visitFieldInsn(opcode, owner, name, descriptor);
        if (className.equals("java/lang/ProcessHandleImpl")
            && opcode == Opcodes.GETFIELD
            && name.equals("pid")) {
          emitHook("pid");
        }
      }
    };
  }

  /** A method visitor that can emit hook calls, and records whether it has done so. */
  private static class HookedMethod extends MethodVisitor {

    private final AtomicBoolean changed;

    HookedMethod(MethodVisitor next, AtomicBoolean changed) {
      super(Opcodes.ASM9, next);
      this.changed = changed;
    }

    void emitHook(String name, String descriptor) {
      changed.set(true);
      mv.visitMethodInsn(Opcodes.INVOKESTATIC, owner(name), name, descriptor, false);
    }

    void emitHook(String name) {
      changed.set(true);
      emitHookCall(mv, name);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      super.visitFieldInsn(opcode, owner, name, descriptor);
      if (opcode == Opcodes.GETSTATIC && COMMON_POOLS.contains(owner + "." + name)) {
        emitHook("pool", "(" + descriptor + ")" + descriptor);
      }
    }
  }
}
