package dev.faultline.harness.linux.abi;

/** The 64-bit ELF format and the auxiliary vector. See elf(5) and getauxval(3). */
public final class Elf {

  // The first four bytes of a file, read as a little-endian integer.
  public static final int ELFMAG = 0x464c457f;

  // Member offsets of Elf64_Ehdr.
  public static final int E_ENTRY = 24;
  public static final int E_PHOFF = 32;
  public static final int E_SHOFF = 40;
  public static final int E_PHENTSIZE = 54;
  public static final int E_PHNUM = 56;
  public static final int E_SHNUM = 60;
  public static final int E_SHSTRNDX = 62;

  // Member offsets of Elf64_Phdr.
  public static final int P_FLAGS = 4;
  public static final int P_OFFSET = 8;
  public static final int P_VADDR = 16;
  public static final int P_FILESZ = 32;

  // Segment types and flags.
  public static final int PT_LOAD = 1;
  public static final int PT_GNU_EH_FRAME = 0x6474e550;
  public static final int PF_X = 1;
  public static final int PF_W = 2;

  // Size and member offsets of Elf64_Shdr.
  public static final int SIZEOF_ELF64_SHDR = 64;
  public static final int SH_TYPE = 4;
  public static final int SH_ADDR = 16;
  public static final int SH_FLAGS = 8;
  public static final int SH_OFFSET = 24;
  public static final int SH_SIZE = 32;
  public static final int SH_LINK = 40;

  // Section types.
  public static final int SHT_SYMTAB = 2;
  public static final int SHT_RELA = 4;
  public static final int SHT_DYNSYM = 11;

  // Size and member offsets of Elf64_Rela. The symbol's index is the upper half of r_info.
  public static final int SIZEOF_ELF64_RELA = 24;
  public static final int R_SYM = 12;
  public static final int R_ADDEND = 16;

  // Size and member offsets of Elf64_Sym.
  public static final int SIZEOF_ELF64_SYM = 24;
  public static final int ST_INFO = 4;
  public static final int ST_VALUE = 8;
  public static final int ST_SIZE = 16;

  // Symbol type, in the low four bits of st_info.
  public static final int STT_FUNC = 2;

  // The flag of a section that holds instructions.
  public static final int SHF_EXECINSTR = 4;

  // Core files: the file type, the machine, and segment types and flags.
  public static final short ET_CORE = 4;
  public static final short EM_X86_64 = 62;
  public static final int PT_NOTE = 4;
  public static final int PF_R = 4;

  // Sizes of Elf64_Ehdr and Elf64_Phdr.
  public static final short SIZEOF_ELF64_EHDR = 64;
  public static final short SIZEOF_ELF64_PHDR = 56;

  // Types of the notes in a core file.
  public static final int NT_PRSTATUS = 1;
  public static final int NT_FPREGSET = 2;
  public static final int NT_PRPSINFO = 3;
  public static final int NT_AUXV = 6;
  public static final int NT_FILE = 0x46494c45;

  // Size and member offsets of struct elf_prstatus.
  public static final int SIZEOF_PRSTATUS = 336;
  public static final int PRSTATUS_PID = 32;
  public static final int PRSTATUS_REG = 112;

  // Size and member offsets of struct elf_prpsinfo.
  public static final int SIZEOF_PRPSINFO = 136;
  public static final int PRPSINFO_PID = 24;
  public static final int PRPSINFO_FNAME = 40;
  public static final int PRPSINFO_PSARGS = 56;

  // Entry types of the auxiliary vector.
  public static final long AT_NULL = 0;
  public static final long AT_ENTRY = 9;
  public static final long AT_UID = 11;
  public static final long AT_EUID = 12;
  public static final long AT_GID = 13;
  public static final long AT_EGID = 14;
  public static final long AT_RANDOM = 25;
  public static final long AT_SYSINFO_EHDR = 33;

  private Elf() {}
}
