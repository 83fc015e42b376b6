package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Elf.ELFMAG;
import static dev.faultline.harness.linux.abi.Elf.EM_X86_64;
import static dev.faultline.harness.linux.abi.Elf.ET_CORE;
import static dev.faultline.harness.linux.abi.Elf.NT_AUXV;
import static dev.faultline.harness.linux.abi.Elf.NT_FILE;
import static dev.faultline.harness.linux.abi.Elf.NT_FPREGSET;
import static dev.faultline.harness.linux.abi.Elf.NT_PRPSINFO;
import static dev.faultline.harness.linux.abi.Elf.NT_PRSTATUS;
import static dev.faultline.harness.linux.abi.Elf.PF_R;
import static dev.faultline.harness.linux.abi.Elf.PF_W;
import static dev.faultline.harness.linux.abi.Elf.PF_X;
import static dev.faultline.harness.linux.abi.Elf.PRPSINFO_FNAME;
import static dev.faultline.harness.linux.abi.Elf.PRPSINFO_PID;
import static dev.faultline.harness.linux.abi.Elf.PRPSINFO_PSARGS;
import static dev.faultline.harness.linux.abi.Elf.PRSTATUS_PID;
import static dev.faultline.harness.linux.abi.Elf.PRSTATUS_REG;
import static dev.faultline.harness.linux.abi.Elf.PT_LOAD;
import static dev.faultline.harness.linux.abi.Elf.PT_NOTE;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_EHDR;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_ELF64_PHDR;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_PRPSINFO;
import static dev.faultline.harness.linux.abi.Elf.SIZEOF_PRSTATUS;
import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Ptrace.RSP;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.Tracee;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Writes an ELF core file of a stopped process, without ending it. As with the kernel's default
 * {@code coredump_filter}, unchanged mappings of files are left out. Threads have their virtual
 * ids, which the program's memory also contains. See core(5).
 */
@SuppressWarnings("ByteBufferBackingArray") // Structs.allocate returns whole heap buffers.
final class CoreFile {

  private static final int CHUNK_BYTES = 1 << 16;

  /** 64 bits, little-endian, version 1. */
  private static final int ELF_IDENT = 0x010102;

  private final LinuxProcess process;
  private final Tracee tracee;
  private final Path dataDirectoryCopy;

  /**
   * Creates a writer. Mapped data files are referred to by their copies in {@code
   * dataDirectoryCopy}.
   */
  CoreFile(LinuxProcess process, Path dataDirectoryCopy) {
    this.dataDirectoryCopy = dataDirectoryCopy;
    this.process = process;
    this.tracee = process.threads().getFirst().tracee;
  }

  /** Writes a new, sparse file. Call it on the tracer thread. */
  void write(Path path) throws IOException {
    // The vsyscall page is in the kernel's half of the address space.
    List<MemoryRegion> regions =
        MemoryRegion.of(tracee.tid()).stream()
            .filter(each -> each.start() > 0 && each.isReadable())
            .toList();
    byte[] notes = buildNoteSegment(regions);
    ByteBuffer headers =
        Structs.allocate(SIZEOF_ELF64_EHDR + (regions.size() + 1) * SIZEOF_ELF64_PHDR);
    headers
        .putInt(ELFMAG)
        .putInt(ELF_IDENT)
        .putLong(0)
        .putShort(ET_CORE)
        .putShort(EM_X86_64)
        .putInt(1);
    headers.putLong(0).putLong(SIZEOF_ELF64_EHDR).putLong(0).putInt(0);
    headers
        .putShort(SIZEOF_ELF64_EHDR)
        .putShort(SIZEOF_ELF64_PHDR)
        .putShort((short) (regions.size() + 1));
    headers.position(SIZEOF_ELF64_EHDR).putInt(PT_NOTE).putInt(0).putLong(headers.capacity());
    headers.putLong(0).putLong(0).putLong(notes.length).putLong(0).putLong(Integer.BYTES);
    try (RandomAccessFile file = new RandomAccessFile(Files.createFile(path).toFile(), "rw")) {
      long offset = Math.ceilDiv(headers.capacity() + (long) notes.length, PAGE_SIZE) * PAGE_SIZE;
      for (MemoryRegion region : regions) {
        long size = writeMemory(region, file, offset);
        headers
            .putInt(PT_LOAD)
            .putInt(PF_R | (region.isWritable() ? PF_W : 0) | (region.isExecutable() ? PF_X : 0));
        headers
            .putLong(offset)
            .putLong(region.start())
            .putLong(0)
            .putLong(size)
            .putLong(region.length())
            .putLong(PAGE_SIZE);
        offset += size;
      }
      file.setLength(offset);
      file.seek(0);
      file.write(headers.array());
      file.write(notes);
    }
  }

  /** Writes a region at {@code offset}, and returns how many of its first bytes the file holds. */
  private long writeMemory(MemoryRegion region, RandomAccessFile file, long offset)
      throws IOException {
    if (!region.name().startsWith("/") && !region.name().equals("[vdso]") && !region.isShared()) {
      long size = 0;
      for (MemoryRegion.Pages each : region.touchedPages(tracee.tid())) {
        copyMemorySparsely(
            each.address(), each.length(), file, offset + each.address() - region.start());
        size = region.length();
      }
      return size;
    }
    boolean isChanged = !region.isExecutable() && region.hasPrivatePages(tracee.tid());
    // The first page of a library has the build id, by which debuggers find its symbols.
    long size =
        isChanged || !hasPersistentFile(region)
            ? region.length()
            : region.offset() == 0 ? PAGE_SIZE : 0;
    copyMemorySparsely(region.start(), size, file, offset);
    return size;
  }

  private void copyMemorySparsely(long address, long length, RandomAccessFile file, long fileOffset)
      throws IOException {
    for (long done = 0; done < length; done += CHUNK_BYTES) {
      byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, length - done)];
      tracee.readSome(address + done, chunk);
      if (!Arrays.equals(chunk, new byte[chunk.length])) {
        file.seek(fileOffset + done);
        file.write(chunk);
      }
    }
  }

  private byte[] buildNoteSegment(List<MemoryRegion> regions) throws IOException {
    ByteArrayOutputStream notes = new ByteArrayOutputStream();
    addNote(notes, NT_PRPSINFO, prpsinfoNote());
    addNote(notes, NT_AUXV, readProcFile("auxv"));
    addNote(
        notes,
        NT_FILE,
        mappedFilesNote(regions.stream().filter(CoreFile::hasPersistentFile).toList()));
    for (LinuxThread thread : process.threads()) {
      ByteBuffer status = Structs.allocate(SIZEOF_PRSTATUS).putInt(PRSTATUS_PID, thread.tid());
      status.position(PRSTATUS_REG).asLongBuffer().put(registers(thread));
      addNote(notes, NT_PRSTATUS, status.array());
      addNote(notes, NT_FPREGSET, thread.tracee.floatingPointRegisters());
    }
    return notes.toByteArray();
  }

  /**
   * Returns a thread's registers. Debuggers cannot unwind the code of the {@link SharedPage}, so a
   * system call from there appears to come from its caller. That code keeps no frame around one.
   */
  private static long[] registers(LinuxThread thread) {
    long[] registers = thread.registers().clone();
    long offset = registers[RIP] - SharedPage.CODE_ADDRESS;
    if (thread.isInCall() && offset >= 0 && offset < SharedPage.CODE_BYTES) {
      try {
        registers[RIP] = Structs.readLong(thread, registers[RSP]);
        registers[RSP] += Long.BYTES;
      } catch (BadAddressException e) {
        throw new IllegalStateException(e);
      }
    }
    return registers;
  }

  /** Returns whether a debugger can read a region from its file. The shared page's will be gone. */
  private static boolean hasPersistentFile(MemoryRegion region) {
    return region.hasFile() && !region.name().endsWith(SharedPage.FILE_NAME);
  }

  private static void addNote(ByteArrayOutputStream notes, int type, byte[] content) {
    byte[] name = "CORE\0".getBytes(UTF_8);
    notes.writeBytes(
        Structs.allocate(3 * Integer.BYTES)
            .putInt(name.length)
            .putInt(content.length)
            .putInt(type)
            .array());
    for (byte[] each : List.of(name, content)) {
      notes.writeBytes(
          Arrays.copyOf(each, Math.ceilDiv(each.length, Integer.BYTES) * Integer.BYTES));
    }
  }

  private byte[] prpsinfoNote() throws IOException {
    byte[] name = new String(readProcFile("comm"), ISO_8859_1).strip().getBytes(ISO_8859_1);
    byte[] command =
        new String(readProcFile("cmdline"), ISO_8859_1).replace('\0', ' ').getBytes(ISO_8859_1);
    return Structs.allocate(SIZEOF_PRPSINFO)
        .putInt(PRPSINFO_PID, process.pid())
        .put(PRPSINFO_FNAME, name)
        .put(PRPSINFO_PSARGS, Arrays.copyOf(command, SIZEOF_PRPSINFO - PRPSINFO_PSARGS - 1))
        .array();
  }

  private byte[] mappedFilesNote(List<MemoryRegion> files) {
    ByteBuffer ranges =
        Structs.allocate((2 + 3 * files.size()) * Long.BYTES)
            .putLong(files.size())
            .putLong(PAGE_SIZE);
    files.forEach(each ->
        ranges.putLong(each.start()).putLong(each.end()).putLong(each.offset() / PAGE_SIZE));
    ByteArrayOutputStream note = new ByteArrayOutputStream();
    note.writeBytes(ranges.array());
    files.forEach(each -> note.writeBytes((persistentPath(each) + '\0').getBytes(UTF_8)));
    return note.toByteArray();
  }

  /**
   * Returns the path at which a debugger finds a region's file: for a data file, that of its copy.
   */
  private String persistentPath(MemoryRegion region) {
    FileSystemView view = process.node().view();
    String data = view.dataDirectory() + "/";
    String name =
        view.container() == null
            ? view.scratch().toVisible(region.name())
            : view.codeFile(Path.of(region.name())).toString();
    return name.startsWith(data) ? dataDirectoryCopy + "/" + name.substring(data.length()) : name;
  }

  private byte[] readProcFile(String name) throws IOException {
    return Files.readAllBytes(Path.of("/proc", Integer.toString(tracee.tid()), name));
  }
}
