package dev.faultline.harness.unmodified;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Generates accessors through which hooks reach private members of java.base. The members are made
 * public, and the native stub methods of {@link dev.faultline.harness.unmodified.hooks.Jdk} get
 * bodies that access them.
 */
final class JdkAccessors {

  private static final String UNSAFE = "jdk/internal/misc/Unsafe";
  private static final String VIRTUAL_THREAD = "java/lang/VirtualThread";
  private static final String MEMBER_NAME = "java/lang/invoke/MemberName";

  /** Maps each method of Jdk to the JDK member that it accesses, which is made public. */
  private static final Map<String, String> TABLE =
      Rewriter.parseTable(
          """
          carrier java.lang.Thread.currentCarrierThread()
          park jdk.internal.misc.Unsafe.park(boolean,long)
          unpark jdk.internal.misc.Unsafe.unpark(Object)
          getLong jdk.internal.misc.Unsafe.getLong(long)
          putLong jdk.internal.misc.Unsafe.putLong(long,long)
          header jdk.internal.misc.Unsafe.getLong(Object,long)
          loadingLock java.lang.ClassLoader.getClassLoadingLock(String)
          locks java.lang.ClassLoader.parallelLockMap
          setLocks java.lang.ClassLoader.parallelLockMap
          nativeThreadAddress java.lang.Thread.eetop
          defineHidden java.lang.ClassLoader.defineClass0(ClassLoader,Class,String,byte[],int,int,ProtectionDomain,boolean,int,Object)
          setName java.lang.Class.name
          hashes java.lang.Class.faultlineHashes
          setHashes java.lang.Class.faultlineHashes
          tryReserveMemory java.nio.Bits.tryReserveMemory(long,long)
          newVirtualThread java.lang.VirtualThread.<init>(Executor,String,int,Runnable)
          scheduler java.lang.VirtualThread.scheduler
          dropScheduler java.lang.VirtualThread.scheduler
          state java.lang.VirtualThread.state
          setState java.lang.VirtualThread.state
          hasParkPermit java.lang.VirtualThread.parkPermit
          setParkPermit java.lang.VirtualThread.parkPermit
          isOnWaitingList java.lang.VirtualThread.onWaitingList
          setOnWaitingList java.lang.VirtualThread.onWaitingList
          next java.lang.VirtualThread.next
          setNext java.lang.VirtualThread.next
          unblock java.lang.VirtualThread.unblock()
          takeWaitingList java.lang.VirtualThread.takeVirtualThreadListToUnblock()
          dropStack java.lang.VirtualThread.cont
          dropTimeout java.lang.VirtualThread.timeoutTask
          backing java.lang.Thread.faultlineBacking
          setBacking java.lang.Thread.faultlineBacking
          dropLocals java.lang.Thread.threadLocals
          dropInheritableLocals java.lang.Thread.inheritableThreadLocals
          setSeed java.lang.Thread.threadLocalRandomSeed
          setProbe java.lang.Thread.threadLocalRandomProbe
          owner java.util.concurrent.locks.AbstractOwnableSynchronizer.exclusiveOwnerThread
          fieldType java.lang.invoke.MemberName.getFieldType()
          openPackage java.lang.Module.implAddOpensToAllUnnamed(String)
          desiredAssertionStatus java.lang.ClassLoader.desiredAssertionStatus(String)
          fd java.io.FileDescriptor.fd
          setFd java.io.FileDescriptor.fd
          copy jdk.internal.misc.Unsafe.copyMemory(Object,long,Object,long,long)
          arrayBase jdk.internal.misc.Unsafe.arrayBaseOffset(Class)
          connectionReset sun.net.ConnectionResetException.<init>()
          epollEventAddress sun.nio.ch.EPoll.getEvent(long,int)
          epollDataOffset sun.nio.ch.EPoll.dataOffset()
          freeEvents sun.nio.ch.EPoll.freePollArray(long)
          appends java.io.FileDescriptor.append
          seek sun.nio.ch.UnixFileDispatcherImpl.seek0(FileDescriptor,long)
          nanoTimeAdjustment jdk.internal.misc.VM.getNanoTimeAdjustment(long)
          """);

  /** A JDK member that has been made public. */
  private record Member(int access, String owner, String name, String descriptor) {}

  private final Map<String, Member> membersByQualifiedName = new HashMap<>();

  /** Returns whether the table has a member whose qualified name starts with {@code prefix}. */
  static boolean hasMemberWithPrefix(String prefix) {
    return TABLE.values().stream().anyMatch(member -> member.startsWith(prefix));
  }

  /**
   * Returns the new access flags of a member. A member in the table becomes public, and non-final
   * if it is a field. Others are unchanged.
   *
   * @param qualifiedName the member's qualified name in the table's format
   */
  int widenAccess(
      int access, String qualifiedName, String owner, String member, String descriptor) {
    if (!TABLE.containsValue(qualifiedName)) {
      return access;
    }
    membersByQualifiedName.put(qualifiedName, new Member(access, owner, member, descriptor));
    int hidden = Opcodes.ACC_PRIVATE | Opcodes.ACC_PROTECTED;
    boolean isField = descriptor.charAt(0) != '(';
    return (access & ~(isField ? hidden | Opcodes.ACC_FINAL : hidden)) | Opcodes.ACC_PUBLIC;
  }

  /** Returns the members in the table that were not found in this JDK. */
  Stream<String> missing() {
    return TABLE.values().stream().filter(member -> !membersByQualifiedName.containsKey(member));
  }

  /** Returns the class file of Jdk with a generated body for each native method. */
  byte[] generateAccessors(byte[] bytes) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(bytes)
        .accept(
            new ClassVisitor(Opcodes.ASM9, writer) {
              @Override
              public MethodVisitor visitMethod(
                  int access,
                  String name,
                  String descriptor,
                  @Nullable String signature,
                  String @Nullable [] exceptions) {
                int newAccess = access & ~Opcodes.ACC_NATIVE;
                MethodVisitor method =
                    super.visitMethod(newAccess, name, descriptor, signature, exceptions);
                if (newAccess != access) {
                  Member member = membersByQualifiedName.get(TABLE.get(name));
                  method.visitCode();
                  emitAccess(Objects.requireNonNull(member, name), descriptor, method);
                  method.visitInsn(Type.getReturnType(descriptor).getOpcode(Opcodes.IRETURN));
                  method.visitMaxs(0, 0);
                }
                return method;
              }
            },
            ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    return writer.toByteArray();
  }

  /**
   * Emits the body of an accessor with the given {@code descriptor}, which passes its arguments to
   * {@code member}.
   */
  private static void emitAccess(Member member, String descriptor, MethodVisitor method) {
    String owner = member.owner();
    boolean isConstructor = member.name().equals("<init>");
    if (isConstructor) {
      method.visitTypeInsn(Opcodes.NEW, owner);
      method.visitInsn(Opcodes.DUP);
    }
    if (owner.equals(UNSAFE)) {
      method.visitMethodInsn(Opcodes.INVOKESTATIC, owner, "getUnsafe", "()L" + owner + ";", false);
    }
    int variable = 0;
    Type[] types = Type.getArgumentTypes(descriptor);
    for (Type type : types) {
      method.visitVarInsn(type.getOpcode(Opcodes.ILOAD), variable);
      boolean isThread = type.getDescriptor().equals("Ljava/lang/Thread;");
      if (owner.equals(MEMBER_NAME) || (isThread && owner.equals(VIRTUAL_THREAD))) {
        method.visitTypeInsn(Opcodes.CHECKCAST, owner);
      }
      variable += type.getSize();
    }
    if (member.descriptor().charAt(0) == '(') {
      boolean isStatic = (member.access() & Opcodes.ACC_STATIC) != 0;
      method.visitMethodInsn(
          isConstructor
              ? Opcodes.INVOKESPECIAL
              : isStatic ? Opcodes.INVOKESTATIC : Opcodes.INVOKEVIRTUAL,
          owner,
          member.name(),
          member.descriptor(),
          false);
      return;
    }
    boolean isSetter = Type.getReturnType(descriptor).equals(Type.VOID_TYPE);
    if (isSetter && types.length == 1) {
      method.visitInsn(Opcodes.ACONST_NULL); // A setter without a value parameter clears the field.
    }
    method.visitFieldInsn(
        isSetter ? Opcodes.PUTFIELD : Opcodes.GETFIELD, owner, member.name(), member.descriptor());
  }
}
