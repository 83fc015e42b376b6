package dev.faultline.nemeses;

import dev.faultline.checkers.Labelled;
import java.util.Locale;

/**
 * The kinds of system call and instruction that have call sites. Variants of a call share one kind,
 * so that the name of a site does not depend on the C library or the language.
 */
public enum SiteCall implements Labelled {
  /** write(2) to a file, with its positional and vectored variants. */
  WRITE,
  /** fsync(2), fdatasync(2) and msync(2). */
  FSYNC,
  /** open(2) with O_CREAT or O_TRUNC, mkdir(2), link(2) and symlink(2). */
  CREATE,
  RENAME,
  /** unlink(2) and rmdir(2). */
  UNLINK,
  /** ftruncate(2) and fallocate(2). */
  RESIZE,
  /** Any write to a TCP connection. */
  SEND,
  /** An instruction of a Linux program that acquires a lock, or calls a function that does. */
  LOCK,
  /** Any other instruction that accesses memory outside the stack, or calls a function. */
  ACCESS;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** Returns its name, as users write it. */
  @Override
  public String label() {
    return label;
  }

  /** Returns whether this is an instruction inside the program, and not a system call. */
  public boolean isInstruction() {
    return this == LOCK || this == ACCESS;
  }
}
