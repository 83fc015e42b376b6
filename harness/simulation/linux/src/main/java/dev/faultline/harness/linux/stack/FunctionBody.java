package dev.faultline.harness.linux.stack;

import dev.faultline.harness.simulation.sites.StackFrame;

/**
 * The machine code of a function.
 *
 * @param entry the frame at its first instruction
 * @param offset the file offset of that instruction
 * @param hasName false if it has no symbol, and is named after its address
 */
record FunctionBody(StackFrame entry, int offset, int size, boolean hasName) {}
