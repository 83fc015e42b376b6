package dev.faultline.results.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts of an {@link Explanation} that most likely show the cause. The code that belongs to
 * them is its first stack.
 *
 * @param operation the history position of the operation to look at; null if there is none
 * @param inferred whether that operation is only the most suspicious of several
 * @param observations sentences about what went wrong
 * @param faults the faults that hit the operation, or that the experiments found to matter
 * @param messages the operation's requests and the calls that they caused, the most important first
 * @param logLines what the application logged about the operation, without the frames of libraries
 */
public record LikelyCause(
    @Nullable Integer operation,
    boolean inferred,
    List<String> observations,
    List<String> faults,
    List<Message> messages,
    List<Explanation.LogLine> logLines) {}
