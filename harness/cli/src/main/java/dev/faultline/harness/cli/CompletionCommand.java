package dev.faultline.harness.cli;

import dev.faultline.results.ExitCode;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code faultline completion}: prints a shell script that completes commands and options. */
@Command(
    name = "completion",
    header = "Print a tab-completion script for bash or zsh.",
    description = "Load the script in your shell to complete commands and options.",
    footer = {
      "Examples:",
      "  source <(faultline completion bash)",
      "  faultline completion zsh >~/.faultline.zsh    # source it in ~/.zshrc"
    })
final class CompletionCommand extends FaultlineCommand {

  /** A supported shell. */
  enum Shell {
    BASH,
    ZSH
  }

  @Parameters(paramLabel = "bash|zsh", description = "The shell that will load the script.")
  Shell shell = Shell.BASH;

  @Override
  public Integer call() {
    // The script is written for bash. It loads zsh's emulation of bash's completion system itself.
    print(AutoComplete.bash("faultline", spec.root().commandLine()));
    return ExitCode.VALID.status();
  }
}
