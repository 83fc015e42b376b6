package dev.faultline.harness.linux.stack;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.util.List;

/** An address in a program's code. Locations are compared by identity. */
final class Location {

  /** The functions that are executing here, innermost first. Inlining can make several. */
  final List<StackFrame> frames;

  final UnwindRule rule;

  Location(List<StackFrame> frames, UnwindRule rule) {
    this.frames = frames;
    this.rule = rule;
  }
}
