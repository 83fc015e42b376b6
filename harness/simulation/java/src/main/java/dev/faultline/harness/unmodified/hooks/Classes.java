package dev.faultline.harness.unmodified.hooks;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Hooks for class definition and reflection in the JDK. Simulated processes share loaded classes,
 * and these hooks make each class appear private to each process.
 */
public final class Classes {

  private static final int HIDDEN_CLASS_ADDRESS_DIGITS = 16;

  private static final Comparator<Executable> ORDER = new MemberOrder();

  private Classes() {}

  // Class definition.

  /** Returns the possibly rewritten bytes of a class that {@code loader} is about to define. */
  public static byte[] define(
      ClassLoader loader, @Nullable String name, byte[] bytes, int offset, int length) {
    Hooks.Definer definer = Hooks.definer;
    byte[] exact = slice(bytes, offset, length);
    return definer == null ? exact : definer.define(loader, name, exact);
  }

  private static byte[] slice(byte[] bytes, int offset, int length) {
    return offset == 0 && length == bytes.length
        ? bytes
        : Arrays.copyOfRange(bytes, offset, offset + length);
  }

  /**
   * Returns the possibly rewritten bytes of a generated class that a program defines through a
   * Lookup.
   */
  public static byte[] defineViaLookup(byte[] bytes, MethodHandles.Lookup host) {
    Hooks.Definer definer = Hooks.definer;
    ClassLoader loader = host.lookupClass().getClassLoader();
    return definer == null || loader == null ? bytes : definer.define(loader, null, bytes);
  }

  /**
   * Returns the class if another process has already defined it from the same bytes, or else null.
   */
  public static @Nullable Class<?> findDefined(
      ClassLoader loader, byte[] bytes, int offset, int length) {
    Hooks.Definer definer = Hooks.definer;
    return definer == null ? null : definer.findDefined(loader, slice(bytes, offset, length));
  }

  /** Like {@link #findDefined}, for a class that is defined through a Lookup. */
  public static @Nullable Class<?> findDefinedViaLookup(byte[] bytes, MethodHandles.Lookup host) {
    ClassLoader loader = host.lookupClass().getClassLoader();
    return loader == null ? null : findDefined(loader, bytes, 0, bytes.length);
  }

  /**
   * Defines a hidden class, such as a lambda's, with a deterministic name. The JVM puts a memory
   * address into the name, on which the hash codes of its methods depend. This method replaces the
   * address with a hash of the class file.
   */
  public static Class<?> defineHidden(
      @Nullable ClassLoader loader,
      Class<?> host,
      String name,
      byte[] bytes,
      int offset,
      int length,
      @Nullable ProtectionDomain domain,
      boolean initialize,
      int flags,
      @Nullable Object data) {
    Class<?> type =
        Jdk.defineHidden(
            loader, host, name, bytes, offset, length, domain, initialize, flags, data);
    if (type.isHidden()) {
      String real = type.getName();
      String sum = Integer.toHexString(Arrays.hashCode(bytes));
      String zeros = "0".repeat(HIDDEN_CLASS_ADDRESS_DIGITS - sum.length());
      // Avoids the + operator, whose implementation itself defines hidden classes.
      Jdk.setName(
          type, real.substring(0, real.lastIndexOf('/')).concat("/0x").concat(zeros).concat(sum));
    }
    return type;
  }

  // Reflection.

  /**
   * Returns the current process's constants of a shared enum class, or null if the class is not
   * shared.
   */
  public static Object @Nullable [] enumConstants(Class<?> type) {
    return Hooks.world == null ? null : Statics.constants(type);
  }

  /** Like {@link #enumConstants}, but returns a map from name to constant. */
  public static @Nullable Map<String, Object> enumDirectory(Class<?> type) {
    return Hooks.world == null ? null : Statics.enumConstantsByName(type);
  }

  /**
   * Returns a getter or setter handle for a static field of a shared class, or null for any other
   * member.
   */
  public static @Nullable MethodHandle staticHandle(int kind, Object field) {
    boolean isRead = kind == MethodHandleInfo.REF_getStatic;
    return (isRead || kind == MethodHandleInfo.REF_putStatic) && isNonBootstrapMember(field)
        ? Links.handle((Member) field, isRead)
        : null;
  }

  /** Like {@link #staticHandle}, but returns a VarHandle. */
  public static @Nullable VarHandle staticVarHandle(Object field) {
    return Modifier.isStatic(((Member) field).getModifiers()) && isNonBootstrapMember(field)
        ? Links.varHandle((Member) field)
        : null;
  }

  /**
   * Rejects a request for the Unsafe offset of a static field of a shared class, which has no
   * single address.
   */
  public static void staticOffset(Field field) throws IOException {
    if (isNonBootstrapMember(field) && Links.slots(field) != null) {
      Hooks.refuse("the address of " + field);
    }
  }

  /**
   * Returns false for members of bootstrap classes, for which the JVM creates handles before the
   * code that looks up shared fields can run.
   */
  private static boolean isNonBootstrapMember(Object field) {
    return ((Member) field).getDeclaringClass().getClassLoader() != null;
  }

  /** Returns an annotation's value, with enum constants replaced by the current process's. */
  public static @Nullable Object annotationValue(@Nullable Object value) {
    return Hooks.world == null ? value : Statics.mapAnnotationValue(value);
  }

  /**
   * Sorts the methods of a class into a deterministic order. The JVM orders them by the memory
   * addresses of their names, which vary between runs, and programs iterate over them to find a
   * method.
   */
  public static Method[] orderedMethods(Method[] methods) {
    Arrays.sort(methods, ORDER);
    return methods;
  }

  /**
   * Sorts the constructors of a class into a deterministic order. The JVM returns most, but not
   * all, in declaration order.
   */
  public static Constructor<?>[] orderedConstructors(Constructor<?>[] constructors) {
    Arrays.sort(constructors, ORDER);
    return constructors;
  }

  /**
   * Orders by name, then synthetic members last, then by parameter count, then by signature. This
   * is not a lambda because the JVM reflects on methods before it can create lambdas.
   */
  private static final class MemberOrder implements Comparator<Executable> {

    @Override
    public int compare(Executable one, Executable other) {
      int order = one.getName().compareTo(other.getName());
      if (order == 0) {
        order = Boolean.compare(one.isSynthetic(), other.isSynthetic());
      }
      if (order == 0) {
        order = Integer.compare(one.getParameterCount(), other.getParameterCount());
      }
      return order == 0 ? one.toString().compareTo(other.toString()) : order;
    }
  }
}
