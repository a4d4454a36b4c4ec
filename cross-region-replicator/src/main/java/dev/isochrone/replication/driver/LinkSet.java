package dev.isochrone.replication.driver;

import dev.isochrone.model.Origin;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The outgoing links of one partition, one per peer region, while this node leads it. Links of an
 * earlier leader that still run do no harm: they send only committed changes, and the peer's cursor
 * filters out duplicates.
 *
 * <p>Thread-safe; only {@link #close} blocks.
 */
public final class LinkSet implements AutoCloseable {
  /** Enough for a link to finish its current action, unless the disk hangs. */
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  private final List<LinkDriver> drivers = new ArrayList<>(); // complete when start() returns

  private LinkSet() {}

  /**
   * Starts one link per peer.
   *
   * @param peers without duplicates
   * @param paused peers to which nothing is sent until {@link #resume}
   * @param sessionsAbove all session numbers are greater than this. It must exceed those of earlier
   *     leaders, for example a packed clock reading
   */
  public static LinkSet start(
      LinkSource source,
      List<Peer> peers,
      Set<Origin> paused,
      LinkDependencies dependencies,
      LinkConfig config,
      long sessionsAbove) {
    LinkSet linkSet = new LinkSet();
    for (Peer peer : peers) {
      boolean startsPaused = paused.contains(peer.origin());
      linkSet.drivers.add(
          new LinkDriver(
              source, peer, config, dependencies, linkSet::settled, startsPaused, sessionsAbove));
    }
    linkSet.drivers.forEach(LinkDriver::wake);
    return linkSet;
  }

  /** Notifies the links that the outbox advanced. Cheap enough for the apply thread. */
  public void onOutboxAdvanced() {
    drivers.forEach(LinkDriver::onOutboxAdvanced);
  }

  /**
   * Closes the stream to this peer until {@link #resume}. Does nothing if the peer is unknown or
   * already paused.
   */
  public void pause(Origin peer) {
    driversTo(peer).forEach(driver -> driver.setPaused(true));
  }

  /** Resumes sending to this peer. */
  public void resume(Origin peer) {
    driversTo(peer).forEach(driver -> driver.setPaused(false));
  }

  /** The status of each link, in the order of the peers given to {@link #start}. */
  public List<LinkStatus> statuses() {
    return drivers.stream().map(LinkDriver::status).toList();
  }

  /** Asks all links to stop, without waiting for them. Idempotent. */
  public void stop() {
    drivers.forEach(LinkDriver::stop);
  }

  /** Stops all links, and waits up to 5 seconds for each until it no longer reads its outbox. */
  @Override
  public void close() {
    stop();
    try {
      for (LinkDriver driver : drivers) {
        driver.awaitStop(CLOSE_MAX);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** All peers have applied everything up to this sequence. */
  private long settled() {
    return drivers.stream().mapToLong(LinkDriver::settled).min().orElse(0);
  }

  private List<LinkDriver> driversTo(Origin peer) {
    return drivers.stream().filter(driver -> driver.peer().origin().equals(peer)).toList();
  }
}
