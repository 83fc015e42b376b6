package dev.faultline.harness.system.model;

import java.nio.file.Path;
import java.util.List;

/**
 * The code that a role's system file loads, which is part of the build under test.
 *
 * @param directories those of its libraries and of its compiled driver
 */
public record LoadedCode(List<Path> directories) implements Ability {}
