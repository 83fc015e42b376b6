package dev.faultline.harness.system.model;

import dev.faultline.harness.system.machine.Program;
import java.util.List;

/**
 * The ability of a system that is written in Java to name the program that the user must install.
 * {@code faultline doctor} looks for it, and runs record its checksum. For that, the system is
 * asked for the command of a node that never starts, which must have no side effects.
 */
public interface InstalledProgram extends Ability {

  /** Returns the server's executable. */
  Program program();

  /** Returns optional programs with which users can query a node. */
  default List<Program> clientTools() {
    return List.of();
  }
}
