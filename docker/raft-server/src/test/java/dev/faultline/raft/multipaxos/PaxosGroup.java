package dev.faultline.raft.multipaxos;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.Protocol.Message;
import dev.faultline.raft.requests.ProtocolConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Paxos nodes that a test leads by the hand: nothing moves unless it says so, and messages arrive
 * in order unless it takes some away. Writes are on the disk at once. Fails when two nodes apply
 * different things in one slot.
 */
public final class PaxosGroup {

  /** A message that has not arrived yet. */
  public record Letter(NodeId from, NodeId to, MultiPaxosMessage message) {}

  private final Configuration members;
  private final PaxosPolicy policy;
  private final List<Server> servers = new ArrayList<>();
  private final Deque<Letter> network = new ArrayDeque<>();
  private final List<String> applied = new ArrayList<>();
  private final List<Letter> lostLetters = new ArrayList<>();
  private Predicate<Letter> lost = _ -> false;
  private long nowNanos;

  /** Makes {@code size} nodes that go by {@code policy}, none of which leads yet. */
  public PaxosGroup(int size, PaxosPolicy policy) {
    this.policy = policy;
    var names = new TreeSet<NodeId>();
    for (int i = 1; i <= size; i++) {
      names.add(new NodeId("n" + i));
    }
    members = new Configuration(names);
    names.forEach(name -> servers.add(new Server(name)));
  }

  /** Returns the node called {@code n1} and so on. */
  public Server node(int number) {
    return servers.get(number - 1);
  }

  /** Loses from now on the messages that {@code which} holds for. */
  public void lose(Predicate<Letter> which) {
    lost = which;
  }

  /** Cuts {@code node} off from all others; nothing else is lost from now on. */
  public void isolate(Server node) {
    lose(letter -> letter.from().equals(node.name) || letter.to().equals(node.name));
  }

  /** Loses nothing from now on. */
  public void heal() {
    lose(_ -> false);
  }

  /** Lets the lost messages that {@code which} holds for arrive after all. */
  public void arriveLate(Predicate<Letter> which) {
    List<Letter> late = lostLetters.stream().filter(which).toList();
    lostLetters.removeAll(late);
    late.forEach(this::arrive);
    deliver();
  }

  /** Returns the node that leads under the highest number. */
  public Server leader() {
    return servers.stream()
        .filter(Server::leads)
        .max(Comparator.comparingLong(server -> server.consensus.status().term()))
        .orElseThrow();
  }

  /** Lets all messages arrive, and what they lead to. */
  public void deliver() {
    while (!network.isEmpty()) {
      Letter letter = network.removeFirst();
      if (lost.test(letter)) {
        lostLetters.add(letter);
      } else {
        arrive(letter);
      }
    }
  }

  private void arrive(Letter letter) {
    int place = members.voters().headSet(letter.to()).size();
    servers.get(place).step(new Input.Receive(letter.from(), letter.message()));
  }

  /** Lets time pass, and messages arrive all the while. */
  public void pass(long millis) {
    long endNanos = nowNanos + millis * 1_000_000;
    while (nowNanos < endNanos) {
      nowNanos += 10_000_000;
      for (Server server : servers) {
        if (!server.paused && server.consensus.nextDeadlineNanos() <= nowNanos) {
          server.step(new Input.Tick());
        }
      }
      deliver();
    }
  }

  /** Returns what was applied first in each slot, by whichever node. */
  public List<String> applied() {
    return applied;
  }

  /** A node with its disk. */
  public final class Server {
    private final NodeId name;
    private final List<Entry> log = new ArrayList<>();
    private PaxosState state = PaxosState.INITIAL;
    private Consensus consensus;
    private long incarnation;
    private long proposals;
    private long appliedSlot;
    private boolean paused;
    private final List<Long> readsReady = new ArrayList<>();

    Server(NodeId name) {
      this.name = name;
      this.consensus = begin();
    }

    public NodeId name() {
      return name;
    }

    private Consensus begin() {
      incarnation++;
      proposals = 0;
      appliedSlot = 0;
      // A higher number has less patience: the first node asks for promises first.
      long patience = members.voters().headSet(name).size() * 100_000_000L;
      return new PaxosProtocol(ProtocolConfig.defaults(), policy)
          .begin(name, members, new BootState(state, null, log, incarnation), nowNanos, patience);
    }

    /** Crashes and comes back with what is on its disk. */
    public void restart() {
      network.removeIf(letter -> letter.from().equals(name) || letter.to().equals(name));
      consensus = begin();
    }

    /** Does not notice that time passes, until it is stepped by a message. */
    public void pause() {
      paused = true;
    }

    /** Loses its patience with whoever leads. */
    public void campaign() {
      nowNanos = Math.max(nowNanos, consensus.nextDeadlineNanos());
      step(new Input.Tick());
    }

    /** Takes a command of a client. */
    public void propose(String command) {
      step(new Input.Propose(++proposals, command.getBytes(StandardCharsets.UTF_8)));
    }

    /** Takes a read of a client. */
    public void read(long token) {
      step(new Input.Read(token));
    }

    /** Returns how many slots were applied when read {@code token} was answered. */
    public Optional<Long> answered(long token) {
      return readsReady.size() < token
          ? Optional.empty()
          : Optional.of(readsReady.get((int) token - 1));
    }

    public boolean leads() {
      return consensus.status().role() == Role.LEADER;
    }

    /** Returns how many slots this life has applied. */
    public long appliedSlots() {
      return appliedSlot;
    }

    private void step(Input input) {
      for (Effect effect : consensus.step(List.of(input), nowNanos, 0)) {
        run(effect);
      }
    }

    private void run(Effect effect) {
      switch (effect) {
        case Effect.Send(NodeId to, Message message) ->
            network.addLast(new Letter(name, to, (MultiPaxosMessage) message));
        case Effect.Persist persist -> {
          state = persist.state() == null ? state : (PaxosState) persist.state();
          log.addAll(persist.entries());
          step(new Input.Persisted(persist.sequence()));
        }
        case Effect.Apply(Entry entry, boolean duplicate) -> apply(entry, duplicate);
        case Effect.ReadReady(var _, long slot) -> readsReady.add(slot);
        case Effect.SendSnapshot _ -> {}
        case Effect.Appended _ -> {}
        case Effect.ProposalDropped _ -> {}
        case Effect.ReadDropped _ -> {}
        case Effect.RoleChanged _ -> {}
      }
    }

    private void apply(Entry entry, boolean duplicate) {
      appliedSlot = entry.index();
      String command =
          entry.payload() instanceof Payload.Command(var _, byte[] bytes)
              ? new String(bytes, StandardCharsets.UTF_8) + (duplicate ? " again" : "")
              : "-";
      if (appliedSlot > applied.size()) {
        applied.add(command);
      }
      String first = applied.get((int) appliedSlot - 1);
      if (!first.equals(command)) {
        throw new AssertionError(
            "two values in slot %d: %s at %s, and %s before"
                .formatted(appliedSlot, command, name, first));
      }
    }
  }
}
