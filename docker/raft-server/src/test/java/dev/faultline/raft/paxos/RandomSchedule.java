package dev.faultline.raft.paxos;

import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.paxos.Participant.Acceptor;
import dev.faultline.raft.paxos.Participant.Letter;
import dev.faultline.raft.paxos.PaxosRules.Proposal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Participants that all want another value, on a network that loses, repeats and reorders, and on
 * machines that crash before, between and after their writes: everything in an order drawn from a
 * seed. An eye that sees all disks knows what is chosen.
 */
final class RandomSchedule {

  private static final int STEPS = 400;
  private static final int MAX_LETTERS = 60;

  private final SplittableRandom random;
  private final PaxosRules rules;
  private final Configuration all;
  private final List<Machine> machines = new ArrayList<>();
  private final List<Letter<String>> network = new ArrayList<>();

  /** Who has ever accepted a proposal, on its disk. */
  private final Map<Proposal<String>, Collection<NodeId>> acceptances = new HashMap<>();

  private final Collection<String> chosen = new TreeSet<>();

  RandomSchedule(long seed, PaxosRules rules) {
    this.random = new SplittableRandom(seed);
    this.rules = rules;
    var members = new TreeSet<NodeId>();
    int size = 3 + 2 * random.nextInt(2);
    for (int i = 1; i <= size; i++) {
      members.add(new NodeId("n" + i));
    }
    all = new Configuration(members);
    members.forEach(node -> machines.add(new Machine(node)));
  }

  /** Runs into everything that may go wrong, then lets one node finish. Returns what is chosen. */
  String run() {
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    Machine last = any();
    while (last.participant.chosen().isEmpty()) {
      network.clear();
      last.sendOnceDurable(last.participant.propose());
      while (!network.isEmpty()) {
        deliver(network.removeFirst());
      }
    }
    return last.participant.chosen().orElseThrow();
  }

  private void step() {
    int what = random.nextInt(100);
    if (network.isEmpty() || what < 8) {
      Machine proposer = any();
      proposer.sendOnceDurable(proposer.participant.propose());
    } else if (what < 12) {
      any().restart();
    } else {
      Letter<String> letter = network.get(random.nextInt(network.size()));
      if (what > 20) { // Else it arrives now, and again later.
        network.remove(letter);
      }
      if (what > 30) { // Else it is lost.
        deliver(letter);
      }
    }
  }

  private void deliver(Letter<String> letter) {
    int place = all.voters().headSet(letter.to()).size();
    Machine receiver = machines.get(place);
    receiver.sendOnceDurable(receiver.participant.receive(letter.from(), letter.message()));
    receiver.participant.chosen().ifPresent(this::learnt);
  }

  /** A node with its disk. */
  private final class Machine {
    private final NodeId node;
    private Acceptor<String> disk = new Acceptor<>(0, null);
    private Participant<String> participant;

    Machine(NodeId node) {
      this.node = node;
      this.participant = new Participant<>(node, all, disk, "of " + node, rules);
    }

    void restart() {
      participant = new Participant<>(node, all, disk, "of " + node, rules);
    }

    /** Writes what the node must remember, then sends; the machine may crash before either. */
    void sendOnceDurable(List<Letter<String>> letters) {
      int crash = random.nextInt(40);
      if (crash == 0) {
        restart();
        return;
      }
      disk = participant.acceptor();
      if (disk.accepted() != null) {
        accepted(node, disk.accepted());
      }
      if (crash == 1) {
        restart();
      } else if (network.size() < MAX_LETTERS) {
        network.addAll(letters);
      }
    }
  }

  private void accepted(NodeId node, Proposal<String> proposal) {
    Collection<NodeId> by = acceptances.computeIfAbsent(proposal, _ -> new TreeSet<>());
    by.add(node);
    if (by.size() >= all.quorum()) {
      chosen.add(proposal.value());
      if (chosen.size() > 1) {
        throw new AssertionError("two values are chosen: " + chosen);
      }
    }
  }

  private void learnt(String value) {
    if (!chosen.contains(value)) {
      throw new AssertionError("learnt " + value + ", and chosen is " + chosen);
    }
  }

  private Machine any() {
    return machines.get(random.nextInt(machines.size()));
  }
}
