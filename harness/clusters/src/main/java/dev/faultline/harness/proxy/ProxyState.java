package dev.faultline.harness.proxy;

/**
 * A snapshot of the toxics of one proxy. Toxics change on another thread than the event loop, so
 * each decision about a connection must be based on a single snapshot.
 *
 * @param endedCuts how many cuts have ended so far, in either direction. A connection is reset once
 *     this differs from the count at which it was accepted. Comparing effects is not enough,
 *     because the event loop may never have looked at the connection during the cut
 */
record ProxyState(Toxic.Effect upstream, Toxic.Effect downstream, long endedCuts) {

  static final ProxyState NO_TOXICS = new ProxyState(Toxic.Effect.NONE, Toxic.Effect.NONE, 0);

  /** Returns the state that follows this one when the effects change. */
  ProxyState next(Toxic.Effect newUp, Toxic.Effect newDown) {
    boolean cutEnded = (upstream.cut() && !newUp.cut()) || (downstream.cut() && !newDown.cut());
    return new ProxyState(newUp, newDown, cutEnded ? endedCuts + 1 : endedCuts);
  }

  /**
   * Returns whether either direction is cut. Neither peer then learns that the connection has
   * ended: if messages travel one way only, nothing shows whether the other way is cut too.
   */
  boolean isCut() {
    return upstream.cut() || downstream.cut();
  }

  boolean cutEndedSince(ProxyState earlier) {
    return endedCuts != earlier.endedCuts;
  }
}
