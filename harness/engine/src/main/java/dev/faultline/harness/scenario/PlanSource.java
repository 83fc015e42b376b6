package dev.faultline.harness.scenario;

import dev.faultline.harness.TextFile;
import dev.faultline.harness.UserError;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.PlanJson;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The plan that a scenario names: a file, or the plan itself. */
public sealed interface PlanSource {

  /**
   * Returns the plan.
   *
   * @throws UserError if its file is missing or invalid
   */
  FaultPlan plan();

  /** Returns the text that {@link #parse} reads. */
  String text();

  /**
   * Parses the value of {@code --plan}, which is a path or JSON text.
   *
   * @throws PlanException if the JSON text is not a valid plan
   */
  static PlanSource parse(String text) {
    return text.startsWith("{")
        ? new Inline(new PlanJson().read(text, "--plan"))
        : new InFile(Path.of(text));
  }

  /** A plan from the command line, or from a command that varies a run. */
  record Inline(FaultPlan plan) implements PlanSource {
    @Override
    public String text() {
      return new PlanJson().writeSingleLine(plan);
    }
  }

  /** A plan file. It is read only on demand, because a stored scenario may outlive it. */
  record InFile(Path file) implements PlanSource {
    @Override
    public FaultPlan plan() {
      try {
        return new PlanJson().read(TextFile.read(file), text());
      } catch (PlanException e) {
        throw new UserError("plan", e.messageWithRemedy());
      } catch (NoSuchFileException _) {
        throw new UserError("plan", TextFile.notFoundMessage(file));
      } catch (TextFile.UnreadableException e) {
        throw new UserError("plan", String.valueOf(e.getMessage()));
      } catch (IOException e) {
        throw new UserError("plan", file + " cannot be read: " + e.getMessage());
      }
    }

    @Override
    public String text() {
      return file.toString();
    }
  }
}
