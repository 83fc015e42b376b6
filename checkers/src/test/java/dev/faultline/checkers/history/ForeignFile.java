package dev.faultline.checkers.history;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.HistoryFile;
import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.mapping.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A file as another program leaves it, read and judged as users do it. */
record ForeignFile(Path path) {

  static ForeignFile of(Path directory, String name, String content) throws IOException {
    return new ForeignFile(Files.writeString(directory.resolve(name), content));
  }

  History read() throws IOException {
    return HistoryFile.open(path).history();
  }

  History read(String mapping) throws IOException {
    return HistoryImport.read(
        path, Optional.empty(), Optional.empty(), Mapping.parse(mapping, "mapping"));
  }

  /** Returns the verdict and its sentence, under the given mapping. */
  String judged(String mapping) throws IOException {
    CheckResult result = new AutomaticChecker().check(read(mapping), Budget.standard());
    return result.verdict().word() + " " + result.summary();
  }

  /** Returns the verdict and its sentence. */
  String judged() throws IOException {
    CheckResult result = HistoryFile.open(path).check(new AutomaticChecker());
    return result.verdict().word() + " " + result.summary();
  }
}
