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
final class KeptMonitors extends MethodVisitor {

  private static final int NONE = -1;

  private static final String MONITOR_TYPE = "java/lang/Object";

  /** The method's original local variables that hold the objects on which it synchronizes. */
  private final List<Integer> holders = new ArrayList<>();

  /**
   * For each monitorenter and monitorexit instruction, the index of its variable in {@code
   * holders}, or NONE.
   */
  private final List<Integer> places = new ArrayList<>();

  /** Whether the method is declared synchronized, and so enters a monitor on entry. */
  private final boolean isLocked;

  private int first;
  private int passed;

  /** The local variable that the previous instruction loaded or stored, or NONE. */
  private int last = NONE;

  private KeptMonitors(boolean isLocked) {
    super(Opcodes.ASM9);
    this.isLocked = isLocked;
  }

  /**
   * Analyzes a class, and returns an instance for each method that uses monitors, keyed by name and
   * descriptor.
   */
  static Map<String, KeptMonitors> of(ClassReader type) {
    Map<String, KeptMonitors> all = new HashMap<>();
    type.accept(
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access,
              String name,
              String descriptor,
              @Nullable String signature,
              String @Nullable [] exceptions) {
            int kinds = Opcodes.ACC_SYNCHRONIZED | Opcodes.ACC_NATIVE;
            KeptMonitors own = new KeptMonitors((access & kinds) == Opcodes.ACC_SYNCHRONIZED);
            all.put(name + descriptor, own);
            return own;
          }
        },
        ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    all.values().removeIf(own -> !own.isLocked && own.places.isEmpty());
    return all;
  }

  private int count() {
    return holders.size() + (isLocked ? 1 : 0);
  }

  /** Returns the local variable for the monitor of a synchronized method. */
  int ofMethod() {
    return first + holders.size();
  }

  /**
   * Returns the local variable for the next monitorenter or monitorexit instruction, or a negative
   * value if the analysis could not identify its monitor.
   */
  int next() {
    int place = places.get(passed++);
    return place == NONE ? NONE : first + place;
  }

  /** Initializes the extra variables to null, so that they are assigned on every path. */
  void begin(MethodVisitor method) {
    for (int i = 0; i < count(); i++) {
      method.visitInsn(Opcodes.ACONST_NULL);
      method.visitVarInsn(Opcodes.ASTORE, first + i);
    }
  }

  /** Returns the locals of a stack map frame with the extra variables appended. */
  Object[] frame(int count, Object[] variables) {
    List<Object> all = new ArrayList<>(Arrays.asList(variables).subList(0, count));
    int size = count;
    for (Object one : all) {
      size += one.equals(Opcodes.LONG) || one.equals(Opcodes.DOUBLE) ? 1 : 0;
    }
    all.addAll(Collections.nCopies(first - size, Opcodes.TOP));
    all.addAll(Collections.nCopies(count(), MONITOR_TYPE));
    return all.toArray();
  }

  // Analysis of the original method.

  @Override
  public void visitVarInsn(int opcode, int variable) {
    last = variable;
  }

  @Override
  public void visitInsn(int opcode) {
    if (opcode == Opcodes.MONITORENTER && last != NONE && !holders.contains(last)) {
      holders.add(last);
    }
    if (opcode == Opcodes.MONITORENTER || opcode == Opcodes.MONITOREXIT) {
      places.add(holders.indexOf(last)); // NONE if it is not there.
    }
    if (opcode != Opcodes.DUP) {
      last = NONE;
    }
  }

  @Override
  public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
    last = NONE;
  }

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    last = NONE;
  }

  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    last = NONE;
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    last = NONE;
  }

  @Override
  public void visitLdcInsn(Object value) {
    last = NONE;
  }

  @Override
  public void visitMaxs(int stack, int locals) {
    first = locals;
  }
}
