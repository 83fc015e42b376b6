package dev.faultline.harness.unmodified;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * The metadata of a shared class that is needed to rewrite it and the classes that use it: its
 * supertypes, static fields and initialization requirements.
 */
final class ClassMetadata extends ClassVisitor {

  /** Looks up class metadata by internal name. Returns null for a class that is not shared. */
  interface Lookup extends Function<String, @Nullable ClassMetadata> {}

  private static final String ASSERTIONS = "$assertionsDisabled";

  /** The JDK's class loader base classes. */
  private static final List<String> LOADERS =
      List.of(
          "java/lang/ClassLoader", "java/security/SecureClassLoader", "java/net/URLClassLoader");

  private final Lookup others;
  String name = "";
  private int access;
  @Nullable String parent;
  private List<String> interfaces = List.of();

  /**
   * The static constants and, below, the other static fields. Each is stored as its name followed
   * by its descriptor.
   */
  final Set<String> constants = new LinkedHashSet<>();

  final Set<String> variables = new LinkedHashSet<>();
  private final Set<String> volatiles = new LinkedHashSet<>();

  /** The static fields that are neither final nor volatile. */
  final Set<String> plain = new LinkedHashSet<>();

  boolean hasInitializer;
  private boolean onlyReadsAssertionStatus = true;
  private boolean hasMonitor;
  private boolean hasDefaults;
  private @Nullable Boolean isInitialized;

  ClassMetadata(byte[] bytes, Lookup others) {
    super(Opcodes.ASM9);
    this.others = others;
    new ClassReader(bytes).accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
  }

  @Override
  public void visit(
      int version,
      int access,
      String name,
      @Nullable String signature,
      @Nullable String parent,
      String[] interfaces) {
    this.name = name;
    this.access = access;
    this.parent = parent;
    this.interfaces = List.of(interfaces);
  }

  @Override
  public @Nullable FieldVisitor visitField(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      @Nullable Object value) {
    if (SharedClass.is(access, Opcodes.ACC_STATIC)) {
      boolean isConstant = SharedClass.is(access, Opcodes.ACC_FINAL) && value != null;
      (isConstant ? constants : variables).add(name + descriptor);
      if (!SharedClass.is(access, Opcodes.ACC_FINAL | Opcodes.ACC_VOLATILE)) {
        plain.add(name + descriptor);
      }
    }
    if (SharedClass.is(access, Opcodes.ACC_VOLATILE)) {
      volatiles.add(name + descriptor);
    }
    return null;
  }

  boolean isVolatile(String field) {
    ClassMetadata above = parent == null ? null : others.apply(parent);
    return volatiles.contains(field) || (above != null && above.isVolatile(field));
  }

  @Override
  public @Nullable MethodVisitor visitMethod(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      String @Nullable [] exceptions) {
    if (name.equals("<clinit>")) {
      hasInitializer = true;
      return new MethodVisitor(Opcodes.ASM9) {
        @Override
        public void visitMethodInsn(
            int opcode, String owner, String called, String type, boolean isInterface) {
          onlyReadsAssertionStatus &= called.equals("desiredAssertionStatus");
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String type) {
          onlyReadsAssertionStatus &= field.equals(ASSERTIONS);
        }
      };
    }
    if (SharedClass.is(access, Opcodes.ACC_STATIC)) {
      hasMonitor |= SharedClass.is(access, Opcodes.ACC_SYNCHRONIZED);
    } else {
      hasDefaults |= !SharedClass.is(access, Opcodes.ACC_ABSTRACT);
    }
    return null;
  }

  boolean isLoader() {
    if (parent == null) {
      return false;
    }
    ClassMetadata above = others.apply(parent);
    return above == null ? LOADERS.contains(parent) : above.isLoader();
  }

  boolean isInterface() {
    return SharedClass.is(access, Opcodes.ACC_INTERFACE);
  }

  /** Returns whether the class has per-process state, and so needs per-process initialization. */
  boolean isInitialized() {
    if (isInitialized == null) {
      isInitialized =
          hasMonitor
              || (hasInitializer && !onlyReadsAssertionStatus)
              || variables.stream().anyMatch(field -> !field.startsWith(ASSERTIONS))
              || !before().isEmpty();
    }
    return isInitialized;
  }

  /** Returns the supertypes that must be initialized before this class. */
  List<ClassMetadata> before() {
    List<ClassMetadata> before = new ArrayList<>();
    ClassMetadata above = isInterface() || parent == null ? null : others.apply(parent);
    if (above != null && above.isInitialized()) {
      before.add(above);
    }
    if (!isInterface()) {
      interfaces.forEach(one -> addInterfaces(one, before));
    }
    return before;
  }

  private void addInterfaces(String name, List<ClassMetadata> before) {
    ClassMetadata one = others.apply(name);
    if (one != null) {
      one.interfaces.forEach(above -> addInterfaces(above, before));
      if (one.hasDefaults && one.isInitialized()) {
        before.add(one);
      }
    }
  }

  /** Returns the class that declares a static field, following field resolution in JVMS 5.4.3.2. */
  @Nullable ClassMetadata declaring(String field) {
    if (constants.contains(field) || variables.contains(field)) {
      return this;
    }
    for (String one : interfaces) {
      ClassMetadata above = others.apply(one);
      ClassMetadata found = above == null ? null : above.declaring(field);
      if (found != null) {
        return found;
      }
    }
    ClassMetadata above = parent == null ? null : others.apply(parent);
    return above == null ? null : above.declaring(field);
  }

  boolean isVisibleTo(ClassMetadata other) {
    return SharedClass.is(access, Opcodes.ACC_PUBLIC)
        || packageOf(name).equals(packageOf(other.name));
  }

  private static String packageOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('/')));
  }
}
