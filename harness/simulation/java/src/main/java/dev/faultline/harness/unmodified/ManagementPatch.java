package dev.faultline.harness.unmodified;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Patches the JDK's management beans so that a simulated process sees the same JVM and machine
 * statistics in every run, whether it reads them directly, by reflection or through an MBean
 * server.
 */
final class ManagementPatch extends ClassVisitor {

  private static final List<String> PACKAGES =
      List.of("sun/management/", "com/sun/management/internal/");

  private static final String MEMORY_USAGE = "java/lang/management/MemoryUsage";
  private static final String RUNTIME_BEAN = "sun/management/RuntimeImpl";

  /**
   * The garbage collector bean. Its getters are native methods of its superclass, so the patch adds
   * overrides.
   */
  private static final String COLLECTOR_BEAN =
      "com/sun/management/internal/GarbageCollectorExtImpl";

  private static final String THREAD_BEAN = "sun/management/ThreadImpl";

  /** The native methods of the thread bean that have a hook of the same name. */
  private static final List<String> THREAD_NATIVES =
      List.of(
          "getThreads",
          "getThreadInfo1",
          "dumpThreads0",
          "findMonitorDeadlockedThreads0",
          "findDeadlockedThreads0",
          "resetPeakThreadCount0");

  /** The prefix of a generated method that chooses between such a native method and its hook. */
  private static final String DISPATCH_PREFIX = "dispatch$";

  private final String name;

  private ManagementPatch(String name, ClassVisitor next) {
    super(Opcodes.ASM9, next);
    this.name = name;
  }

  /**
   * Returns the patched class file, or {@code bytes} itself if the class is not a management bean.
   */
  static byte[] rewrite(byte[] bytes) {
    ClassReader reader = new ClassReader(bytes);
    String name = reader.getClassName();
    boolean isBean = name.endsWith("Impl") && PACKAGES.stream().anyMatch(name::startsWith);
    if (!isBean && !name.equals(MEMORY_USAGE)) {
      return bytes;
    }
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    reader.accept(new ManagementPatch(name, writer), 0);
    return writer.toByteArray();
  }

  @Override
  public MethodVisitor visitMethod(
      int access,
      String method,
      String descriptor,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    MethodVisitor next = super.visitMethod(access, method, descriptor, signature, exceptions);
    if (name.equals(THREAD_BEAN)) {
      if (THREAD_NATIVES.contains(method)) {
        addDispatch(method, descriptor);
      }
      next = new DispatchedCalls(next);
    }
    boolean isGetter = (access & Opcodes.ACC_PUBLIC) != 0 && method.startsWith("get");
    return isGetter ? new HookedGetter(next, name.equals(RUNTIME_BEAN), method) : next;
  }

  @Override
  public void visitEnd() {
    if (name.equals(COLLECTOR_BEAN)) {
      for (String getter : List.of("getCollectionCount", "getCollectionTime")) {
        MethodVisitor method = visitMethod(Opcodes.ACC_PUBLIC, getter, "()J", null, null);
        method.visitCode();
        method.visitVarInsn(Opcodes.ALOAD, 0);
        method.visitMethodInsn(
            Opcodes.INVOKESPECIAL, "sun/management/GarbageCollectorImpl", getter, "()J", false);
        method.visitInsn(Opcodes.LRETURN);
        method.visitMaxs(0, 0);
        method.visitEnd();
      }
    }
    super.visitEnd();
  }

  /** Adds a method that calls the hook on simulated threads, and {@code method} on all others. */
  private void addDispatch(String method, String descriptor) {
    int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
    MethodVisitor code = cv.visitMethod(access, DISPATCH_PREFIX + method, descriptor, null, null);
    Type result = Type.getReturnType(descriptor);
    Label outside = new Label();
    code.visitCode();
    Rewriter.emitHookCall(code, "showsSimulatedThreads");
    code.visitJumpInsn(Opcodes.IFEQ, outside);
    loadArguments(code, descriptor);
    Rewriter.emitHookCall(code, method);
    if (result.getSort() == Type.ARRAY) {
      code.visitTypeInsn(Opcodes.CHECKCAST, result.getInternalName());
    }
    code.visitInsn(result.getOpcode(Opcodes.IRETURN));
    code.visitLabel(outside);
    code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
    loadArguments(code, descriptor);
    code.visitMethodInsn(Opcodes.INVOKESTATIC, THREAD_BEAN, method, descriptor, false);
    code.visitInsn(result.getOpcode(Opcodes.IRETURN));
    code.visitMaxs(0, 0);
    code.visitEnd();
  }

  private static void loadArguments(MethodVisitor code, String descriptor) {
    int slot = 0;
    for (Type type : Type.getArgumentTypes(descriptor)) {
      code.visitVarInsn(type.getOpcode(Opcodes.ILOAD), slot);
      slot += type.getSize();
    }
  }

  /** Redirects calls of the thread bean's native methods to the generated methods. */
  private static final class DispatchedCalls extends MethodVisitor {

    DispatchedCalls(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String descriptor, boolean isInterface) {
      boolean isHooked = owner.equals(THREAD_BEAN) && THREAD_NATIVES.contains(method);
      super.visitMethodInsn(
          opcode, owner, isHooked ? DISPATCH_PREFIX + method : method, descriptor, isInterface);
    }
  }

  /** Passes a getter's return value through a hook. */
  private static final class HookedGetter extends MethodVisitor {

    private final boolean isRuntimeBean;
    private final String method;

    HookedGetter(MethodVisitor next, boolean isRuntimeBean, String method) {
      super(Opcodes.ASM9, next);
      this.isRuntimeBean = isRuntimeBean;
      this.method = method;
    }

    @Override
    public void visitInsn(int opcode) {
      switch (opcode) {
        case Opcodes.LRETURN -> emitStatisticHook();
        case Opcodes.IRETURN -> {
          super.visitInsn(Opcodes.I2L);
          emitStatisticHook();
          super.visitInsn(Opcodes.L2I);
        }
        case Opcodes.DRETURN -> Rewriter.emitHookCall(mv, "cpuLoad");
        case Opcodes.ARETURN -> {
          if (isRuntimeBean && method.equals("getName")) {
            Rewriter.emitHookCall(mv, "jvmName");
          } else if (isRuntimeBean && method.equals("getInputArguments")) {
            Rewriter.emitHookCall(mv, "jvmArguments");
          }
        }
        default -> {}
      }
      super.visitInsn(opcode);
    }

    private void emitStatisticHook() {
      super.visitLdcInsn(method);
      Rewriter.emitHookCall(mv, "jvmStatistic");
    }
  }
}
