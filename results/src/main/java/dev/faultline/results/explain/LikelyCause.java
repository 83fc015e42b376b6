package dev.faultline.results.explain;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts of an {@link Explanation} that most likely show the cause. The code that belongs to
 * them is its first stack.
 *
 * @param operation the history position of the operation to look at; null if there is none
 * @param inferred whether that operation is only the most suspicious of several
 * @param observations sentences about what went wrong
 * @param faults the faults that replays confirm, and others with the prefix {@code guess:}
 * @param messages the operation's requests and the calls that they caused, the most important first
 * @param logLines what the application logged about the operation, without the frames of libraries
 * @param exception the message and the application's frames of an exception that names the
 *     operation, or that a replay without the decisive fault lacks; null if there is none
 */
public record LikelyCause(
    @Nullable Integer operation,
    boolean inferred,
    List<String> observations,
    List<String> faults,
    List<Message> messages,
    List<Explanation.LogLine> logLines,
    @JsonProperty(isRequired = OptBoolean.FALSE) Explanation.@Nullable Panic exception) {}
