package dev.faultline.results.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.web.RunIndex.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The HTTP server behind {@code faultline serve}. It accepts connections only from this machine,
 * and checks the Host header to prevent DNS rebinding attacks.
 */
public final class RunServer implements AutoCloseable {

  private static final byte[] LOOPBACK = {127, 0, 0, 1};
  private static final int CHUNKED_RESPONSE_LENGTH = 0;
  private static final String HTML = "text/html; charset=utf-8";
  private static final String TEXT = "text/plain; charset=utf-8";

  private final HttpServer server;
  private final ExecutorService threads;
  private final RunIndex index;
  private final ServedFiles files;
  private final List<String> allowedHosts;

  /**
   * Starts a server.
   *
   * @param port the port, or 0 for any free port
   * @throws IOException if {@code root} does not exist, or the port is in use
   */
  public RunServer(Path root, int port) throws IOException {
    Path directory = root.toRealPath();
    this.index = new RunIndex(directory);
    this.files = new ServedFiles(directory);
    this.threads = Executors.newVirtualThreadPerTaskExecutor();
    // Supply the host name to avoid a reverse lookup.
    this.server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress("127.0.0.1", LOOPBACK), port), 0);
    this.allowedHosts = List.of("127.0.0.1:" + port(), "localhost:" + port());
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /** Returns the URL to open in a browser. */
  public String address() {
    return "http://127.0.0.1:" + port() + "/";
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      String host = exchange.getRequestHeaders().getFirst("Host");
      if (host == null || !allowedHosts.contains(host)) {
        sendError(
            exchange,
            403,
            "Open " + address() + " instead; requests for other host names are refused.");
      } else if (!exchange.getRequestMethod().equals("GET")) {
        sendError(exchange, 405, "Only GET requests are supported.");
      } else {
        route(exchange);
      }
    }
  }

  private void route(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    Query query = Query.of(exchange.getRequestURI().getRawQuery());
    if (path.equals("/")) {
      send(exchange, 200, HTML, new IndexPage(index.scan(), query).render());
    } else if (path.equals("/compare")) {
      send(exchange, 200, HTML, new ComparedRunsPage(selectedRuns(query)).render());
    } else if (path.startsWith("/files/")) {
      serveFile(exchange, path.substring("/files/".length()));
    } else if (path.startsWith("/archive/") && path.endsWith(".zip")) {
      archive(exchange, path.substring("/archive/".length(), path.length() - ".zip".length()));
    } else {
      sendError(exchange, 404, "There is no such page.");
    }
  }

  private List<Entry> selectedRuns(Query query) throws IOException {
    List<Entry> all = index.scan().runs();
    List<Entry> selected = new ArrayList<>();
    for (String path : query.allValues("run")) {
      all.stream().filter(run -> run.path().equals(path)).findFirst().ifPresent(selected::add);
    }
    return selected;
  }

  private void serveFile(HttpExchange exchange, String relativePath) throws IOException {
    var found = files.find(relativePath);
    if (found.isEmpty()) {
      sendError(exchange, 404, "There is no such file in the served directory.");
      return;
    }
    Path file = found.get();
    if (Files.isDirectory(file)) {
      send(exchange, 200, HTML, ServedFiles.page(relativePath, file));
      return;
    }
    exchange.getResponseHeaders().set("Content-Type", ServedFiles.contentType(file));
    exchange.sendResponseHeaders(200, CHUNKED_RESPONSE_LENGTH); // A history may still be growing.
    try (OutputStream body = exchange.getResponseBody()) {
      Files.copy(file, body);
    }
  }

  /** Responds with a ZIP archive of the directory, or with 404 if there is no such directory. */
  private void archive(HttpExchange exchange, String relativePath) throws IOException {
    var found = files.find(relativePath).filter(Files::isDirectory);
    if (found.isEmpty()) {
      sendError(exchange, 404, "There is no such run in the served directory.");
      return;
    }
    exchange.getResponseHeaders().set("Content-Type", "application/zip");
    exchange.sendResponseHeaders(200, CHUNKED_RESPONSE_LENGTH);
    try (OutputStream body = exchange.getResponseBody()) {
      files.archive(found.get(), body);
    }
  }

  private static void sendError(HttpExchange exchange, int status, String message)
      throws IOException {
    send(exchange, status, TEXT, message + "\n");
  }

  private static void send(HttpExchange exchange, int status, String contentType, String text)
      throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", contentType);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  /**
   * Serves the files below a directory, and rejects paths and symbolic links that lead outside it.
   *
   * @param root the directory's real path, against which resolved paths are compared
   */
  record ServedFiles(Path root) {

    /** Pages that Faultline writes. All other files are shown as text. */
    private static final List<String> PAGES =
        List.of("report.html", "campaign.html", "compare.html");

    /**
     * Resolves the slash-separated path {@code name}. Returns empty if it does not exist, lies
     * outside the root, or belongs to a stored build.
     */
    Optional<Path> find(String name) {
      try {
        Path real = root.resolve(name.replaceAll("^/+", "")).toRealPath();
        return real.startsWith(root) && !isStoredBuild(real) ? Optional.of(real) : Optional.empty();
      } catch (IOException | InvalidPathException _) {
        return Optional.empty();
      }
    }

    private static boolean isStoredBuild(Path file) {
      return file.endsWith(RunDirectory.BUILDS)
          || file.resolveSibling("").endsWith(RunDirectory.BUILDS);
    }

    /**
     * Returns the content type for {@code file}: plain text, except for Faultline's own pages and
     * archives.
     */
    static String contentType(Path file) {
      String name = String.valueOf(file.getFileName());
      if (PAGES.contains(name)) {
        return "text/html; charset=utf-8";
      }
      return name.endsWith(".gz") || name.endsWith(".zip")
          ? "application/octet-stream"
          : "text/plain; charset=utf-8";
    }

    /** Writes {@code directory} as a ZIP archive, omitting symbolic links. */
    void archive(Path directory, OutputStream out) throws IOException {
      Path base = directory.equals(root) ? root : directory.resolveSibling("");
      try (ZipOutputStream zip = new ZipOutputStream(out);
          Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.toList()) {
          if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && !isStoredBuild(file)) {
            ZipEntry entry = new ZipEntry(base.relativize(file).toString().replace('\\', '/'));
            entry.setLastModifiedTime(Files.getLastModifiedTime(file));
            zip.putNextEntry(entry);
            Files.copy(file, zip);
            zip.closeEntry();
          }
        }
      }
    }

    /** Returns the page that lists a directory. */
    static String page(String relativePath, Path directory) throws IOException {
      String trimmedName = relativePath.replaceAll("/+$", "");
      HtmlPage page = new HtmlPage(trimmedName.isEmpty() ? "Files" : trimmedName);
      page.open("p").link("All runs", "/").close();
      page.leaf("h1", trimmedName.isEmpty() ? "Files" : trimmedName);
      page.open("table");
      List<Path> entries;
      try (Stream<Path> listed = Files.list(directory)) {
        entries = listed.filter(entry -> !isStoredBuild(entry)).sorted().toList();
      }
      for (Path entry : entries) {
        String file = String.valueOf(entry.getFileName());
        boolean isDirectory = Files.isDirectory(entry);
        String path = trimmedName.isEmpty() ? file : trimmedName + "/" + file;
        page.open("tr").open("td");
        page.link(isDirectory ? file + "/" : file, "/files/" + MarkupWriter.urlEncode(path))
            .close();
        page.leaf(
            "td", isDirectory || !Files.exists(entry) ? "" : NumberText.bytes(Files.size(entry)));
        page.close();
      }
      return page.close().document();
    }
  }
}
