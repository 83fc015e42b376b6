package com.example.store;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * One node of a key-value store, the system under test. The first node writes each value to disk
 * before acknowledging it; the others forward requests to that node.
 */
public final class StoreServer {

  private final Map<String, String> values = new HashMap<>();
  private final FileOutputStream log;

  private StoreServer(Path directory) throws IOException {
    Path file = Files.createDirectories(directory).resolve("log");
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        values.put(line.split(" ")[0], line.split(" ")[1]);
      }
    }
    log = new FileOutputStream(file.toFile(), true);
  }

  /** Takes the port to listen at, the first node's port, and a directory for data. */
  public static void main(String[] args) throws IOException {
    int port = Integer.parseInt(args[0]);
    int first = Integer.parseInt(args[1]);
    StoreServer store = port == first ? new StoreServer(Path.of(args[2])) : null;
    try (var listener = new ServerSocket(port, 100, InetAddress.getLoopbackAddress())) {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> serve(client, store, first));
      }
    }
  }

  private static void serve(Socket client, StoreServer store, int first) {
    try (client) {
      var in = new BufferedReader(new InputStreamReader(client.getInputStream()));
      String request = in.readLine();
      String answer = store == null ? StoreClient.ask(first, request) : store.answer(request);
      client.getOutputStream().write((answer + "\n").getBytes());
    } catch (IOException e) {
      // The client finds its connection closed.
    }
  }

  private synchronized String answer(String request) throws IOException {
    String[] words = request.split(" ");
    if (words[0].equals("put")) {
      log.write((words[1] + " " + words[2] + "\n").getBytes());
      log.getFD().sync();
      values.put(words[1], words[2]);
    }
    return values.getOrDefault(words[1], "none");
  }
}
