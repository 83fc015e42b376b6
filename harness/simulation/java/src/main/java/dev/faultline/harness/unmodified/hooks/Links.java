package dev.faultline.harness.unmodified.hooks;

import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Per-process dynamic linkage for shared classes. The JVM links an invokedynamic call site or a
 * dynamic constant once per class, but the result may hold objects of one process, so this class
 * links it once per process. It also creates per-process handles for static fields, which
 * reflection uses too.
 */
public final class Links {

  private static final MethodHandle TARGET_GETTER;
  private static final MethodHandle PROCESS_SLOT_GETTER;

  static {
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    try {
      TARGET_GETTER =
          lookup.findVirtual(Links.class, "target", MethodType.methodType(MethodHandle.class));
      PROCESS_SLOT_GETTER =
          lookup.findVirtual(Statics.class, "slot", MethodType.methodType(int.class));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  private final MethodHandle bootstrap;
  private final List<@Nullable Object> arguments = new ArrayList<>();

  /** The type of the dynamic constant, or null for a call site. */
  private final @Nullable Class<?> constant;

  private final @Nullable Object[] targetsByProcess = (@Nullable Object[]) Statics.newSlots('L');

  private Links(
      MethodHandles.Lookup caller,
      String name,
      Object type,
      MethodHandle bootstrap,
      @Nullable Object[] bootstrapArguments) {
    this.bootstrap = bootstrap;
    this.constant = type instanceof Class<?> constantClass ? constantClass : null;
    arguments.addAll(List.of(caller, name, type));
    arguments.addAll(Arrays.asList(bootstrapArguments));
  }

  /**
   * A bootstrap method that links a call site with {@code bootstrap} separately for each process,
   * on first use.
   */
  public static CallSite callSite(
      MethodHandles.Lookup caller,
      String name,
      MethodType type,
      MethodHandle bootstrap,
      @Nullable Object... bootstrapArguments) {
    return new Links(caller, name, type, bootstrap, bootstrapArguments).perProcessCallSite(type);
  }

  /**
   * A bootstrap method that resolves a dynamic constant separately for each process. The constant
   * has the return type of {@code type}.
   */
  public static CallSite constant(
      MethodHandles.Lookup caller,
      String name,
      MethodType type,
      MethodHandle bootstrap,
      @Nullable Object... bootstrapArguments) {
    return new Links(caller, name, type.returnType(), bootstrap, bootstrapArguments)
        .perProcessCallSite(type);
  }

  private CallSite perProcessCallSite(MethodType type) {
    return new ConstantCallSite(
        MethodHandles.foldArguments(MethodHandles.exactInvoker(type), TARGET_GETTER.bindTo(this)));
  }

  /** Returns the current process's call target, and links it on first use. */
  @SuppressWarnings("UnusedMethod") // Called through TARGET_GETTER.
  private MethodHandle target() throws Throwable {
    Object linked = targetsByProcess[Statics.process];
    if (linked == null) {
      Object result = bootstrap.invokeWithArguments(arguments);
      linked =
          constant == null
              ? ((CallSite) result).dynamicInvoker()
              : MethodHandles.constant(constant, result);
      targetsByProcess[Statics.process] = linked;
    }
    return (MethodHandle) linked;
  }

  // Static fields.

  /**
   * Returns the array of per-process values of a static field, or null if the field is not per
   * process.
   */
  static @Nullable Object slots(Member field) {
    Class<?> type = field.getDeclaringClass();
    if (type.getClassLoader() == null) {
      return null;
    }
    try {
      Class<?> kind = field instanceof Field reflected ? reflected.getType() : Jdk.fieldType(field);
      Field slots =
          type.getDeclaredField(
              Statics.perProcessFieldName(field.getName(), kind.descriptorString()));
      slots.setAccessible(true);
      return slots.get(null);
    } catch (NoSuchFieldException _) {
      return null; // The field is a constant, or its class is not shared.
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static MethodHandle processSlotGetter(Member field) {
    return PROCESS_SLOT_GETTER.bindTo(Statics.of(field.getDeclaringClass()));
  }

  /**
   * Returns a per-process getter or setter for a static field, or null if the JDK's own handle is
   * correct.
   */
  static @Nullable MethodHandle handle(Member field, boolean isRead) {
    Object slots = slots(field);
    if (slots == null) {
      return null;
    }
    Class<?> type = Jdk.fieldType(field);
    MethodHandle element =
        isRead
            ? MethodHandles.arrayElementGetter(slots.getClass())
            : MethodHandles.arrayElementSetter(slots.getClass());
    return MethodHandles.foldArguments(element.bindTo(slots), processSlotGetter(field))
        .asType(isRead ? MethodType.methodType(type) : MethodType.methodType(void.class, type));
  }

  /** Like {@link #handle}, but returns a VarHandle, which supports all access modes. */
  static @Nullable VarHandle varHandle(Member field) {
    Object slots = slots(field);
    if (slots == null) {
      return null;
    }
    VarHandle element = MethodHandles.arrayElementVarHandle(slots.getClass());
    VarHandle handle =
        MethodHandles.collectCoordinates(
            MethodHandles.insertCoordinates(element, 0, new Object[] {slots}),
            0,
            processSlotGetter(field));
    Class<?> type = Jdk.fieldType(field);
    MethodHandle identity = MethodHandles.identity(Object.class);
    return type.isPrimitive()
        ? handle
        : MethodHandles.filterValue(
            handle,
            identity.asType(MethodType.methodType(Object.class, type)),
            identity.asType(MethodType.methodType(type, Object.class)));
  }
}
