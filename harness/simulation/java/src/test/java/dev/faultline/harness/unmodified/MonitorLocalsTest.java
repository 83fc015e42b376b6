package dev.faultline.harness.unmodified;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * The JVM compiles a method only if it gives back each monitor from where it keeps it; servers were
 * half as fast when it did not.
 */
class MonitorLocalsTest {

  /** Takes monitors in each way that the language has. */
  public static final class Locks {

    private static int sum;

    /** Adds {@code wide} for each of {@code all}. */
    public static synchronized int add(long wide, List<Object> all) {
      double half = 0.5;
      for (Object one : all) {
        long twice = 2 * wide;
        synchronized (one) {
          synchronized (Locks.class) {
            if (one.equals("last")) {
              return sum;
            }
            sum += (int) (half * twice);
          }
        }
        synchronized (Locks.class) {
          assertThat(Thread.holdsLock(one)).isFalse();
        }
      }
      throw new IllegalArgumentException("there is no last one");
    }
  }

  /** Defines the class that it is given, and has all others from the tests. */
  private static final class Loader extends ClassLoader {

    Loader() {
      super(MonitorLocalsTest.class.getClassLoader());
    }

    Class<?> define(byte[] bytes) {
      return defineClass(null, bytes, 0, bytes.length);
    }
  }

  private static byte[] shared() throws Exception {
    byte[] bytes;
    try (InputStream in =
        MonitorLocalsTest.class.getResourceAsStream("MonitorLocalsTest$Locks.class")) {
      bytes = in.readAllBytes();
    }
    ClassReader reader = new ClassReader(bytes);
    ClassMetadata outline = new ClassMetadata(bytes, _ -> null);
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    reader.accept(
        new SharedClass(
            writer,
            outline,
            name -> name.equals(reader.getClassName()) ? outline : null,
            MonitorLocals.of(reader)),
        ClassReader.EXPAND_FRAMES);
    return writer.toByteArray();
  }

  @Test
  void aMethodGivesBackWhatItHasTaken() throws Exception {
    Method add = new Loader().define(shared()).getMethod("add", long.class, List.class);

    assertThat(add.invoke(null, 3, List.of("one", "two", "last"))).isEqualTo(6);
  }

  @Test
  void eachMonitorIsGivenBackFromAVariable() throws Exception {
    List<Integer> before = new ArrayList<>();
    new ClassReader(shared())
        .accept(
            new ClassVisitor(Opcodes.ASM9) {
              @Override
              public MethodVisitor visitMethod(
                  int access, String name, String descriptor, String generic, String[] thrown) {
                return new MethodVisitor(Opcodes.ASM9) {
                  private int last;

                  @Override
                  public void visitVarInsn(int opcode, int variable) {
                    last = opcode;
                  }

                  @Override
                  public void visitMethodInsn(
                      int opcode, String owner, String called, String type, boolean isInterface) {
                    last = opcode;
                  }

                  @Override
                  public void visitInsn(int opcode) {
                    if (opcode == Opcodes.MONITOREXIT) {
                      before.add(last);
                    }
                  }
                };
              }
            },
            0);

    assertThat(before).hasSizeGreaterThan(6).containsOnly(Opcodes.ALOAD);
  }
}
