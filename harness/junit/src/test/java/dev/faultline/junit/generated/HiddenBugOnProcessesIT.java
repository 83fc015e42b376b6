package dev.faultline.junit.generated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.EmbeddedCommandLine;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs nights on real processes, where no failure can be replayed exactly. */
@Tag("scheduled")
class HiddenBugOnProcessesIT {
  /**
   * Forgets its data when it restarts with the argument "fragile"; the new build also after a
   * pause.
   */
  private static final String STORE =
      """
      #!/usr/bin/env python3
      import http.server, os, pathlib, signal, sys
      os.chdir(sys.argv[2])
      if "fragile" in sys.argv or ("BUILD" == "new" and os.path.exists(".paused")):
          for key in os.listdir():
              os.remove(key)
      signal.signal(signal.SIGCONT, lambda *_: pathlib.Path(".paused").touch())
      class Store(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              key, _, value = self.path[1:].partition("?")
              if value:
                  pathlib.Path(".next").write_text(value)
                  os.rename(".next", key)
              body = pathlib.Path(key).read_bytes() if os.path.isfile(key) else b""
              self.wfile.write(b"HTTP/1.0 %d .\\r\\nContent-Length: %d\\r\\n\\r\\n%s" % (200 if body else 404, len(body), body))
          do_PUT = do_GET
      http.server.socketserver.TCPServer.allow_reuse_address = True
      http.server.socketserver.TCPServer(("127.0.0.1", int(sys.argv[1])), Store).serve_forever()
      """;

  @TempDir Path directory;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aBugThatNeedsMoreFaultsThanAnAcceptedOneFailsTheNight() throws IOException {
    Files.writeString(
        directory.resolve("store.yaml"),
        """
        name: kv
        program: ./store
        arguments: ["{client.port}", "{data}"]
        peers: direct
        http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
        """);
    Path plan =
        Files.writeString(
            directory.resolve("plan.json"),
            """
            {"version": 1, "steps": [
              {"id": "f1", "at": "500ms", "for": "300ms", "fault": "pause:all"},
              {"id": "f2", "at": "1500ms", "for": "200ms", "fault": "kill:all"}]}
            """);
    Files.writeString(
        directory.resolve("nightly.yaml"),
        """
        {system: store.yaml, nodes: 1, cas: 0, rate: 60, concurrency: 4, duration: 3s, seeds: 3,
         matrix: [{name: kills, arguments: fragile, faults: "kill:all", every: 1s, fault-duration: 200ms},
                  {name: both, plan: "%s"}]}
        """
            .formatted(plan));
    assertThat(night("old")).startsWith("INVALID").contains("F-b1d2d202");
    Files.writeString(directory.resolve("accepted.yaml"), "F-b1d2d202: known");
    assertThat(night("refactored")).doesNotStartWith("INVALID");
    assertThat(night("new"))
        .startsWith("INVALID")
        .containsIgnoringWhitespaces("needs pause, unlike F-b1d2d202", "3 failed");
    assertThat(directory.resolve("results/latest/runs/latest")).isDirectory();
  }

  private String night(String build) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve("store"), STORE.replace("BUILD", build)),
        PosixFilePermissions.fromString("rwx------"));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        EmbeddedCommandLine.execute(
            List.of(
                "campaign",
                directory.resolve("nightly.yaml").toString(),
                "--out=" + directory.resolve("results")),
            out,
            err);
    assertThat(exitCode).as("%s", err).isBetween(0, 2);
    return out.toString();
  }
}
