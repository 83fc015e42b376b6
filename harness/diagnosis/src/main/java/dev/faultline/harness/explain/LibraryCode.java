package dev.faultline.harness.explain;

import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.results.explain.Explanation;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Distinguishes libraries from the application's own code, in stacks and in logged stack traces. A
 * library that is not recognized counts as the application, so that no frame of the latter is
 * hidden.
 */
final class LibraryCode {
  /** The packages of the JDK, and of common frameworks, servers and database clients. */
  private static final String JAVA_PACKAGES =
      "(javax?|jakarta|jdk|sun|kotlinx?|scala|clojure|reactor|okhttp3|okio|feign|redis\\.clients"
          + "|com\\.(sun|zaxxer|mysql|mongodb|rabbitmq|fasterxml|google\\.(common|protobuf))"
          + "|io\\.(netty|grpc|vertx|lettuce|micrometer|micronaut|quarkus|undertow|ktor|r2dbc|nats)"
          + "|org\\.(springframework|postgresql|mariadb|hibernate|jooq|jboss|glassfish|eclipse\\.jetty)"
          + "|org\\.apache\\.(catalina|coyote|tomcat|commons|http|hc|ibatis|kafka\\.clients))\\.";

  private static final Pattern FUNCTION =
      Pattern.compile(
          "^" + JAVA_PACKAGES + "|\\$\\$(Spring|Enhancer|FastClass)|\\+0x|^\\(generated");
  private static final Pattern DEPENDENCY_SOURCE =
      Pattern.compile("@v\\d|/vendor/|/\\.cargo/|^/rustc/|/src/database/sql/");
  private static final Pattern SYSTEM_LIBRARY = Pattern.compile("(/usr)?/lib(64)?/.*\\.so[.\\d]*");
  private static final Pattern INTERPRETER =
      Pattern.compile(".*/(lib)?(python|node|ruby|perl|php|beam|jvm)[\\d.-]*(smp|so[.\\d]*)?");

  /** A library's frame as Java, Node.js, Python or Ruby logs it. */
  private static final Pattern LOGGED_FRAME =
      Pattern.compile(
          "\\s+at (\\S*/)?"
              + JAVA_PACKAGES
              + "|\\s+at .*(\\$\\$|/node_modules/|faultline\\.harness\\.unmodified\\.|\\bnode:)|\\s+File \".*/(lib/python[\\d.]*|site-packages)/"
              + "|\\s*(from )?(\\S*/(gems|lib/ruby|s?bin)/|<internal:)\\S*:\\d+:in [`'][^']*'$");

  private LibraryCode() {}

  static boolean contains(StackFrame frame) {
    return CallSite.isStandardLibraryFrame(frame)
        || isInterpreter(frame)
        || FUNCTION.matcher(frame.function()).find()
        || DEPENDENCY_SOURCE.matcher(frame.file()).find()
        || SYSTEM_LIBRARY.matcher(frame.binary()).matches();
  }

  static boolean isInterpreter(StackFrame frame) {
    return INTERPRETER.matcher(frame.binary()).matches();
  }

  /**
   * Returns {@code lines} without the frames of libraries, and without the source that Python
   * quotes below them.
   */
  static List<Explanation.LogLine> removeFrames(List<Explanation.LogLine> lines) {
    List<Explanation.LogLine> kept = new ArrayList<>();
    boolean isInLibrary = false;
    for (Explanation.LogLine line : lines) {
      boolean isQuotedSource = line.text().matches(" {4}(?!at ).*");
      isInLibrary =
          LOGGED_FRAME.matcher(line.text()).lookingAt() || (isInLibrary && isQuotedSource);
      if (!isInLibrary) {
        kept.add(line);
      }
    }
    return kept;
  }
}
