/**
 * Test commands: executables that exercise, observe or check a system, and report through their
 * exit code whether its guarantees held.
 *
 * <p>A {@link dev.faultline.harness.commands.CommandRunner} lists and runs the commands in one
 * location, such as a local directory or a container. It does not decide when they run. That
 * depends on the prefix of a command's file name ({@link
 * dev.faultline.harness.commands.CommandKind}).
 */
@NullMarked
package dev.faultline.harness.commands;

import org.jspecify.annotations.NullMarked;
