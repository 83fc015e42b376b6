package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Links;
import dev.faultline.harness.unmodified.hooks.Statics;
import java.lang.invoke.CallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites the body of a method of a {@link SharedClass}. It makes static fields, class monitors
 * and dynamic linkage per process, and inserts preemption points.
 */
final class SharedMethod extends MethodVisitor {

  /**
   * The package of atomics and concurrent collections, through which threads share state without
   * monitors.
   */
  private static final String CONCURRENT_PACKAGE = "java/util/concurrent/";

  private static final List<String> MAP_COMPUTE_METHODS =
      List.of("compute", "computeIfAbsent", "computeIfPresent", "merge");

  private static final String HOLDS_LOCK = "holdsLock(Ljava/lang/Object;)Z";

  /** The descriptor of the bootstrap methods in Links. */
  private static final String BOOTSTRAP_DESCRIPTOR =
      MethodType.methodType(
              CallSite.class,
              MethodHandles.Lookup.class,
              String.class,
              MethodType.class,
              MethodHandle.class,
              Object[].class)
          .descriptorString();

  /**
   * Bootstrap classes whose call sites capture no state of the first process that links them, and
   * so can be shared.
   */
  private static final List<String> STATELESS_BOOTSTRAPS =
      List.of(
          "java/lang/invoke/LambdaMetafactory",
          "java/lang/invoke/StringConcatFactory",
          "java/lang/runtime/ObjectMethods");

  private static final String LINKS = Type.getInternalName(Links.class);

  private final SharedClass owner;
  private final ClassMetadata self;
  private final ClassMetadata.Lookup lookup;

  /** The method's monitor variables, or null if it uses no monitors. */
  private final @Nullable MonitorLocals monitors;

  private final boolean isStatic;
  private final boolean isSynchronized;
  private final boolean triggersInitialization;

  /**
   * Whether the class is certain to be initialized whenever this code runs. Having an instance is
   * no proof, because the harness creates some objects on behalf of its processes.
   */
  private final boolean isKnownInitialized;

  private final Label lockedRegionStart = new Label();
  private final Set<Label> visitedLabels = new HashSet<>();

  SharedMethod(
      SharedClass owner,
      MethodVisitor next,
      @Nullable MonitorLocals monitors,
      int access,
      boolean triggersInitialization,
      boolean isKnownInitialized) {
    super(Opcodes.ASM9, next);
    this.owner = owner;
    this.self = owner.self;
    this.lookup = owner.lookup;
    this.monitors = monitors;
    this.isStatic = SharedClass.hasAnyFlag(access, Opcodes.ACC_STATIC);
    this.isSynchronized = SharedClass.hasAnyFlag(access, Opcodes.ACC_SYNCHRONIZED);
    this.triggersInitialization = triggersInitialization;
    this.isKnownInitialized = isKnownInitialized;
  }

  @Override
  public void visitCode() {
    super.visitCode();
    if (monitors != null) {
      monitors.emitInitialization(mv);
    }
    if (triggersInitialization) {
      SharedClass.emitInitializationCheck(mv, self);
    }
    if (isSynchronized) {
      if (isStatic) {
        SharedClass.emitLoadStaticsObject(mv, self);
        Rewriter.emitHookCall(mv, "monitorOfClass");
      } else {
        super.visitVarInsn(Opcodes.ALOAD, 0);
      }
      Rewriter.emitHookCall(mv, "awaitFree");
      super.visitInsn(Opcodes.DUP);
      super.visitVarInsn(Opcodes.ASTORE, Objects.requireNonNull(monitors).methodMonitorLocal());
      super.visitInsn(Opcodes.MONITORENTER);
      super.visitLabel(lockedRegionStart);
    }
  }

  @Override
  public void visitFrame(
      int type, int count, Object[] variables, int depth, Object @Nullable [] stack) {
    Object[] all = monitors == null ? variables : monitors.extendFrame(count, variables);
    super.visitFrame(type, monitors == null ? count : all.length, all, depth, stack);
  }

  @Override
  public void visitLabel(Label label) {
    visitedLabels.add(label);
    super.visitLabel(label);
  }

  @Override
  public void visitJumpInsn(int opcode, Label label) {
    if (visitedLabels.contains(label)) {
      emitPreemptionPoint();
    }
    super.visitJumpInsn(opcode, label);
  }

  /** Emits a preemption point. */
  private void emitPreemptionPoint() {
    Rewriter.emitHookCall(mv, "step");
  }

  /** Emits the release of a synchronized method's monitor. */
  private void emitUnlock() {
    super.visitVarInsn(Opcodes.ALOAD, Objects.requireNonNull(monitors).methodMonitorLocal());
    super.visitInsn(Opcodes.MONITOREXIT);
  }

  /**
   * Emits code that replaces the object on the stack with the monitor to enter, if {@code isEnter},
   * or to exit.
   */
  private void emitMonitorLookup(boolean isEnter) {
    int monitorLocal = Objects.requireNonNull(monitors).nextMonitorLocal();
    if (isEnter || monitorLocal < 0) {
      Rewriter.emitHookCall(mv, "monitor");
    }
    if (isEnter) {
      Rewriter.emitHookCall(mv, "awaitFree");
    }
    if (monitorLocal >= 0) {
      super.visitInsn(isEnter ? Opcodes.DUP : Opcodes.POP);
      super.visitVarInsn(isEnter ? Opcodes.ASTORE : Opcodes.ALOAD, monitorLocal);
    }
  }

  @Override
  public void visitInsn(int opcode) {
    if (opcode == Opcodes.MONITORENTER || opcode == Opcodes.MONITOREXIT) {
      emitMonitorLookup(opcode == Opcodes.MONITORENTER);
    } else if (isSynchronized && opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
      emitUnlock();
    }
    super.visitInsn(opcode);
  }

  @Override
  public void visitMaxs(int stack, int locals) {
    if (isSynchronized) {
      Label failed = new Label();
      super.visitTryCatchBlock(lockedRegionStart, failed, failed, null);
      super.visitLabel(failed);
      if (owner.hasFrames) {
        visitFrame(Opcodes.F_NEW, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
      }
      emitUnlock();
      super.visitInsn(Opcodes.ATHROW);
    }
    super.visitMaxs(stack, locals);
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    super.visitTypeInsn(opcode, type);
    if (opcode == Opcodes.NEW && !type.equals(self.name)) {
      ClassMetadata instantiated = lookup.apply(type);
      if (instantiated != null && instantiated.needsInitialization()) {
        SharedClass.emitInitializationCheck(mv, instantiated);
      }
    }
  }

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    if (owner.equals("java/lang/Object") && (name + descriptor).equals("wait(JI)V")) {
      Rewriter.emitHookCall(
          mv, "waitOnMonitor"); // The receiver is too deep in the stack to be replaced.
      return;
    }
    if (isMonitorMethod(name + descriptor)
        && (owner.equals("java/lang/Object") || owner.equals("java/lang/Thread"))) {
      boolean isTimed = descriptor.equals("(J)V");
      if (isTimed) {
        super.visitInsn(Opcodes.DUP2_X1);
        super.visitInsn(Opcodes.POP2);
      }
      Rewriter.emitHookCall(mv, "monitor");
      if (isTimed) {
        super.visitInsn(Opcodes.DUP_X2);
        super.visitInsn(Opcodes.POP);
      }
    }
    if (owner.startsWith(CONCURRENT_PACKAGE)) {
      emitPreemptionPoint();
    }
    if (opcode != Opcodes.INVOKESPECIAL && isMapComputeMethod(owner, name, descriptor)) {
      Rewriter.emitHookCall(mv, name);
      return;
    }
    if (createsWeakReference(owner, name)) {
      boolean isLast = descriptor.equals("(Ljava/lang/Object;)V");
      super.visitInsn(isLast ? Opcodes.DUP : Opcodes.DUP2);
      if (!isLast) {
        super.visitInsn(Opcodes.POP); // Drops the reference queue or cleanup action.
      }
      Rewriter.emitHookCall(mv, "retain");
    }
    boolean isForName = owner.equals("java/lang/Class") && name.equals("forName");
    if (isForName && descriptor.startsWith("(Ljava/lang/String;Z")) {
      Rewriter.emitHookCall(mv, name);
      return;
    }
    super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    if (isForName && descriptor.startsWith("(Ljava/lang/String;)")) {
      Rewriter.emitHookCall(mv, "initialized");
    }
  }

  /**
   * Links call sites per process unless they are known to be stateless. A pattern switch caches
   * enum constants, and other JVM languages may cache anything.
   */
  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    boolean isPlainTypeSwitch =
        bootstrap.getName().equals("typeSwitch")
            && Arrays.stream(arguments).noneMatch(ConstantDynamic.class::isInstance);
    if (isPlainTypeSwitch || STATELESS_BOOTSTRAPS.contains(bootstrap.getOwner())) {
      super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    } else {
      link("callSite", name, descriptor, bootstrap, Arrays.stream(arguments));
    }
  }

  @Override
  public void visitLdcInsn(Object value) {
    if (value instanceof ConstantDynamic constant) {
      link(
          "constant",
          constant.getName(),
          "()" + constant.getDescriptor(),
          constant.getBootstrapMethod(),
          IntStream.range(0, constant.getBootstrapMethodArgumentCount())
              .mapToObj(constant::getBootstrapMethodArgument));
    } else {
      super.visitLdcInsn(value);
    }
  }

  /** Emits an invokedynamic instruction that is linked separately for each process. */
  private void link(
      String linksMethod,
      String name,
      String descriptor,
      Handle bootstrap,
      Stream<Object> arguments) {
    Handle perProcessBootstrap =
        new Handle(Opcodes.H_INVOKESTATIC, LINKS, linksMethod, BOOTSTRAP_DESCRIPTOR, false);
    Object[] all = Stream.concat(Stream.of(bootstrap), arguments).toArray();
    super.visitInvokeDynamicInsn(name, descriptor, perProcessBootstrap, all);
  }

  /**
   * Returns whether a method receives an object whose garbage collection the program could observe.
   * Soft references are excluded, since they are cleared only when memory is short.
   */
  private static boolean createsWeakReference(String owner, String name) {
    return switch (owner) {
      case "java/lang/ref/WeakReference", "java/lang/ref/PhantomReference" -> name.equals("<init>");
      case "java/lang/ref/Cleaner" -> name.equals("register");
      default -> false;
    };
  }

  /**
   * Returns whether this is a map method that may hold a lock while it calls the program's
   * remapping function.
   */
  private static boolean isMapComputeMethod(String owner, String name, String descriptor) {
    return MAP_COMPUTE_METHODS.contains(name)
        && descriptor.endsWith("Function;)Ljava/lang/Object;")
        && (owner.equals("java/util/Map") || owner.startsWith(CONCURRENT_PACKAGE));
  }

  private static boolean isMonitorMethod(String nameAndDescriptor) {
    return switch (nameAndDescriptor) {
      case "wait()V", "wait(J)V", "notify()V", "notifyAll()V", HOLDS_LOCK -> true;
      default -> false;
    };
  }

  @Override
  public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
    boolean isStatic = opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC;
    ClassMetadata ownerMetadata = lookup.apply(owner);
    if (ownerMetadata != null && ownerMetadata.isVolatile(name + descriptor)) {
      emitPreemptionPoint();
    }
    ClassMetadata declaring =
        ownerMetadata == null || !isStatic ? null : ownerMetadata.declaringClass(name + descriptor);
    if (ownerMetadata == null
        || declaring == null
        || !declaring.needsInitialization()
        || declaring.constants.contains(name + descriptor)) {
      super.visitFieldInsn(opcode, owner, name, descriptor);
      return;
    }
    if (declaring.plainStaticFields.contains(name + descriptor)) {
      Rewriter.emitHookCall(mv, "plainStep");
    }
    if (declaring != self || !isKnownInitialized) {
      SharedClass.emitInitializationCheck(
          mv, declaring.isVisibleTo(self) ? declaring : ownerMetadata);
    }
    Type type = Type.getType(descriptor);
    String array = Statics.perProcessFieldName(name, descriptor);
    boolean isGet = opcode == Opcodes.GETSTATIC;
    super.visitFieldInsn(
        Opcodes.GETSTATIC, owner, array, SharedClass.perProcessArrayDescriptor(descriptor));
    if (!isGet) {
      swapBelow(type);
    }
    super.visitFieldInsn(Opcodes.GETSTATIC, SharedClass.STATICS_CLASS, "process", "I");
    if (!isGet) {
      swapBelow(type);
    }
    super.visitInsn(type.getOpcode(isGet ? Opcodes.IALOAD : Opcodes.IASTORE));
    if (isGet && SharedClass.isReference(descriptor) && !descriptor.equals("Ljava/lang/Object;")) {
      super.visitTypeInsn(Opcodes.CHECKCAST, accessibleSupertype(type.getInternalName()));
    }
  }

  /**
   * Returns the nearest superclass of {@code type}, or the type itself, that this class can access.
   * A class may read a field whose type is inaccessible to it.
   */
  private String accessibleSupertype(String type) {
    String name = type;
    for (ClassMetadata metadata = lookup.apply(name);
        metadata != null && !metadata.isVisibleTo(self);
        metadata = lookup.apply(name)) {
      name = metadata.superName == null ? "java/lang/Object" : metadata.superName;
    }
    return name;
  }

  /** Emits code that moves the top of the stack below a value of {@code type}. */
  private void swapBelow(Type type) {
    if (type.getSize() == 1) {
      super.visitInsn(Opcodes.SWAP);
    } else {
      super.visitInsn(Opcodes.DUP_X2);
      super.visitInsn(Opcodes.POP);
    }
  }
}
