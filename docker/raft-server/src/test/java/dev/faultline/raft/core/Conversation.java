package dev.faultline.raft.core;

import dev.faultline.raft.consensus.BootState;
import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Consensus.ConsensusStatus;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.core.RaftProtocol.HardState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of a group say to each other after each command. Every message arrives before the
 * next command, unless it is lost, and every write is done at once.
 */
final class Conversation {

  private static final int MAX_HEARTBEATS = 100;

  private record Said(Speaker from, NodeId to, RaftMessage message) {}

  private final Map<NodeId, Speaker> speakers = new TreeMap<>();
  private final Deque<Said> underWay = new ArrayDeque<>();
  private final List<String> lines = new ArrayList<>();
  private Configuration members = Configuration.UNKNOWN;
  private long nowNanos;

  /** Whether messages are left out: those of heartbeats while a command waits. */
  private boolean quiet;

  /** Does what {@code command} says, and returns what came of it, a line each. */
  List<String> after(String command) {
    lines.clear();
    String[] words = command.split(" ", 3);
    String node = words.length > 1 ? words[1] : "";
    String rest = words.length > 2 ? words[2] : "";
    switch (words[0]) {
      case "group" -> begin(Integer.parseInt(node), rest);
      case "timeout" -> awaitTimeout(speaker(node));
      case "heartbeat" -> {
        nowNanos += LocalGroup.CONFIG.heartbeat().toNanos();
        speaker(node).step(new Input.Tick());
      }
      case "propose" -> speaker(node).propose(rest.getBytes(StandardCharsets.UTF_8));
      case "change" -> speaker(node).propose(change(rest).toBytes());
      case "cut" -> speaker(node).cutOff = true;
      case "mend" -> speaker(node).cutOff = false;
      case "crash" -> speaker(node).core = null;
      case "start" -> speaker(node).start();
      case "compact" -> speaker(node).compact();
      case "status" -> tellStatus();
      default -> throw new IllegalArgumentException("no such command: " + command);
    }
    deliver();
    return List.copyOf(lines);
  }

  /** Begins anew with so many nodes; {@code leader} leads them, if there is one. */
  private void begin(int count, String leader) {
    speakers.clear();
    members =
        new Configuration(
            IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId("n" + i)).toList());
    members.voters().forEach(node -> speaker(node.name()).start());
    if (!leader.isEmpty()) {
      after("timeout " + leader);
      after("heartbeat " + leader);
      lines.clear();
    }
    tellStatus();
  }

  private void tellStatus() {
    speakers.values().forEach(speaker -> lines.add(speaker.status()));
  }

  /** Returns a node, which may be one that does not belong to the group yet. */
  private Speaker speaker(String name) {
    return speakers.computeIfAbsent(new NodeId(name), Speaker::new);
  }

  /** Reads a wish such as {@code add n4}. */
  private MemberChange change(String wish) {
    String[] words = wish.split(" ", 2);
    var node = new NodeId(words[1]);
    long since =
        speakers.values().stream()
            .filter(Speaker::leads)
            .flatMap(leader -> Optional.ofNullable(leader.status(node)).stream())
            .mapToLong(Member::since)
            .findFirst()
            .orElse(0);
    return switch (words[0]) {
      case "add" ->
          new MemberChange(Action.ADD, new Member(node, 0, MemberType.JOINING, List.of()));
      case "learner" ->
          new MemberChange(Action.ADD, new Member(node, 0, MemberType.LEARNER, List.of()));
      case "promote" -> new MemberChange(Action.PROMOTE, node, since);
      case "remove" -> new MemberChange(Action.REMOVE, node, since);
      case "lead" -> new MemberChange(Action.LEAD, node, since);
      default -> throw new IllegalArgumentException("no such change: " + wish);
    };
  }

  /** Lets leaders send heartbeats until {@code waiting} has not heard one for too long. */
  private void awaitTimeout(Speaker waiting) {
    Role before = waiting.running().status().role();
    for (int i = 0; waiting.role() == before && !waiting.isDue(); i++) {
      if (i == MAX_HEARTBEATS) {
        throw new IllegalArgumentException(waiting.id + " hears a leader");
      }
      quiet = true;
      nowNanos += LocalGroup.CONFIG.heartbeat().toNanos();
      speakers.values().stream().filter(Speaker::leads).forEach(l -> l.step(new Input.Tick()));
      deliver();
      quiet = false;
    }
    waiting.step(new Input.Tick());
  }

  private void deliver() {
    while (!underWay.isEmpty()) {
      Said said = underWay.removeFirst();
      Speaker to = speaker(said.to().name());
      if (to.hears(said.from())) {
        to.step(new Input.Receive(said.from().id, said.message()));
      }
    }
  }

  /** A node with its disk, which outlives it. */
  private final class Speaker {

    private final NodeId id;
    private HardState hardState = HardState.INITIAL;
    private @Nullable Snapshot snapshot;
    private final List<Entry> log = new ArrayList<>();
    private final List<byte[]> state = new ArrayList<>();
    private long lives;
    private long proposals;
    private boolean cutOff;
    private @Nullable RaftCore core;

    Speaker(NodeId id) {
      this.id = id;
      if (!members.voters().contains(id)) {
        lives = BootState.joinerIncarnation(0);
      }
    }

    void start() {
      lives++;
      proposals = 0;
      state.clear();
      if (snapshot != null) {
        snapshot.contents().forEach(state::add);
      }
      var boot = new BootState(hardState, snapshot, log, lives);
      core = new RaftCore(id, members, LocalGroup.CONFIG, NodePolicy.SOUND, boot, nowNanos, 0);
    }

    RaftCore running() {
      return Objects.requireNonNull(core, () -> id + " is down");
    }

    boolean hears(Speaker other) {
      return core != null && !cutOff && !other.cutOff;
    }

    @Nullable Role role() {
      return core == null ? null : core.status().role();
    }

    boolean leads() {
      return role() == Role.LEADER;
    }

    boolean isDue() {
      return running().nextDeadlineNanos() <= nowNanos;
    }

    void propose(byte[] command) {
      step(new Input.Propose(++proposals, command));
    }

    void step(Input input) {
      List<Effect> effects = running().step(List.of(input), nowNanos, 0);
      for (Effect effect : effects) { // The reason stands above what is said.
        if (effect instanceof Effect.RoleChanged(Role role, long term, @Nullable NodeId leader)) {
          lines.add(id + " " + describe(role, leader) + " in term " + term);
        }
      }
      effects.forEach(this::take);
    }

    private void take(Effect effect) {
      switch (effect) {
        case Effect.Send(NodeId to, var message) -> say(to, (RaftMessage) message);
        case Effect.Persist write -> {
          write(write);
          step(new Input.Persisted(write.sequence()));
        }
        case Effect.SendSnapshot(NodeId to) -> sendSnapshot(speaker(to.name()));
        case Effect.Apply(Entry entry, boolean duplicate) -> {
          if (!duplicate && entry.payload() instanceof Entry.Payload.Command command) {
            state.add(command.command());
          }
          tellApplied(entry);
        }
        case Effect.ProposalDropped(var _, boolean definite) ->
            lines.add(id + " gives a proposal up" + (definite ? "" : "; it may take effect yet"));
        case Effect.RoleChanged _ -> {}
        case Effect.Appended _ -> {}
        case Effect.ReadReady _ -> {}
        case Effect.ReadDropped _ -> {}
      }
    }

    /** Entries that are applied one after the other stand in one line. */
    private void tellApplied(Entry entry) {
      String begin = id + " applies ";
      String before =
          !lines.isEmpty() && lines.getLast().startsWith(begin) ? lines.removeLast() : "";
      lines.add((before.isEmpty() ? begin : before + ", ") + Trace.describe(entry));
    }

    private void say(NodeId to, RaftMessage message) {
      underWay.addLast(new Said(this, to, message));
      if (!quiet) {
        boolean arrives = speaker(to.name()).hears(this);
        lines.add(id + (arrives ? " -> " : " -x ") + to + "  " + Trace.describe(message));
      }
    }

    private void write(Effect.Persist write) {
      if (write.state() != null) {
        hardState = (HardState) write.state();
      }
      if (write.snapshot() != null) {
        snapshot = write.snapshot();
        log.clear();
        state.clear();
        snapshot.contents().forEach(state::add);
        lines.add(id + " goes on from a " + snapshot);
      }
      for (Entry entry : write.entries()) {
        log.removeIf(old -> old.index() >= entry.index());
        log.add(entry);
      }
    }

    /** Keeps what the log has led to in place of the log. */
    void compact() {
      Snapshot taken = Objects.requireNonNull(running().snapshot(List.copyOf(state)));
      snapshot = taken;
      log.removeIf(entry -> entry.index() <= taken.index());
      lines.add(id + " keeps a " + taken);
      step(new Input.Compact(taken.index(), taken.index()));
    }

    /** Does so once, as a server does that is asked again while it sends. */
    private void sendSnapshot(Speaker to) {
      if (to.core != null && to.core.status().commitIndex() >= running().status().appliedIndex()) {
        return;
      }
      Snapshot sent = Objects.requireNonNull(running().snapshot(List.copyOf(state)));
      lines.add(id + (to.hears(this) ? " => " : " =x ") + to.id + "  " + sent);
      if (to.hears(this)) {
        to.step(new Input.SnapshotReceived(sent));
      }
    }

    @Nullable Member status(NodeId member) {
      return running().status().members().member(member);
    }

    String status() {
      if (core == null) {
        return id + " is down";
      }
      ConsensusStatus now = core.status();
      String entries = log.stream().map(Trace::describe).collect(Collectors.joining(", "));
      return "%s %s in term %d; %s[%s], %d committed"
          .formatted(
              id,
              describe(now.role(), now.leader()),
              now.term(),
              snapshot == null ? "" : snapshot + ", then ",
              entries,
              now.commitIndex());
    }

    private static String describe(Role role, @Nullable NodeId leader) {
      return switch (role) {
        case FOLLOWER -> leader == null ? "follows nobody" : "follows " + leader;
        case PRE_CANDIDATE -> "asks whether it could win";
        case CANDIDATE -> "stands";
        case LEADER -> "leads";
      };
    }
  }
}
