package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.MethodCoverageMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Instruments each method of a server's class to record in {@link MethodCoverageMap} that it has
 * run, for method coverage.
 */
final class MethodCoverageInstrumenter extends ClassVisitor {

  private static final String COVERAGE_CLASS = Type.getInternalName(MethodCoverageMap.class);

  /**
   * The index of each method in the coverage array, by qualified name. Overloads share an index.
   */
  private static final Map<String, Integer> INDEXES = new LinkedHashMap<>();

  private final String owner;

  MethodCoverageInstrumenter(String owner, ClassVisitor next) {
    super(Opcodes.ASM9, next);
    this.owner = Type.getObjectType(owner).getClassName();
  }

  /** Returns the methods of all loaded server classes, each mapped to whether it has run. */
  static Map<String, Boolean> coverage() {
    Map<String, Boolean> all = new LinkedHashMap<>();
    synchronized (INDEXES) {
      INDEXES.forEach((name, index) -> all.put(name, MethodCoverageMap.MARKS[index] != 0));
    }
    return all;
  }

  private static int getOrAssignIndex(String method) {
    synchronized (INDEXES) {
      return INDEXES.computeIfAbsent(method, _ -> INDEXES.size());
    }
  }

  @Override
  public MethodVisitor visitMethod(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
    int excludedFlags = Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE | Opcodes.ACC_SYNTHETIC;
    int index =
        (access & excludedFlags) == 0 && name.charAt(0) != '<'
            ? getOrAssignIndex(owner + "." + name)
            : -1;
    return index < 0 || index >= MethodCoverageMap.MAX_METHODS
        ? next
        : new MethodVisitor(Opcodes.ASM9, next) {
          @Override
          public void visitCode() {
            super.visitCode();
            super.visitFieldInsn(Opcodes.GETSTATIC, COVERAGE_CLASS, "MARKS", "[B");
            super.visitLdcInsn(index);
            super.visitInsn(Opcodes.ICONST_1);
            super.visitInsn(Opcodes.BASTORE);
          }
        };
  }
}
