package dev.faultline.nemeses;

import dev.faultline.nemeses.CallFault.Effect;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@linkplain CallFault call faults} to the TCP connections between nodes, without knowing
 * their protocol. A simulated network or a proxy reports the data of each connection before it
 * forwards it, and obeys the result. Thread-safe.
 *
 * <p>The node that opened a connection is the caller. A call begins when the caller sends data
 * after a reply, or after a pause, since some requests get no reply. Calls are counted for each
 * connection from the time when a fault is armed. A new connection continues the count of one that
 * was closed, so that programs that connect for each call are hit too.
 */
public final class CallInjector {

  /** Data that follows earlier data of the caller within this time belongs to the same request. */
  private static final long MAX_GAP_NANOS = Duration.ofMillis(10).toNanos();

  /**
   * The call that a fault has hit.
   *
   * @param link leads from the caller to the node that it called
   * @param request the beginning of the request as text; empty if it is binary or encrypted
   */
  public record Hit(Link link, String request) {}

  /**
   * The treatment of one piece of data.
   *
   * @param delayNanos how long to hold it back before it is forwarded
   */
  public record Action(boolean forwards, long delayNanos) {
    static final Action FORWARD = new Action(true, 0);
    static final Action DROP = new Action(false, 0);
  }

  /** The calls of one connection since a fault was armed. */
  private static final class CallCounter {
    int count;
    boolean awaitsReply;
    long lastSentNanos;
    String requestExcerpt = "";
  }

  private final List<Trap> traps = new CopyOnWriteArrayList<>();
  private final List<Link> suspendedLinks = new ArrayList<>();

  /**
   * Arms {@code fault}. It hits at most once, on the first connection that reaches its call number.
   *
   * @param links the links from the callers to the nodes that they call
   * @param onHit called on the thread that reports the data; must not block or close connections
   */
  public Trap arm(CallFault fault, Set<Link> links, Runnable onHit) {
    Trap trap = new Trap(fault, new TreeSet<>(links), onHit);
    traps.add(trap);
    return trap;
  }

  /**
   * Ignores {@code link} until the result is run, so that a probe of it is not taken for a call.
   */
  public synchronized Runnable suspend(Link link) {
    suspendedLinks.add(link);
    return () -> {
      synchronized (this) {
        suspendedLinks.remove(link);
      }
    };
  }

  /**
   * Registers a connection that {@code link.from()} has opened.
   *
   * @param reset resets both of its ends; may be called on any thread
   */
  public Connection connection(Link link, Runnable reset) {
    return new Connection(link, reset);
  }

  /** An armed fault. */
  public final class Trap {
    private final CallFault fault;
    private final Set<Link> links;
    private final Runnable onHit;
    private final Map<Connection, CallCounter> countersByConnection = new LinkedHashMap<>();

    /** The highest count of a closed connection that no new one has continued yet. */
    private int inheritedCount;

    private @Nullable Connection hitConnection;
    private @Nullable Hit hit;

    private Trap(CallFault fault, Set<Link> links, Runnable onHit) {
      this.fault = fault;
      this.links = links;
      this.onHit = onHit;
    }

    /** Returns the call that this fault has hit, if any. */
    public Optional<Hit> hit() {
      synchronized (CallInjector.this) {
        return Optional.ofNullable(hit);
      }
    }

    /** Ends the fault. A connection whose data it was dropping is reset, since it has a gap. */
    public void disarm() {
      Connection toReset;
      synchronized (CallInjector.this) {
        toReset = traps.remove(this) && fault.effect() == Effect.CRASH ? hitConnection : null;
      }
      if (toReset != null) {
        toReset.reset.run();
      }
    }

    private boolean canStillHit(Connection connection) {
      return hit == null
          && links.contains(connection.link)
          && !suspendedLinks.contains(connection.link);
    }

    /** Counts the call, and returns whether the fault hits its request. */
    private boolean hitsRequest(Connection connection, ByteBuffer data, long nowNanos) {
      CallCounter counter = countersByConnection.get(connection);
      if (counter == null) {
        counter = new CallCounter();
        counter.count = inheritedCount;
        inheritedCount = 0;
        countersByConnection.put(connection, counter);
      }
      if (!counter.awaitsReply || nowNanos - counter.lastSentNanos > MAX_GAP_NANOS) {
        counter.count++;
        counter.requestExcerpt = connection.excerpts.of(data);
      }
      counter.awaitsReply = true;
      counter.lastSentNanos = nowNanos;
      return fault.effect() != Effect.LOSE_REPLY && fireIfDue(connection, counter);
    }

    /**
     * Records that the current call was answered, and returns whether the fault hits that reply.
     */
    private boolean hitsReply(Connection connection) {
      CallCounter counter = countersByConnection.get(connection);
      if (counter == null || !counter.awaitsReply) {
        return false;
      }
      counter.awaitsReply = false;
      return fault.effect() == Effect.LOSE_REPLY && fireIfDue(connection, counter);
    }

    /**
     * If the connection has reached the fault's call, records the hit, runs {@code onHit} and
     * returns true.
     */
    private boolean fireIfDue(Connection connection, CallCounter counter) {
      if (counter.count < fault.callNumber()) {
        return false;
      }
      hitConnection = connection;
      hit = new Hit(connection.link, counter.requestExcerpt);
      onHit.run();
      return true;
    }
  }

  /** One TCP connection. Its methods are cheap while no fault is armed. */
  public final class Connection {
    private final Link link;
    private final Runnable reset;
    private final RequestExcerpts excerpts = new RequestExcerpts();

    /** Whether data was dropped, after which none may follow. */
    private volatile boolean hasDroppedData;

    private Connection(Link link, Runnable reset) {
      this.link = link;
      this.reset = reset;
    }

    /** Reports {@code data} from the caller, without consuming it. */
    public Action request(ByteBuffer data, long nowNanos) {
      excerpts.observe(data);
      return applyFirstTriggeredFault(trap -> trap.hitsRequest(this, data, nowNanos));
    }

    /** Reports data for the caller. */
    public Action reply() {
      return applyFirstTriggeredFault(trap -> trap.hitsReply(this));
    }

    private Action applyFirstTriggeredFault(Predicate<Trap> triggersTrap) {
      if (hasDroppedData || traps.isEmpty()) {
        return hasDroppedData ? Action.DROP : Action.FORWARD;
      }
      CallFault fault;
      synchronized (CallInjector.this) {
        fault =
            traps.stream()
                .filter(trap -> trap.canStillHit(this) && triggersTrap.test(trap))
                .findFirst()
                .map(trap -> trap.fault)
                .orElse(null);
      }
      if (fault == null || fault.effect() == Effect.DELAY) {
        return fault == null ? Action.FORWARD : new Action(true, fault.delay().toNanos());
      }
      hasDroppedData = true;
      if (fault.effect() != Effect.CRASH) { // A caller that is about to crash must not retry.
        reset.run();
      }
      return Action.DROP;
    }

    /** Reports that the connection was closed. Idempotent. */
    public void closed() {
      synchronized (CallInjector.this) {
        for (Trap trap : traps) {
          CallCounter counter = trap.countersByConnection.remove(this);
          trap.inheritedCount = Math.max(trap.inheritedCount, counter == null ? 0 : counter.count);
        }
      }
    }
  }
}
