package dev.faultline.harness.unmodified;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Patches the JDK's management beans so that a simulated process sees the same JVM and machine
 * statistics in every run, whether it reads them directly, by reflection or through an MBean
 * server.
 */
final class ManagementPatch extends ClassVisitor {

  private static final List<String> PACKAGES =
      List.of("sun/management/", "com/sun/management/internal/");

  private static final String USAGE = "java/lang/management/MemoryUsage";
  private static final String RUNTIME = "sun/management/RuntimeImpl";

  /**
   * The garbage collector bean. Its getters are native methods of its superclass, so the patch adds
   * overrides.
   */
  private static final String COLLECTOR = "com/sun/management/internal/GarbageCollectorExtImpl";

  private final String name;

  private ManagementPatch(String name, ClassVisitor next) {
    super(Opcodes.ASM9, next);
    this.name = name;
  }

  /**
   * Returns the patched class file, or {@code bytes} itself if the class is not a management bean.
   */
  static byte[] of(byte[] bytes) {
    ClassReader reader = new ClassReader(bytes);
    String name = reader.getClassName();
    boolean isBean = name.endsWith("Impl") && PACKAGES.stream().anyMatch(name::startsWith);
    if (!isBean && !name.equals(USAGE)) {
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
    boolean isAsked = (access & Opcodes.ACC_PUBLIC) != 0 && method.startsWith("get");
    return isAsked ? new Answer(next, name.equals(RUNTIME), method) : next;
  }

  @Override
  public void visitEnd() {
    if (name.equals(COLLECTOR)) {
      for (String figure : List.of("getCollectionCount", "getCollectionTime")) {
        MethodVisitor method = visitMethod(Opcodes.ACC_PUBLIC, figure, "()J", null, null);
        method.visitCode();
        method.visitVarInsn(Opcodes.ALOAD, 0);
        method.visitMethodInsn(
            Opcodes.INVOKESPECIAL, "sun/management/GarbageCollectorImpl", figure, "()J", false);
        method.visitInsn(Opcodes.LRETURN);
        method.visitMaxs(0, 0);
        method.visitEnd();
      }
    }
    super.visitEnd();
  }

  /** Passes a getter's return value through a hook. */
  private static final class Answer extends MethodVisitor {

    private final boolean isOfRuntime;
    private final String method;

    Answer(MethodVisitor next, boolean isOfRuntime, String method) {
      super(Opcodes.ASM9, next);
      this.isOfRuntime = isOfRuntime;
      this.method = method;
    }

    @Override
    public void visitInsn(int opcode) {
      switch (opcode) {
        case Opcodes.LRETURN -> figure();
        case Opcodes.IRETURN -> {
          super.visitInsn(Opcodes.I2L);
          figure();
          super.visitInsn(Opcodes.L2I);
        }
        case Opcodes.DRETURN -> Rewriter.call(mv, "loadOfMachine");
        case Opcodes.ARETURN -> {
          if (isOfRuntime && method.equals("getName")) {
            Rewriter.call(mv, "nameOfJvm");
          } else if (isOfRuntime && method.equals("getInputArguments")) {
            Rewriter.call(mv, "argumentsOfJvm");
          }
        }
        default -> {}
      }
      super.visitInsn(opcode);
    }

    private void figure() {
      super.visitLdcInsn(method);
      Rewriter.call(mv, "figureOfJvm");
    }
  }
}
