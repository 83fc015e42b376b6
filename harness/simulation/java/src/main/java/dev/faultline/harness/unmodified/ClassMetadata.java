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

  private static final String ASSERTIONS_FIELD = "$assertionsDisabled";

  /** The JDK's class loader base classes. */
  private static final List<String> CLASS_LOADER_TYPES =
      List.of(
          "java/lang/ClassLoader", "java/security/SecureClassLoader", "java/net/URLClassLoader");

  private final Lookup lookup;
  String name = "";
  private int access;
  @Nullable String superName;
  private List<String> interfaces = List.of();

  /**
   * The static constants and, below, the other static fields. Each is stored as its name followed
   * by its descriptor.
   */
  final Set<String> constants = new LinkedHashSet<>();

  final Set<String> staticVariables = new LinkedHashSet<>();
  private final Set<String> volatileFields = new LinkedHashSet<>();

  /** The static fields that are neither final nor volatile. */
  final Set<String> plainStaticFields = new LinkedHashSet<>();

  boolean hasInitializer;
  private boolean initializerOnlyReadsAssertionStatus = true;
  private boolean hasStaticSynchronizedMethod;
  private boolean hasDefaultMethods;
  private @Nullable Boolean needsInitialization;

  ClassMetadata(byte[] bytes, Lookup lookup) {
    super(Opcodes.ASM9);
    this.lookup = lookup;
    new ClassReader(bytes).accept(this, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
  }

  @Override
  public void visit(
      int version,
      int access,
      String name,
      @Nullable String signature,
      @Nullable String superName,
      String[] interfaces) {
    this.name = name;
    this.access = access;
    this.superName = superName;
    this.interfaces = List.of(interfaces);
  }

  @Override
  public @Nullable FieldVisitor visitField(
      int access,
      String name,
      String descriptor,
      @Nullable String signature,
      @Nullable Object value) {
    if (SharedClass.hasAnyFlag(access, Opcodes.ACC_STATIC)) {
      boolean isConstant = SharedClass.hasAnyFlag(access, Opcodes.ACC_FINAL) && value != null;
      (isConstant ? constants : staticVariables).add(name + descriptor);
      if (!SharedClass.hasAnyFlag(access, Opcodes.ACC_FINAL | Opcodes.ACC_VOLATILE)) {
        plainStaticFields.add(name + descriptor);
      }
    }
    if (SharedClass.hasAnyFlag(access, Opcodes.ACC_VOLATILE)) {
      volatileFields.add(name + descriptor);
    }
    return null;
  }

  boolean isVolatile(String nameAndDescriptor) {
    ClassMetadata supertype = superName == null ? null : lookup.apply(superName);
    return volatileFields.contains(nameAndDescriptor)
        || (supertype != null && supertype.isVolatile(nameAndDescriptor));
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
            int opcode, String owner, String method, String type, boolean isInterface) {
          initializerOnlyReadsAssertionStatus &= method.equals("desiredAssertionStatus");
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String type) {
          initializerOnlyReadsAssertionStatus &= field.equals(ASSERTIONS_FIELD);
        }
      };
    }
    if (SharedClass.hasAnyFlag(access, Opcodes.ACC_STATIC)) {
      hasStaticSynchronizedMethod |= SharedClass.hasAnyFlag(access, Opcodes.ACC_SYNCHRONIZED);
    } else {
      hasDefaultMethods |= !SharedClass.hasAnyFlag(access, Opcodes.ACC_ABSTRACT);
    }
    return null;
  }

  boolean isClassLoader() {
    if (superName == null) {
      return false;
    }
    ClassMetadata supertype = lookup.apply(superName);
    return supertype == null ? CLASS_LOADER_TYPES.contains(superName) : supertype.isClassLoader();
  }

  boolean isInterface() {
    return SharedClass.hasAnyFlag(access, Opcodes.ACC_INTERFACE);
  }

  /** Returns whether the class has per-process state, and so needs per-process initialization. */
  boolean needsInitialization() {
    if (needsInitialization == null) {
      needsInitialization =
          hasStaticSynchronizedMethod
              || (hasInitializer && !initializerOnlyReadsAssertionStatus)
              || staticVariables.stream().anyMatch(field -> !field.startsWith(ASSERTIONS_FIELD))
              || !supertypesToInitialize().isEmpty();
    }
    return needsInitialization;
  }

  /** Returns the supertypes that must be initialized before this class. */
  List<ClassMetadata> supertypesToInitialize() {
    List<ClassMetadata> supertypes = new ArrayList<>();
    ClassMetadata supertype = isInterface() || superName == null ? null : lookup.apply(superName);
    if (supertype != null && supertype.needsInitialization()) {
      supertypes.add(supertype);
    }
    if (!isInterface()) {
      interfaces.forEach(interfaceName -> addInterfacesToInitialize(interfaceName, supertypes));
    }
    return supertypes;
  }

  private void addInterfacesToInitialize(String name, List<ClassMetadata> supertypes) {
    ClassMetadata metadata = lookup.apply(name);
    if (metadata != null) {
      metadata.interfaces.forEach(supertype -> addInterfacesToInitialize(supertype, supertypes));
      if (metadata.hasDefaultMethods && metadata.needsInitialization()) {
        supertypes.add(metadata);
      }
    }
  }

  /** Returns the class that declares a static field, following field resolution in JVMS 5.4.3.2. */
  @Nullable ClassMetadata declaringClass(String nameAndDescriptor) {
    if (constants.contains(nameAndDescriptor) || staticVariables.contains(nameAndDescriptor)) {
      return this;
    }
    for (String interfaceName : interfaces) {
      ClassMetadata supertype = lookup.apply(interfaceName);
      ClassMetadata found = supertype == null ? null : supertype.declaringClass(nameAndDescriptor);
      if (found != null) {
        return found;
      }
    }
    ClassMetadata supertype = superName == null ? null : lookup.apply(superName);
    return supertype == null ? null : supertype.declaringClass(nameAndDescriptor);
  }

  boolean isVisibleTo(ClassMetadata other) {
    return SharedClass.hasAnyFlag(access, Opcodes.ACC_PUBLIC)
        || packageOf(name).equals(packageOf(other.name));
  }

  private static String packageOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('/')));
  }
}
