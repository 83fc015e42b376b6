package dev.faultline.harness.unmodified;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Inserts calls of hooks at the entry, or in some cases the exit, of selected methods of java.base.
 */
final class MethodEntryHooks {

  /**
   * The hooked methods. Each line gives the way in which the hook's result is used, the method, the
   * hook, and the local variable slots to pass to the hook. Slot 0 is {@code this} in an instance
   * method, and a long occupies two slots.
   */
  private static final List<Entry> TABLE =
      Entry.read(
          """
          # Threads.
          REPLACES java.lang.Thread.start() start 0
          REPLACES java.lang.Thread.start(ThreadContainer) start 0
          IF_BACKED java.lang.Thread.interrupt() interrupt 0
          IF_BACKED java.lang.Thread.isInterrupted() isInterrupted 0
          IF_BACKED java.lang.Thread.alive() alive 0
          IF_BACKED java.lang.Thread.threadState() threadState 0
          NOTIFIES java.lang.Thread.setContextClassLoader(ClassLoader) setContextClassLoader 0 1
          ON_LOOP java.lang.Thread$ThreadIdentifiers.next() threadId
          REPLACES_ARGUMENT java.util.concurrent.locks.LockSupport.unpark(Thread) backingOrSelf 0
          REPLACES_ARGUMENT java.lang.VirtualThread.<init>(Executor,String,int,Runnable) schedulerForNewThread 1
          NOTIFIES java.lang.VirtualThread.start(ThreadContainer) onVirtualThreadStart 0
          RETURNS_IF_NON_NULL java.lang.VirtualThread.schedule(Runnable,long,TimeUnit) schedule 0 1 2 4
          REPLACES java.lang.VirtualThread.unblockVirtualThreads() unblockVirtualThreads
          REPLACES java.lang.VirtualThread.parkOnCarrierThread(boolean,long) parkOnCarrierThread 0 1 2
          RETURNS_IF_NON_NULL java.lang.Thread.getThreadGroup() groupOfBacked 0
          SIMULATED java.lang.Thread.getAllThreads() getThreads
          SIMULATED java.lang.Thread.getAllStackTraces() allStackTraces
          REPLACES_ARGUMENT java.util.concurrent.TimeUnit.timedWait(Object,long) monitor 1
          # What a JVM has once.
          REPLACES java.lang.Thread.setDefaultUncaughtExceptionHandler(Thread$UncaughtExceptionHandler) setUncaughtHandler 0
          RETURNS_IF_NON_NULL java.lang.Thread.getDefaultUncaughtExceptionHandler() uncaughtHandler
          REPLACES java.net.URL.setURLStreamHandlerFactory(URLStreamHandlerFactory) setUrlFactory 0
          RETURNS_IF_NON_NULL java.net.URL.getURLStreamHandler(String) urlHandler 0
          # Classes that are loaded.
          NOTIFIES java.lang.ClassLoader.loadClass(String,boolean) beforeLoadClass 0 1
          ON_RETURN java.lang.ClassLoader.<init>(Void,String,ClassLoader) onLoaderCreated 0
          RETURNS_IF_NON_NULL java.lang.ClassLoader.getClassLoadingLock(String) lockOfLoader 0
          RETURNS_IF_NON_NULL java.lang.ClassLoader.defineClass(String,byte[],int,int,ProtectionDomain) findDefined 0 2 3 4
          RETURNS_IF_NON_NULL java.lang.invoke.MethodHandles$Lookup.defineClass(byte[]) findDefinedViaLookup 1 0
          REPLACES_ARGUMENT java.lang.invoke.MethodHandles$Lookup.defineClass(byte[]) defineViaLookup 1 0
          REPLACES_ARRAY_RANGE java.lang.ClassLoader.defineClass(String,byte[],int,int,ProtectionDomain) define 0 1 2 3 4
          RETURNS_IF_NON_NULL java.lang.Class.getEnumConstantsShared() enumConstants 0
          RETURNS_IF_NON_NULL java.lang.Class.enumConstantDirectory() enumDirectory 0
          # Static fields: reflection has its handles from here too.
          RETURNS_IF_NON_NULL java.lang.invoke.MethodHandles$Lookup.getDirectFieldCommon(byte,Class,MemberName) staticHandle 1 3
          RETURNS_IF_NON_NULL java.lang.invoke.VarHandles.makeFieldHandle(MemberName,Class,boolean) staticVarHandle 0
          NOTIFIES jdk.internal.misc.Unsafe.staticFieldOffset(Field) staticOffset 1
          # What the collector takes.
          NOTIFIES java.util.WeakHashMap.put(Object,Object) retain 1
          REPLACES java.nio.Bits.reserveMemory(long,long) reserveMemory 0 2
          # Chance.
          ON_LOOP java.util.Random.seedUniquifier() seed
          # The process and its machine.
          RETURNS_IF_NON_NULL java.net.InetAddress.getLocalHost() localHost
          REPLACES java.lang.Runtime.exit(int) exit 1
          REPLACES java.lang.Runtime.halt(int) halt 1
          SIMULATED java.lang.Runtime.addShutdownHook(Thread) addExitHook 1
          SIMULATED java.lang.Runtime.removeShutdownHook(Thread) removeExitHook 1
          RETURNS_IF_NON_NULL jdk.internal.misc.Signal.handle(Signal,Signal$Handler) signalHandler 0 1
          REPLACES jdk.internal.misc.Signal.raise(Signal) raise 0
          NOTIFIES java.lang.ProcessImpl.start(String[],Map,String,ProcessBuilder$Redirect[],boolean) refuseSubprocess
          REPLACES java.lang.ProcessHandleImpl.destroyProcess(boolean) isSimulated
          # Only the machine's own kernel could send a file to a socket by itself.
          REPLACES sun.nio.ch.UnixFileDispatcherImpl.canTransferToDirectly(SelectableChannel) isSimulated
          """,
          FilePatch.ENTRIES);

  private record Entry(HookMode mode, String method, String hook, List<Integer> localSlots) {

    static List<Entry> read(String... tables) {
      return Arrays.stream(tables)
          .flatMap(String::lines)
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" "))
          .map(row ->
              new Entry(
                  HookMode.valueOf(row[0]),
                  row[1],
                  row[2],
                  Arrays.stream(row).skip(3).map(Integer::valueOf).toList()))
          .toList();
    }
  }

  private enum HookMode {
    /** The hook is only notified, and the method continues. */
    NOTIFIES,
    /**
     * The hook is called when the method returns, with the values that the variables have at that
     * point.
     */
    ON_RETURN,
    /** If the hook returns true, the method returns immediately, with false if it has a result. */
    REPLACES,
    /** If the hook's result is not null, the method returns it immediately. */
    RETURNS_IF_NON_NULL,
    /** The hook's result replaces the first listed variable, and the method continues. */
    REPLACES_ARGUMENT,
    /**
     * The hook's result, an array, replaces the method's array, offset and length arguments, and
     * the method continues.
     */
    REPLACES_ARRAY_RANGE,
    /**
     * The hook replaces the method if the receiver is a platform thread that is backed by a virtual
     * thread.
     */
    IF_BACKED,
    /**
     * The hook replaces the method on the event loop's threads and on the simulated threads that
     * they run.
     */
    ON_LOOP,
    /** The hook replaces the method on threads of simulated processes. */
    SIMULATED
  }

  private final Set<String> instrumentedMethods = new HashSet<>();

  /** Returns whether the table has a method whose qualified name starts with {@code prefix}. */
  static boolean hasMethodWithPrefix(String prefix) {
    return TABLE.stream().anyMatch(entry -> entry.method().startsWith(prefix));
  }

  /**
   * Returns a visitor that inserts the table's hook calls into {@code method}, or {@code next} if
   * it has none.
   */
  MethodVisitor instrument(MethodVisitor next, String method, String descriptor) {
    List<Entry> matching = TABLE.stream().filter(entry -> entry.method().equals(method)).toList();
    if (matching.isEmpty()) {
      return next;
    }
    instrumentedMethods.add(method);
    return new Prologue(next, matching, Type.getReturnType(descriptor));
  }

  /** Returns the methods in the table that were not found in this JDK. */
  Stream<String> missing() {
    return TABLE.stream()
        .map(Entry::method)
        .filter(method -> !instrumentedMethods.contains(method));
  }

  /** Emits the hook calls before a method's original code. */
  private static final class Prologue extends MethodVisitor {

    private final List<Entry> entries;
    private final Type returnType;

    Prologue(MethodVisitor next, List<Entry> entries, Type returnType) {
      super(Opcodes.ASM9, next);
      this.entries = entries;
      this.returnType = returnType;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      for (Entry entry : entries) {
        Label resume = new Label();
        switch (entry.mode()) {
          case NOTIFIES -> emitHookCall(entry);
          case ON_RETURN -> {} // See visitInsn.
          case REPLACES_ARGUMENT -> {
            emitHookCall(entry);
            super.visitVarInsn(Opcodes.ASTORE, entry.localSlots().getFirst());
          }
          case REPLACES_ARRAY_RANGE -> {
            int array = entry.localSlots().get(2);
            emitHookCall(entry);
            super.visitInsn(Opcodes.DUP);
            super.visitVarInsn(Opcodes.ASTORE, array);
            super.visitInsn(Opcodes.ARRAYLENGTH);
            super.visitVarInsn(Opcodes.ISTORE, array + 2);
            super.visitInsn(Opcodes.ICONST_0);
            super.visitVarInsn(Opcodes.ISTORE, array + 1);
          }
          case REPLACES -> {
            emitHookCall(entry);
            super.visitJumpInsn(Opcodes.IFEQ, resume);
            if (!returnType.equals(Type.VOID_TYPE)) {
              super.visitInsn(Opcodes.ICONST_0);
            }
            super.visitInsn(returnType.getOpcode(Opcodes.IRETURN));
            emitResumeLabel(resume);
          }
          case RETURNS_IF_NON_NULL -> {
            emitHookCall(entry);
            super.visitInsn(Opcodes.DUP);
            super.visitJumpInsn(Opcodes.IFNULL, resume);
            super.visitInsn(Opcodes.ARETURN);
            super.visitLabel(resume);
            super.visitFrame(
                Opcodes.F_SAME1, 0, null, 1, new Object[] {returnType.getInternalName()});
            super.visitInsn(Opcodes.POP);
          }
          case IF_BACKED -> {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            emitReturnHookResultIf("isBacked", entry, resume);
          }
          case ON_LOOP -> emitReturnHookResultIf("isOnLoop", entry, resume);
          case SIMULATED -> emitReturnHookResultIf("isSimulated", entry, resume);
        }
      }
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
        entries.stream()
            .filter(entry -> entry.mode() == HookMode.ON_RETURN)
            .forEach(this::emitHookCall);
      }
      super.visitInsn(opcode);
    }

    private void emitReturnHookResultIf(String conditionHook, Entry entry, Label resume) {
      Rewriter.emitHookCall(mv, conditionHook);
      super.visitJumpInsn(Opcodes.IFEQ, resume);
      emitHookCall(entry);
      super.visitInsn(returnType.getOpcode(Opcodes.IRETURN));
      emitResumeLabel(resume);
    }

    private void emitResumeLabel(Label resume) {
      super.visitLabel(resume);
      super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
      // The method's original first stack map frame needs a distinct bytecode offset.
      super.visitInsn(Opcodes.NOP);
    }

    private void emitHookCall(Entry entry) {
      Type[] types = Type.getArgumentTypes(Rewriter.hookMethod(entry.hook()));
      for (int i = 0; i < types.length; i++) {
        super.visitVarInsn(types[i].getOpcode(Opcodes.ILOAD), entry.localSlots().get(i));
      }
      Rewriter.emitHookCall(mv, entry.hook());
    }
  }
}
