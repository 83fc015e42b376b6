/**
 * Unwinds the stacks of stopped threads, and names their functions.
 *
 * <p>Go code is described by its {@code .gopclntab}, which stripping does not remove. Other code is
 * unwound with the call frame information in {@code .eh_frame}, and named by {@code .symtab} or
 * {@code .dynsym}. Code that has neither is unwound by its frame pointers. Unwinding only reads a
 * thread's registers and memory, so it cannot change a run.
 */
@NullMarked
package dev.faultline.harness.linux.stack;

import org.jspecify.annotations.NullMarked;
