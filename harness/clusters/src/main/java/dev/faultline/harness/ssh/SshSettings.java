package dev.faultline.harness.ssh;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Specifies how to reach the hosts of an SSH cluster, and which local files may be uploaded to
 * them.
 *
 * @param hosts the SSH host names, one per node
 * @param user the login user; empty to use the SSH configuration
 * @param config an SSH configuration file to use instead of the user's
 * @param systemFile the file that defines the system under test, if there is one
 * @param plugins the absolute paths of jars with the user's classes
 */
public record SshSettings(
    List<String> hosts,
    Optional<String> user,
    Optional<Path> config,
    Optional<Path> systemFile,
    List<Path> plugins) {}
