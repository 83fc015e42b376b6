package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RBX;
import static dev.faultline.harness.linux.abi.Ptrace.RCX;
import static dev.faultline.harness.linux.abi.Ptrace.RDX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGSEGV;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;
import static dev.faultline.harness.linux.abi.Signal.SI_KERNEL;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.Tracee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Shows one thread a fixed processor, a single Broadwell core, where the host can make CPUID fault.
 * See ARCH_SET_CPUID in arch_prctl(2), and CPUID in volume 2A of Intel's manual.
 *
 * <p>Faulting makes each switch to and from the thread write a model-specific register, which is
 * slow in a virtual machine. Programs examine the processor when they start, so the mask is lifted
 * after a fixed number of system calls.
 */
final class CpuidMask {
  private static final int MASKED_CALLS = 1000;
  private static final int ARCH_SET_CPUID = 0x1012;
  private static final byte[] INSTRUCTION = {0x0f, (byte) 0xa2};

  /**
   * The CPU flags that the host must have, as named in /proc/cpuinfo. They imply the older
   * extensions.
   */
  private static final List<String> REQUIRED_FLAGS =
      List.of(
          "cpuid_fault",
          "avx2",
          "fma",
          "bmi1",
          "bmi2",
          "movbe",
          "f16c",
          "abm",
          "aes",
          "pclmulqdq",
          "adx",
          "rdrand",
          "rdseed",
          "rdtscp",
          "xsavec");

  private static final boolean IS_AVAILABLE = isAvailable();

  /** XSAVE stores the host's registers, so there must be room for those of AVX-512 and AMX. */
  private static final int XSAVE_BYTES = 11_008;

  private int remainingCalls;

  private static boolean isAvailable() {
    try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
      return lines
          .filter(line -> line.startsWith("flags"))
          .limit(1)
          .anyMatch(line -> List.of(line.split(" ", -1)).containsAll(REQUIRED_FLAGS));
    } catch (IOException _) {
      return false;
    }
  }

  /** Applies the mask to a new program, which is stopped after a system call. */
  void apply(Tracee tracee) {
    boolean isMasked =
        IS_AVAILABLE
            && tracee.inject(/* isBeforeCall= */ false, SystemCall.ARCH_PRCTL, ARCH_SET_CPUID, 0)
                == 0;
    remainingCalls = isMasked ? MASKED_CALLS : 0;
  }

  void inheritFrom(CpuidMask parent) {
    remainingCalls = parent.remainingCalls;
  }

  /**
   * Counts a scheduled call. Returns true if that lifted the mask; the call must then be restarted.
   */
  boolean expiresAt(Call call) {
    if (remainingCalls == 0 || --remainingCalls > 0) {
      return false;
    }
    call.inject(SystemCall.ARCH_PRCTL, ARCH_SET_CPUID, 1);
    return true;
  }

  /**
   * Executes the instruction that raised {@code signal}, if it is CPUID. Returns whether it did.
   */
  boolean emulate(Tracee tracee, int signal) {
    if (signal != SIGSEGV
        || remainingCalls == 0
        || tracee.getSiginfo().get(JAVA_INT, SI_CODE) != SI_KERNEL) {
      return false;
    }
    tracee.readRegisters();
    byte[] code = new byte[INSTRUCTION.length];
    tracee.readSome(tracee.get(RIP), code);
    if (!Arrays.equals(code, INSTRUCTION)) {
      return false;
    }
    Leaf leaf = leaf((int) tracee.get(RAX), (int) tracee.get(RCX));
    tracee.set(RAX, Integer.toUnsignedLong(leaf.eax));
    tracee.set(RBX, Integer.toUnsignedLong(leaf.ebx));
    tracee.set(RCX, Integer.toUnsignedLong(leaf.ecx));
    tracee.set(RDX, Integer.toUnsignedLong(leaf.edx));
    tracee.set(RIP, tracee.get(RIP) + INSTRUCTION.length);
    tracee.writeRegisters();
    return true;
  }

  private record Leaf(int eax, int ebx, int ecx, int edx) {
    static final Leaf ZERO = new Leaf(0, 0, 0, 0);
  }

  private static Leaf leaf(int number, int subleaf) {
    return switch (number) {
      // The highest leaf, and "GenuineIntel".
      case 0 -> new Leaf(0xd, 0x756e6547, 0x6c65746e, 0x49656e69);
      // Family 6, model 79, with the features of x86-64-v3, AES, PCLMULQDQ and RDRAND.
      case 1 -> new Leaf(0x406f1, 0x10800, 0x7ed83203, 0x078bfbff);
      // Refers to leaf 4 for the caches.
      case 2 -> new Leaf(0xff01, 0, 0, 0);
      case 4 ->
          switch (subleaf) {
            case 0 -> new Leaf(0x121, 0x1c0003f, 63, 0); // 32 KiB for data.
            case 1 -> new Leaf(0x122, 0x1c0003f, 63, 0); // 32 KiB for instructions.
            case 2 -> new Leaf(0x143, 0x1c0003f, 511, 0); // 256 KiB at level 2.
            case 3 -> new Leaf(0x163, 0x3c0003f, 16_383, 0); // 16 MiB at level 3.
            default -> Leaf.ZERO;
          };
      // BMI1, AVX2, BMI2, ERMS, RDSEED and ADX.
      case 7 -> subleaf == 0 ? new Leaf(0, 0xc0328, 0, 0) : Leaf.ZERO;
      // One thread in one core.
      case 0xb -> subleaf < 2 ? new Leaf(0, 1, (subleaf + 1) << 8 | subleaf, 0) : Leaf.ZERO;
      case 0xd -> xsaveLeaf(subleaf);
      case 0x80000000 -> new Leaf(0x80000008, 0, 0, 0);
      // LAHF, LZCNT and PREFETCHW; SYSCALL, NX, RDTSCP and long mode.
      case 0x80000001 -> new Leaf(0, 0, 0x121, 0x28100800);
      case 0x80000002 -> new Leaf(0x74726956, 0x6c6175, 0, 0); // "Virtual".
      case 0x80000006 -> new Leaf(0, 0, 0x1006040, 0); // The level 2 cache.
      case 0x80000007 -> new Leaf(0, 0, 0, 0x100); // An invariant time-stamp counter.
      case 0x80000008 -> new Leaf(0x302e, 0, 0, 0); // Address sizes.
      default -> Leaf.ZERO;
    };
  }

  /**
   * Describes the XSAVE area. The dynamic linker saves the registers on the stack when it resolves
   * a symbol. Without XSAVEC it would take {@link #XSAVE_BYTES}, and overflow a signal stack. With
   * it, it adds up the sizes of the components that it saves, so those of any host must be listed.
   */
  private static Leaf xsaveLeaf(int subleaf) {
    return switch (subleaf) {
      case 0 -> new Leaf(7, XSAVE_BYTES, XSAVE_BYTES, 0);
      case 1 -> new Leaf(2, XSAVE_BYTES, 0, 0); // XSAVEC.
      case 2 -> new Leaf(256, 576, 0, 0); // The size and offset of the AVX state.
      case 3 -> new Leaf(64, 960, 0, 0); // MPX.
      case 5 -> new Leaf(64, 1088, 0, 0); // The three parts of AVX-512.
      case 6 -> new Leaf(512, 1152, 0, 0);
      case 7 -> new Leaf(1024, 1664, 0, 0);
      case 17 -> new Leaf(64, 2752, 2, 0); // The two parts of AMX, aligned to 64 bytes.
      case 18 -> new Leaf(8192, 2816, 2, 0);
      case 19 -> new Leaf(128, 960, 0, 0); // APX.
      default -> Leaf.ZERO;
    };
  }
}
