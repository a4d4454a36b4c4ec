package dev.isochrone.replication.driver;

import dev.isochrone.model.Origin;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing links of one partition, one per peer region, while this node leads it. Links of an
 * earlier leader that still run do no harm: they send only committed changes, and the peer's cursor
 * filters out duplicates.
 *
 * <p>Thread-safe; only {@link #close} blocks.
 */
public final class LinkSet implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LinkSet.class);

  /** Enough for a thread to finish its current action, unless the disk hangs. */
  private static final long CLOSE_MILLIS_MAX = 5_000;

  private final List<LinkDriver> drivers = new ArrayList<>(); // complete when start() returns
  private final List<Thread> threads = new ArrayList<>();

  /** Starts links: {@link #start}, or {@link #withoutThreads} in a simulation. */
  @FunctionalInterface
  public interface Starter {
    LinkSet start(
        LinkSource source,
        List<Peer> peers,
        Set<Origin> paused,
        LinkDependencies dependencies,
        LinkConfig config,
        long sessionsAbove);
  }

  private LinkSet() {}

  /**
   * Starts one thread per peer.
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
    LinkSet linkSet = withoutThreads(source, peers, paused, dependencies, config, sessionsAbove);

    for (LinkDriver driver : linkSet.drivers) {
      Thread thread = new Thread(driver, driver.threadName());
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler(
          (ended, cause) -> {
            LOG.error("{} stopped after an unexpected error", ended.getName(), cause);
            dependencies.listener().onFailed(driver.peer(), cause);
          });
      linkSet.threads.add(thread);
    }
    linkSet.threads.forEach(Thread::start);
    return linkSet;
  }

  /** The same links without threads. They work only in {@link #poll}. */
  public static LinkSet withoutThreads(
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
    return linkSet;
  }

  /** Does what is due now, for links without threads. */
  public void poll() {
    drivers.forEach(LinkDriver::poll);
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

  /** Stops all links and waits up to 5 seconds for each thread to end. */
  @Override
  public void close() {
    stop();
    try {
      for (Thread thread : threads) {
        TimeUnit.MILLISECONDS.timedJoin(thread, CLOSE_MILLIS_MAX);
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
