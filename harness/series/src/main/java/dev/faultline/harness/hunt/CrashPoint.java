package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.CrashCheck.Kind.CHECK;
import static dev.faultline.nemeses.CrashCheck.Kind.LATE_POWER_LOSS;

import dev.faultline.harness.simulation.sites.SiteReach;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FailpointText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** A call site, what goes wrong there, and the state in which that leaves the disk. */
record CrashPoint(
    SitePattern site,
    Action action,
    Timing timing,
    Optional<CrashState> state,
    CrashCheck.Kind then) {

  private static final Duration DOWNTIME = Duration.ofMillis(10);

  /** After an error, the node must get the time to acknowledge the write. */
  private static final Duration ERROR_DURATION = Duration.ofMillis(100);

  /** Returns the crash points that a situation at a site offers. */
  static List<CrashPoint> at(SitePattern site, SiteReach reach) {
    SiteCall call = site.call();
    CrashState state = reach.state();
    if (state == null) {
      return List.of(
          new CrashPoint(site, Action.CRASH, Timing.AFTER, Optional.empty(), CHECK),
          new CrashPoint(site, Action.ERROR, Timing.BEFORE, Optional.empty(), CHECK));
    }
    if (reach.timing() == Timing.DURING) {
      // After a failed sync the data stays readable, but no later sync writes it.
      return List.of(
          new CrashPoint(site, Action.POWER_LOSS, Timing.DURING, Optional.of(state), CHECK),
          new CrashPoint(
              site, Action.ERROR, Timing.DURING, Optional.empty(), CrashCheck.Kind.POWER_LOSS));
    }
    boolean isWrite = call == SiteCall.WRITE;
    // These states are about the latest write, so other calls would only repeat them.
    boolean damagesTail = state == CrashState.ZEROS || state == CrashState.TORN_WRITE;
    if ((damagesTail || state == CrashState.LAST_WRITE)
        && !isWrite
        && !(state == CrashState.ZEROS && call == SiteCall.RENAME)) {
      return List.of();
    }
    Optional<CrashState> left = Optional.of(state);
    List<CrashPoint> points = new ArrayList<>();
    // A faulty repair of a damaged tail does its harm only at the next restart.
    points.add(
        new CrashPoint(
            site,
            Action.POWER_LOSS,
            Timing.AFTER,
            left,
            damagesTail && isWrite ? LATE_POWER_LOSS : CHECK));
    // A restarted program may rely on a change that it has found, but has not synced.
    if (isWrite ? state == CrashState.OLD_DATA : isOwnName(call, state)) {
      points.add(new CrashPoint(site, Action.CRASH, Timing.AFTER, left, LATE_POWER_LOSS));
      points.add(
          new CrashPoint(site, Action.CRASH, Timing.AFTER, left, CrashCheck.Kind.POWER_LOSS));
    }
    // The recovery may sync something else, which commits the rename only on ext4 and XFS.
    if (isOwnName(call, state)) {
      points.add(
          new CrashPoint(
              site,
              Action.CRASH,
              Timing.AFTER,
              Optional.of(CrashState.BTRFS_NAMES),
              LATE_POWER_LOSS));
    }
    return Collections.unmodifiableList(points);
  }

  private static boolean isOwnName(SiteCall call, CrashState state) {
    return call == SiteCall.RENAME && state == CrashState.OLD_NAMES;
  }

  /** Returns the point that {@code failpoint} tries if it acts at {@code site}. */
  static CrashPoint of(Failpoint failpoint, SitePattern site) {
    return new CrashPoint(
        site,
        failpoint.action(),
        failpoint.timing(),
        failpoint.state(),
        failpoint.check().map(CrashCheck::kind).orElse(CHECK));
  }

  /** Parses the result of {@link #toString}. */
  static CrashPoint parse(String text) {
    Failpoint failpoint = FailpointText.parse(text).failpoint();
    return of(failpoint, failpoint.site());
  }

  /** Returns the name of the site in the result of {@link #toString}, without parsing it. */
  static String siteIn(String text) {
    return text.split(" ", 4)[2];
  }

  boolean leaves(CrashState other) {
    return state.equals(Optional.of(other));
  }

  /** Returns whether it is a kill or a real power loss at a call on a file, and nothing more. */
  boolean isBasic() {
    return site.call() != SiteCall.SEND
        && (action == Action.CRASH ? then == CHECK : action == Action.POWER_LOSS)
        && !leaves(CrashState.POSIX_NAMES);
  }

  /** Returns whether it can leave a file damaged, so that the recovery must repair it. */
  boolean damagesFile() {
    return leaves(CrashState.TORN_WRITE)
        || leaves(CrashState.ZEROS)
        || leaves(CrashState.LAST_WRITE);
  }

  /** Returns whether it undoes changes to names, which can stay unsynced over many sites. */
  boolean losesNames() {
    return state.filter(CrashState::losesNames).isPresent();
  }

  /** Returns whether it can undo a part of a repair. */
  boolean losesData() {
    return action == Action.POWER_LOSS
        && (leaves(CrashState.OLD_DATA) || leaves(CrashState.LAST_WRITE));
  }

  boolean isKillThenPowerLoss() {
    return action == Action.CRASH && then == CrashCheck.Kind.POWER_LOSS;
  }

  CrashPoint withoutPowerLossAfterwards() {
    return new CrashPoint(
        site, action, timing, action == Action.POWER_LOSS ? state : Optional.empty(), CHECK);
  }

  String actionAtSite() {
    return action + " " + site;
  }

  /** Returns whether it needs a power loss. */
  boolean cutsPower() {
    return action == Action.POWER_LOSS || then != CHECK;
  }

  /**
   * Returns how soon it is to be tried, from 0. Most likely to harm is data that is not synced when
   * a file is renamed, truncated or deleted, or when a request is acknowledged.
   *
   * @param lasts whether the change that it loses stays unsynced over several calls
   */
  int rank(boolean lasts) {
    SiteCall call = site.call();
    boolean changesName =
        call == SiteCall.RENAME || call == SiteCall.UNLINK || call == SiteCall.RESIZE;
    boolean isAcknowledged = call == SiteCall.SEND && lasts;
    if (action == Action.ERROR) {
      return call == SiteCall.WRITE || call == SiteCall.FSYNC ? 3 : 4;
    }
    if (action == Action.CRASH) {
      return then == LATE_POWER_LOSS || call == SiteCall.SEND ? 3 : changesName ? 1 : 2;
    }
    return switch (state.orElse(CrashState.OLD_DATA)) {
      case OLD_DATA -> changesName || isAcknowledged ? 0 : lasts || call == SiteCall.SEND ? 1 : 2;
      case OLD_NAMES, BTRFS_NAMES -> lasts || call == SiteCall.FSYNC ? 1 : 2;
      case ZEROS, LAST_WRITE, TORN_WRITE -> 2;
      case POSIX_NAMES -> 4;
    };
  }

  /**
   * Returns whether a run with both points is possible on the same file systems as one with either.
   */
  boolean canShareRunWith(CrashPoint other) {
    return state.isEmpty() || other.state.isEmpty() || group() == other.group();
  }

  /** Returns one of the states that about the same file systems can leave as this point's. */
  private CrashState group() {
    return switch (state.orElseThrow()) {
      case OLD_NAMES, ZEROS, TORN_WRITE -> CrashState.OLD_NAMES;
      case OLD_DATA, LAST_WRITE -> CrashState.OLD_DATA;
      case BTRFS_NAMES, POSIX_NAMES -> state.orElseThrow();
    };
  }

  /** Returns the failpoint that tries this point at the given one of the suitable calls. */
  FailpointText failpoint(int call, boolean inRecovery, boolean withBareMajority) {
    return new FailpointText(
        new Failpoint(
            action,
            timing,
            site,
            call,
            /* isOptional= */ true,
            state,
            Optional.of(new CrashCheck(then, inRecovery, withBareMajority))),
        "",
        Duration.ZERO,
        action == Action.ERROR ? ERROR_DURATION : DOWNTIME);
  }

  /** Returns it in the syntax of {@code --failpoint}. */
  @Override
  public String toString() {
    return String.join(" ", action.label(), timing.label(), site.toString())
        + state.map(each -> " leaving " + each.label()).orElse("")
        + " then "
        + then.label();
  }
}
