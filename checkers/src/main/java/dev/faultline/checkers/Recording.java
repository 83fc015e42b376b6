package dev.faultline.checkers;

import dev.faultline.checkers.history.History;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The input of a checker: the history of a run and, optionally, the logs of its nodes.
 *
 * @param history the events of the clients and the nemesis (the fault injector)
 * @param logDirectory a directory with one subdirectory of log files per node, or null
 */
public record Recording(History history, @Nullable Path logDirectory) {}
