package dev.faultline.junit.combinations;

/** The three inputs with which each cell is tested. */
enum Setup {
  CORRECT(0),
  /** A build with a bug; see {@link Row#needsRestart}. */
  BROKEN(1),
  /** A set-up whose kill is due only after the run has ended. */
  UNTESTED(2);

  final int exitCode;

  Setup(int exitCode) {
    this.exitCode = exitCode;
  }

  /** Returns the name of the build's directory, which is also the tag of its images. */
  String build() {
    return this == CORRECT ? "correct" : "broken";
  }

  /** Returns the fault plan as JSON. */
  String plan() {
    return """
    {"version":1,"steps":[{"id":"f1","at":"%s","for":"300ms","fault":"kill:all"}]}\
    """
        .formatted(this == UNTESTED ? "1h" : "600ms");
  }
}
