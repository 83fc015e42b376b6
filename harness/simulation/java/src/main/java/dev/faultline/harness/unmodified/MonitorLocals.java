package dev.faultline.harness.unmodified;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Allocates extra local variables in which a rewritten method keeps the monitors that it has
 * entered until it exits them.
 *
 * <p>Rewritten code looks up the monitor for an object, because a class has a different monitor in
 * each process. If the code looked it up again on exit, the JVM could not prove that both are the
 * same, and would never JIT-compile the method.
 */
final class MonitorLocals extends MethodVisitor {

  private static final int NONE = -1;

  private static final String MONITOR_TYPE = "java/lang/Object";

  /** The method's original local variables that hold the objects on which it synchronizes. */
  private final List<Integer> lockVariables = new ArrayList<>();

  /**
   * For each monitorenter and monitorexit instruction, the index of its variable in {@code
   * lockVariables}, or NONE.
   */
  private final List<Integer> lockVariableIndexes = new ArrayList<>();

  /** Whether the method is declared synchronized, and so enters a monitor on entry. */
  private final boolean isSynchronized;

  private int firstExtraLocal;
  private int nextMonitorInstruction;

  /** The local variable that the previous instruction loaded or stored, or NONE. */
  private int previousLocal = NONE;

  private MonitorLocals(boolean isSynchronized) {
    super(Opcodes.ASM9);
    this.isSynchronized = isSynchronized;
  }

  /**
   * Analyzes a class, and returns an instance for each method that uses monitors, keyed by name and
   * descriptor.
   */
  static Map<String, MonitorLocals> of(ClassReader type) {
    Map<String, MonitorLocals> all = new HashMap<>();
    type.accept(
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access,
              String name,
              String descriptor,
              @Nullable String signature,
              String @Nullable [] exceptions) {
            int flags = Opcodes.ACC_SYNCHRONIZED | Opcodes.ACC_NATIVE;
            MonitorLocals locals = new MonitorLocals((access & flags) == Opcodes.ACC_SYNCHRONIZED);
            all.put(name + descriptor, locals);
            return locals;
          }
        },
        ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    all.values().removeIf(locals -> !locals.isSynchronized && locals.lockVariableIndexes.isEmpty());
    return all;
  }

  private int extraLocalCount() {
    return lockVariables.size() + (isSynchronized ? 1 : 0);
  }

  /** Returns the local variable for the monitor of a synchronized method. */
  int methodMonitorLocal() {
    return firstExtraLocal + lockVariables.size();
  }

  /**
   * Returns the local variable for the next monitorenter or monitorexit instruction, or a negative
   * value if the analysis could not identify its monitor.
   */
  int nextMonitorLocal() {
    int index = lockVariableIndexes.get(nextMonitorInstruction++);
    return index == NONE ? NONE : firstExtraLocal + index;
  }

  /** Initializes the extra variables to null, so that they are assigned on every path. */
  void emitInitialization(MethodVisitor method) {
    for (int i = 0; i < extraLocalCount(); i++) {
      method.visitInsn(Opcodes.ACONST_NULL);
      method.visitVarInsn(Opcodes.ASTORE, firstExtraLocal + i);
    }
  }

  /** Returns the locals of a stack map frame with the extra variables appended. */
  Object[] extendFrame(int count, Object[] variables) {
    List<Object> all = new ArrayList<>(Arrays.asList(variables).subList(0, count));
    int size = count;
    for (Object type : all) {
      size += type.equals(Opcodes.LONG) || type.equals(Opcodes.DOUBLE) ? 1 : 0;
    }
    all.addAll(Collections.nCopies(firstExtraLocal - size, Opcodes.TOP));
    all.addAll(Collections.nCopies(extraLocalCount(), MONITOR_TYPE));
    return all.toArray();
  }

  // Analysis of the original method.

  @Override
  public void visitVarInsn(int opcode, int variable) {
    previousLocal = variable;
  }

  @Override
  public void visitInsn(int opcode) {
    if (opcode == Opcodes.MONITORENTER
        && previousLocal != NONE
        && !lockVariables.contains(previousLocal)) {
      lockVariables.add(previousLocal);
    }
    if (opcode == Opcodes.MONITORENTER || opcode == Opcodes.MONITOREXIT) {
      lockVariableIndexes.add(lockVariables.indexOf(previousLocal)); // NONE if it is not there.
    }
    if (opcode != Opcodes.DUP) {
      previousLocal = NONE;
    }
  }

  @Override
  public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
    previousLocal = NONE;
  }

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    previousLocal = NONE;
  }

  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    previousLocal = NONE;
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    previousLocal = NONE;
  }

  @Override
  public void visitLdcInsn(Object value) {
    previousLocal = NONE;
  }

  @Override
  public void visitMaxs(int stack, int locals) {
    firstExtraLocal = locals;
  }
}
