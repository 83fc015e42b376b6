package dev.faultline.harness.system.model;

import dev.faultline.harness.system.machine.Program;
import java.util.List;

/**
 * Declares the executables that a system defined in Java needs on the host.
 *
 * <p>{@code faultline doctor} checks that they are installed, and each run records the checksum of
 * the server. To find the files to checksum, Faultline requests the command line of a node without
 * starting it, so building a command line must have no side effects.
 */
public interface InstalledProgram extends Ability {

  /** Returns the server's executable. */
  Program program();

  /** Returns optional command-line clients, such as etcdctl, with which users can query a node. */
  default List<Program> clientTools() {
    return List.of();
  }
}
