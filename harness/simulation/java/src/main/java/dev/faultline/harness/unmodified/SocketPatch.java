package dev.faultline.harness.unmodified;

import dev.faultline.harness.unmodified.hooks.Kernel;
import dev.faultline.harness.unmodified.hooks.SocketHooks;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Patches the JDK's sockets, channels and selectors so that their native methods call the simulator
 * instead of the operating system. Behaviour above the native layer, such as exceptions, interrupts
 * and channel closing, remains the JDK's.
 */
final class SocketPatch {

  /**
   * Maps each native method to its replacement: a method of {@link Kernel}, or of {@link
   * SocketHooks} if the calling thread may be outside the simulation.
   */
  private static final Map<String, String> NATIVES =
      Rewriter.parseTable(
          """
          sun/nio/ch/Net.isIPv6Available0 isSupported
          sun/nio/ch/Net.isReusePortAvailable0 isSupported
          sun/nio/ch/Net.socket0 socket
          sun/nio/ch/Net.bind0 bind
          sun/nio/ch/Net.listen listen
          sun/nio/ch/Net.connect0 connect
          sun/nio/ch/Net.pollConnect pollConnect
          sun/nio/ch/Net.accept accept
          sun/nio/ch/Net.shutdown shutdown
          sun/nio/ch/Net.localPort localPort
          sun/nio/ch/Net.localInetAddress localHost
          sun/nio/ch/Net.remotePort remotePort
          sun/nio/ch/Net.remoteInetAddress remoteHost
          sun/nio/ch/Net.getIntOption0 option
          sun/nio/ch/Net.setIntOption0 setOption
          sun/nio/ch/Net.poll poll
          sun/nio/ch/Net.available available
          sun/nio/ch/Net.sendOOB sendUrgent
          sun/nio/ch/Net.discardOOB discardUrgent
          sun/nio/ch/Net.joinOrDrop4 joinOrDrop
          sun/nio/ch/Net.joinOrDrop6 joinOrDrop
          sun/nio/ch/Net.blockOrUnblock4 blockMulticastSource
          sun/nio/ch/Net.blockOrUnblock6 blockMulticastSource
          sun/nio/ch/Net.setInterface4 setMulticastHost
          sun/nio/ch/Net.getInterface4 multicastHost
          sun/nio/ch/Net.setInterface6 setMulticastIndex
          sun/nio/ch/Net.getInterface6 multicastIndex
          sun/nio/ch/InheritedChannel.soType0 stdinSocketType
          sun/nio/ch/UnixAsynchronousSocketChannelImpl.checkConnect checkConnect
          sun/nio/ch/SocketDispatcher.read0 read
          sun/nio/ch/SocketDispatcher.readv0 readv
          sun/nio/ch/SocketDispatcher.write0 write
          sun/nio/ch/SocketDispatcher.writev0 writev
          sun/nio/ch/DatagramDispatcher.read0 read
          sun/nio/ch/DatagramDispatcher.readv0 readv
          sun/nio/ch/DatagramDispatcher.write0 write
          sun/nio/ch/DatagramDispatcher.writev0 writev
          sun/nio/ch/DatagramChannelImpl.receive0 receive
          sun/nio/ch/DatagramChannelImpl.send0 send
          sun/nio/ch/DatagramChannelImpl.disconnect0 disconnect
          sun/nio/ch/UnixDomainSockets.socket0 unixSocket
          sun/nio/ch/UnixDomainSockets.bind0 bind
          sun/nio/ch/UnixDomainSockets.connect0 connect
          sun/nio/ch/UnixDomainSockets.accept0 accept
          sun/nio/ch/UnixDomainSockets.localAddress0 localPath
          sun/nio/ch/UnixDispatcher.preClose0 preClose
          sun/nio/ch/UnixDispatcher.close0 close
          sun/nio/ch/UnixFileDispatcherImpl.closeIntFD close
          sun/nio/ch/IOUtil.configureBlocking configureBlocking
          sun/nio/ch/IOUtil.makePipe pipe
          sun/nio/ch/IOUtil.write1 writeOne
          sun/nio/ch/IOUtil.drain drain
          sun/nio/ch/IOUtil.drain1 drainOne
          sun/nio/ch/EventFD.eventfd0 eventfd
          sun/nio/ch/EventFD.set0 signalEventfd
          sun/nio/ch/EPoll.create epollCreate
          sun/nio/ch/EPoll.ctl epollCtl
          sun/nio/ch/EPoll.wait epollWait
          sun/nio/ch/NativeThread.signal0 signal
          java/net/Inet4AddressImpl.isReachable0 isReachable
          java/net/Inet6AddressImpl.isReachable0 isReachable
          java/net/NetworkInterface.supportsMulticast0 isSupported
          jdk/net/LinuxSocketOptions.keepAliveOptionsSupported0 isSupported
          jdk/net/LinuxSocketOptions.quickAckSupported0 isSupported
          jdk/net/LinuxSocketOptions.incomingNapiIdSupported0 isSupported
          jdk/net/LinuxSocketOptions.setTcpKeepAliveProbes0 setLinuxOption
          jdk/net/LinuxSocketOptions.setTcpKeepAliveTime0 setLinuxOption
          jdk/net/LinuxSocketOptions.setTcpKeepAliveIntvl0 setLinuxOption
          jdk/net/LinuxSocketOptions.getTcpKeepAliveProbes0 linuxOption
          jdk/net/LinuxSocketOptions.getTcpKeepAliveTime0 linuxOption
          jdk/net/LinuxSocketOptions.getTcpKeepAliveIntvl0 linuxOption
          jdk/net/LinuxSocketOptions.getIncomingNapiId0 linuxOption
          jdk/net/LinuxSocketOptions.setIpDontFragment0 setLinuxFlag
          jdk/net/LinuxSocketOptions.getIpDontFragment0 linuxFlag
          jdk/net/LinuxSocketOptions.setQuickAck0 setLinuxFlag
          jdk/net/LinuxSocketOptions.getQuickAck0 linuxFlag
          """);

  private static final List<String> PACKAGES = List.of("sun/nio/ch/", "java/net/", "jdk/net/");

  /**
   * The JDK's I/O poller for virtual threads. It starts its own threads, so it must never be
   * initialized.
   */
  private static final String POLLER = "sun/nio/ch/Poller";

  /**
   * The static field that holds the default group of asynchronous channels. The patch makes it per
   * process.
   */
  private static final String DEFAULT_GROUP =
      "sun/nio/ch/LinuxAsynchronousChannelProvider.defaultPort";

  private static final String SOCKET_HOOKS_CLASS = Type.getInternalName(SocketHooks.class);
  private static final String KERNEL = Type.getInternalName(Kernel.class);

  private final Set<String> replacedNatives = new LinkedHashSet<>();

  /** Returns the listed native methods that were not found in any class rewritten so far. */
  Stream<String> missing() {
    return NATIVES.keySet().stream().filter(name -> !replacedNatives.contains(name));
  }

  /** Returns the patched class file, or {@code bytes} itself if the class needs no change. */
  byte[] rewrite(byte[] bytes) {
    ClassReader reader = new ClassReader(bytes);
    String owner = reader.getClassName();
    if (owner.startsWith(POLLER) || PACKAGES.stream().noneMatch(owner::startsWith)) {
      return bytes;
    }
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    AtomicBoolean changed = new AtomicBoolean();
    reader.accept(
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public @Nullable MethodVisitor visitMethod(
              int access,
              String name,
              String descriptor,
              @Nullable String signature,
              String @Nullable [] exceptions) {
            String replacement = NATIVES.get(owner + "." + name);
            if (replacement == null || (access & Opcodes.ACC_NATIVE) == 0) {
              return new CallRedirector(
                  super.visitMethod(access, name, descriptor, signature, exceptions), changed);
            }
            changed.set(true);
            replacedNatives.add(owner + "." + name);
            int newAccess = access & ~Opcodes.ACC_NATIVE;
            emitBody(
                super.visitMethod(newAccess, name, descriptor, signature, exceptions),
                (access & Opcodes.ACC_STATIC) == 0 ? 1 : 0,
                name,
                descriptor,
                replacement);
            // Otherwise the reader would visit the new method as if it were the native one, which
            // has no code.
            return null;
          }
        },
        0);
    return changed.get() ? writer.toByteArray() : bytes;
  }

  /**
   * Generates a body for a native method that passes its arguments to the method named {@code
   * replacement}.
   *
   * @param firstParameterSlot the local variable index of the first parameter
   */
  private static void emitBody(
      MethodVisitor method,
      int firstParameterSlot,
      String name,
      String descriptor,
      String replacement) {
    Type[] nativeTypes = Type.getArgumentTypes(descriptor);
    Method target =
        Stream.of(Kernel.class, SocketHooks.class)
            .flatMap(type -> Arrays.stream(type.getMethods()))
            .filter(each -> each.getName().equals(replacement) && accepts(each, nativeTypes))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(name + descriptor));
    boolean isStatic = Modifier.isStatic(target.getModifiers());
    method.visitCode();
    if (!isStatic) {
      method.visitMethodInsn(
          Opcodes.INVOKESTATIC,
          SOCKET_HOOKS_CLASS,
          "kernel",
          "()L" + KERNEL + ";",
          /* isInterface= */ false);
    }
    int variable = firstParameterSlot;
    Type[] parameterTypes = Type.getArgumentTypes(target);
    for (int i = 0; i < parameterTypes.length; i++) {
      if (isMethodNameParameter(target, i)) {
        method.visitLdcInsn(name);
      } else {
        method.visitVarInsn(parameterTypes[i].getOpcode(Opcodes.ILOAD), variable);
        variable += parameterTypes[i].getSize();
      }
    }
    method.visitMethodInsn(
        isStatic ? Opcodes.INVOKESTATIC : Opcodes.INVOKEINTERFACE,
        isStatic ? SOCKET_HOOKS_CLASS : KERNEL,
        replacement,
        Type.getMethodDescriptor(target),
        !isStatic);
    method.visitInsn(Type.getReturnType(descriptor).getOpcode(Opcodes.IRETURN));
    method.visitMaxs(0, 0);
    method.visitEnd();
  }

  /** Returns whether the parameter types of {@code method} are a prefix of {@code nativeTypes}. */
  private static boolean accepts(Method method, Type[] nativeTypes) {
    Type[] parameterTypes = Type.getArgumentTypes(method);
    for (int i = 0; i < parameterTypes.length; i++) {
      if (!isMethodNameParameter(method, i)
          && (i >= nativeTypes.length || !parameterTypes[i].equals(nativeTypes[i]))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether this is a trailing String parameter, which receives the native method's name.
   */
  private static boolean isMethodNameParameter(Method method, int parameter) {
    return parameter == method.getParameterCount() - 1
        && method.getParameterTypes()[parameter].equals(String.class);
  }

  /**
   * Redirects uses of Thread.isVirtual, the poller and the default channel group, so that the JDK
   * treats a simulated thread as the kind of thread that the program created.
   */
  private static final class CallRedirector extends MethodVisitor {

    private final AtomicBoolean changed;

    CallRedirector(MethodVisitor next, AtomicBoolean changed) {
      super(Opcodes.ASM9, next);
      this.changed = changed;
    }

    private void emitHookCall(String name, String descriptor) {
      changed.set(true);
      super.visitMethodInsn(Opcodes.INVOKESTATIC, SOCKET_HOOKS_CLASS, name, descriptor, false);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (!DEFAULT_GROUP.equals(owner + "." + name)) {
        super.visitFieldInsn(opcode, owner, name, descriptor);
      } else if (opcode == Opcodes.PUTSTATIC) {
        emitHookCall("setDefaultGroup", "(Ljava/lang/Object;)V");
      } else {
        emitHookCall("defaultGroup", "()Ljava/lang/Object;");
        super.visitTypeInsn(Opcodes.CHECKCAST, Type.getType(descriptor).getInternalName());
      }
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.equals("java/lang/Thread") && name.equals("isVirtual")) {
        emitHookCall(name, "(L" + owner + ";)Z");
      } else if (owner.equals(POLLER) && opcode == Opcodes.INVOKESTATIC) {
        emitHookCall(name, descriptor);
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }
  }
}
