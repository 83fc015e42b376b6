package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Statics;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites a class so that all simulated processes can share it. The class is loaded and compiled
 * once, but behaves as if each process had loaded its own copy.
 *
 * <ul>
 *   <li>Each static field that is not a constant becomes an array with one slot per process.
 *   <li>The static initializer becomes an ordinary method. It is called wherever the JVM would
 *       initialize the class: in static methods, in constructors, at {@code new}, and at static
 *       field accesses.
 *   <li>The class's monitor is replaced by one monitor per process. {@link
 *       dev.faultline.harness.unmodified.hooks.MonitorHooks} describes the check that precedes
 *       entering a monitor.
 *   <li>Loop iterations, and accesses that other threads may see immediately, become preemption
 *       points that are counted in {@link Statics#stepsLeft}.
 * </ul>
 */
final class SharedClass extends ClassVisitor {

  static final String STATICS_CLASS = Type.getInternalName(Statics.class);
  private static final String GENERATED_MEMBER_PREFIX = "faultline$";
  private static final String STATICS_FIELD = GENERATED_MEMBER_PREFIX + "helper";
  private static final String IS_INITIALIZED_FIELD = GENERATED_MEMBER_PREFIX + "ready";
  private static final String INITIALIZE_METHOD = GENERATED_MEMBER_PREFIX + "initialize";
  private static final String RENAMED_CLINIT = Statics.INITIALIZER;

  /** The class loader methods that run under the loader's own locks. */
  private static final List<String> CLASS_LOADER_METHODS =
      List.of("loadClass", "findClass", "findResource", "findResources", "getResourceAsStream");

  /** The first class file version that allows static methods in interfaces. */
  private static final int MIN_INTERFACE_METHOD_VERSION = Opcodes.V1_8;

  final ClassMetadata self;
  final ClassMetadata.Lookup lookup;
  private final Map<String, MonitorLocals> monitorLocalsByMethod;

  /**
   * The generated static initializer, which allocates the per-process arrays. Null if the class has
   * no per-process state.
   */
  private @Nullable MethodVisitor staticInitializer;

  /** Whether the class file has stack map frames. */
  boolean hasFrames;

  SharedClass(
      ClassVisitor next,
      ClassMetadata self,
      ClassMetadata.Lookup lookup,
      Map<String, MonitorLocals> monitorLocalsByMethod) {
    super(Opcodes.ASM9, next);
    this.self = self;
    this.lookup = lookup;
    this.monitorLocalsByMethod = monitorLocalsByMethod;
  }

  static boolean hasAnyFlag(int access, int flags) {
    return (access & flags) != 0;
  }

  static boolean isReference(String descriptor) {
    return descriptor.charAt(0) == 'L' || descriptor.charAt(0) == '[';
  }

  static String perProcessArrayDescriptor(String descriptor) {
    return isReference(descriptor) ? "[Ljava/lang/Object;" : "[" + descriptor;
  }

  @Override
  public void visit(
      int version,
      int access,
      String name,
      @Nullable String signature,
      @Nullable String parent,
      String[] interfaces) {
    boolean isOldInterface =
        self.isInterface() && (version & 0xffff) < MIN_INTERFACE_METHOD_VERSION;
    hasFrames = (version & 0xffff) >= Opcodes.V1_6;
    super.visit(
        isOldInterface && self.needsInitialization() ? MIN_INTERFACE_METHOD_VERSION : version,
        access,
        name,
        signature,
        parent,
        interfaces);
    if (self.needsInitialization()) {
      staticInitializer = super.visitMethod(Opcodes.ACC_STATIC, "<clinit>", "()V", null, null);
      staticInitializer.visitCode();
      staticInitializer.visitMethodInsn(
          Opcodes.INVOKESTATIC,
          "java/lang/invoke/MethodHandles",
          "lookup",
          "()Ljava/lang/invoke/MethodHandles$Lookup;",
          false);
      Rewriter.emitHookCall(staticInitializer, "of");
      staticInitializer.visitInsn(Opcodes.DUP);
      staticInitializer.visitFieldInsn(
          Opcodes.PUTSTATIC, name, STATICS_FIELD, "L" + STATICS_CLASS + ";");
      staticInitializer.visitFieldInsn(Opcodes.GETFIELD, STATICS_CLASS, "isInitialized", "[Z");
      staticInitializer.visitFieldInsn(Opcodes.PUTSTATIC, name, IS_INITIALIZED_FIELD, "[Z");
      declareStaticField(STATICS_FIELD, "L" + STATICS_CLASS + ";", Opcodes.ACC_PUBLIC);
      declareStaticField(IS_INITIALIZED_FIELD, "[Z", Opcodes.ACC_PUBLIC);
    }
  }

  private void declareStaticField(String name, String descriptor, int access) {
    int all = access | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
    super.visitField(all, name, descriptor, null, null).visitEnd();
  }

  @Override
  public @Nullable FieldVisitor visitField(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      @Nullable Object value) {
    if (staticInitializer == null || !self.staticVariables.contains(name + descriptor)) {
      return super.visitField(access, name, descriptor, signature, value);
    }
    int visibilityMask = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED | Opcodes.ACC_PRIVATE;
    String array = Statics.perProcessFieldName(name, descriptor);
    String type = perProcessArrayDescriptor(descriptor);
    declareStaticField(array, type, access & visibilityMask);
    staticInitializer.visitIntInsn(
        Opcodes.BIPUSH, isReference(descriptor) ? 'L' : descriptor.charAt(0));
    Rewriter.emitHookCall(staticInitializer, "newSlots");
    staticInitializer.visitTypeInsn(Opcodes.CHECKCAST, type);
    staticInitializer.visitFieldInsn(Opcodes.PUTSTATIC, self.name, array, type);
    return super.visitField(access, name, descriptor, signature, value); // Kept for reflection.
  }

  @Override
  public MethodVisitor visitMethod(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    if (staticInitializer != null && name.equals("<clinit>")) {
      int hidden = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
      return new SharedMethod(
          this,
          super.visitMethod(hidden, RENAMED_CLINIT, "()V", null, null),
          monitorLocalsByMethod.get(name + descriptor),
          hidden,
          false,
          true);
    }
    boolean isStatic = hasAnyFlag(access, Opcodes.ACC_STATIC);
    if (!isStatic
        && !hasAnyFlag(access, Opcodes.ACC_ABSTRACT)
        && CLASS_LOADER_METHODS.contains(name)
        && self.isClassLoader()) {
      writeLoaderWrapper(
          super.visitMethod(
              access & ~Opcodes.ACC_SYNCHRONIZED, name, descriptor, signature, exceptions),
          name,
          descriptor);
      int hidden = Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC;
      return new SharedMethod(
          this,
          super.visitMethod(hidden, GENERATED_MEMBER_PREFIX + name, descriptor, null, exceptions),
          monitorLocalsByMethod.get(name + descriptor),
          access,
          false,
          false);
    }
    boolean triggersInitialization =
        staticInitializer != null
            && !hasAnyFlag(access, Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)
            && (isStatic ? !name.startsWith("lambda$") : name.equals("<init>"));
    return new SharedMethod(
        this,
        super.visitMethod(
            hasAnyFlag(access, Opcodes.ACC_NATIVE) ? access : access & ~Opcodes.ACC_SYNCHRONIZED,
            name,
            descriptor,
            signature,
            exceptions),
        monitorLocalsByMethod.get(name + descriptor),
        access,
        triggersInitialization,
        triggersInitialization);
  }

  @Override
  public void visitEnd() {
    if (staticInitializer != null) {
      emitReturnAndEnd(staticInitializer);
      writeInitializationCheck();
      writeInitialize();
    }
    super.visitEnd();
  }

  private void emitStackMapFrame(MethodVisitor method, Object... stack) {
    if (hasFrames) {
      method.visitFrame(Opcodes.F_FULL, 0, new Object[0], stack.length, stack);
    }
  }

  private static void emitReturnAndEnd(MethodVisitor method) {
    method.visitInsn(Opcodes.RETURN);
    method.visitMaxs(0, 0);
    method.visitEnd();
  }

  static void emitLoadStaticsObject(MethodVisitor method, ClassMetadata type) {
    method.visitFieldInsn(Opcodes.GETSTATIC, type.name, STATICS_FIELD, "L" + STATICS_CLASS + ";");
  }

  /**
   * Emits code that initializes {@code type} for the current process. Interfaces are initialized
   * through their {@code Statics} object, because old class files cannot call static interface
   * methods.
   */
  static void emitInitializationCheck(MethodVisitor method, ClassMetadata type) {
    if (type.isInterface()) {
      emitLoadStaticsObject(method, type);
      Rewriter.emitHookCall(method, "ensureInitialized");
    } else {
      method.visitMethodInsn(
          Opcodes.INVOKESTATIC, type.name, Statics.INIT_CHECK_METHOD, "()V", false);
    }
  }

  /**
   * Generates the initialization check that every use of the class calls. It is kept short so that
   * the JIT inlines it.
   */
  private void writeInitializationCheck() {
    int access = Opcodes.ACC_PUBLIC | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
    MethodVisitor method = super.visitMethod(access, Statics.INIT_CHECK_METHOD, "()V", null, null);
    Label done = new Label();
    method.visitCode();
    method.visitFieldInsn(Opcodes.GETSTATIC, self.name, IS_INITIALIZED_FIELD, "[Z");
    method.visitFieldInsn(Opcodes.GETSTATIC, STATICS_CLASS, "process", "I");
    method.visitInsn(Opcodes.BALOAD);
    method.visitJumpInsn(Opcodes.IFNE, done);
    method.visitMethodInsn(
        Opcodes.INVOKESTATIC, self.name, INITIALIZE_METHOD, "()V", self.isInterface());
    method.visitLabel(done);
    emitStackMapFrame(method);
    emitReturnAndEnd(method);
  }

  /**
   * Generates a wrapper that disables preemption during a class loader method. The JVM itself calls
   * such methods, and a thread that blocks on a lock inside that call cannot yield to other
   * threads, including the lock's holder.
   */
  private void writeLoaderWrapper(MethodVisitor method, String name, String descriptor) {
    Label from = new Label();
    Label to = new Label();
    method.visitTryCatchBlock(from, to, to, null);
    method.visitCode();
    Rewriter.emitHookCall(method, "enterLoader");
    method.visitLabel(from);
    method.visitVarInsn(Opcodes.ALOAD, 0);
    int variable = 1;
    for (Type type : Type.getArgumentTypes(descriptor)) {
      method.visitVarInsn(type.getOpcode(Opcodes.ILOAD), variable);
      variable += type.getSize();
    }
    method.visitMethodInsn(
        Opcodes.INVOKESPECIAL,
        self.name,
        GENERATED_MEMBER_PREFIX + name,
        descriptor,
        self.isInterface());
    Rewriter.emitHookCall(method, "leaveLoader");
    method.visitInsn(Type.getReturnType(descriptor).getOpcode(Opcodes.IRETURN));
    method.visitLabel(to);
    emitStackMapFrame(method, "java/lang/Throwable");
    Rewriter.emitHookCall(method, "leaveLoader");
    method.visitInsn(Opcodes.ATHROW);
    method.visitMaxs(0, 0);
    method.visitEnd();
  }

  /**
   * Generates the method that initializes the supertypes and runs the original static initializer,
   * once per process.
   */
  private void writeInitialize() {
    int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
    MethodVisitor method = super.visitMethod(access, INITIALIZE_METHOD, "()V", null, null);
    Label from = new Label();
    Label to = new Label();
    Label failed = new Label();
    Label done = new Label();
    method.visitTryCatchBlock(from, to, failed, null);
    method.visitCode();
    emitLoadStaticsObject(method, self);
    Rewriter.emitHookCall(method, "beginInitialization");
    method.visitJumpInsn(Opcodes.IFEQ, done);
    method.visitLabel(from);
    self.supertypesToInitialize().forEach(supertype -> emitInitializationCheck(method, supertype));
    if (self.hasInitializer) {
      method.visitMethodInsn(
          Opcodes.INVOKESTATIC, self.name, RENAMED_CLINIT, "()V", self.isInterface());
    }
    method.visitInsn(Opcodes.ACONST_NULL);
    method.visitLabel(to);
    emitInitializationEnd(method);
    method.visitLabel(failed);
    emitStackMapFrame(method, "java/lang/Throwable");
    emitInitializationEnd(method);
    method.visitLabel(done);
    emitStackMapFrame(method);
    emitReturnAndEnd(method);
  }

  /**
   * Emits the end of initialization. Expects the initializer's exception, or null, on the stack.
   */
  private void emitInitializationEnd(MethodVisitor method) {
    emitLoadStaticsObject(method, self);
    method.visitInsn(Opcodes.SWAP);
    Rewriter.emitHookCall(method, "endInitialization");
    method.visitInsn(Opcodes.RETURN);
  }
}
