package dev.isochrone.local.proxy;

import eu.rekawek.toxiproxy.Proxy;
import eu.rekawek.toxiproxy.ToxiproxyClient;
import eu.rekawek.toxiproxy.model.ToxicDirection;
import eu.rekawek.toxiproxy.model.ToxicList;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Client of a Toxiproxy server. The official client library has no timeouts, and the server is
 * known to hang when a toxic is removed (its issues 254 and 412). Therefore a call that takes
 * longer than {@link #CALL_MAX} fails with an {@link IOException}. Thread-safe; the server orders
 * concurrent changes of a proxy.
 */
public final class Toxiproxy {
  /** Timeout of a call; the server runs on the same machine. */
  public static final Duration CALL_MAX = Duration.ofSeconds(10);

  private final ToxiproxyClient client;
  private final Duration callMax;

  private Toxiproxy(ToxiproxyClient client, Duration callMax) {
    this.client = client;
    this.callMax = callMax;
  }

  /** Creates a client for the server's HTTP interface, without calling it. */
  public static Toxiproxy at(String host, int port) {
    return at(host, port, CALL_MAX);
  }

  static Toxiproxy at(String host, int port, Duration callMax) {
    return new Toxiproxy(new ToxiproxyClient(host, port), callMax);
  }

  /** Returns the names of all proxies. */
  public Set<String> proxies() throws IOException {
    return call(
        "list proxies",
        () ->
            client.getProxies().stream()
                .map(Proxy::getName)
                .collect(Collectors.toCollection(TreeSet::new)));
  }

  /**
   * Creates a proxy that forwards all data unchanged.
   *
   * @param listen {@code host:port}
   * @param upstream {@code host:port}; it may start later
   * @throws IOException the name or the address is already used
   */
  public void create(String name, String listen, String upstream) throws IOException {
    run("create " + name, () -> client.createProxy(name, listen, upstream));
  }

  /** Closes all connections and rejects new ones, like a machine that crashed. */
  public void disable(String name) throws IOException {
    run("disable " + name, () -> onProxy(name, Proxy::disable));
  }

  /** Accepts connections again. */
  public void enable(String name) throws IOException {
    run("enable " + name, () -> onProxy(name, Proxy::enable));
  }

  /**
   * Adds a fault to existing and new connections.
   *
   * @param toxicName a name that is unique within the proxy
   */
  public void add(String name, String toxicName, Direction direction, Toxic toxic)
      throws IOException {
    run(
        "add " + toxicName + " to " + name,
        () -> onProxy(name, proxy -> add(proxy.toxics(), toxicName, stream(direction), toxic)));
  }

  /** Removes a fault; removing a {@link Toxic.BlackHole} closes its connections. */
  public void remove(String name, String toxicName) throws IOException {
    run(
        "remove " + toxicName + " from " + name,
        () -> onProxy(name, proxy -> proxy.toxics().get(toxicName).remove()));
  }

  /**
   * Enables all proxies and removes all faults. Version 2.12.0 of the server may crash if a
   * connection has several faults.
   */
  public void reset() throws IOException {
    run(
        "reset",
        () -> {
          client.reset();
          return null;
        });
  }

  private static void add(ToxicList list, String name, ToxicDirection stream, Toxic toxic)
      throws IOException {
    switch (toxic) {
      case Toxic.Latency latency ->
          list.latency(name, stream, latency.millis()).setJitter(latency.jitter());
      case Toxic.Bandwidth bandwidth ->
          list.bandwidth(name, stream, bandwidth.kilobytesPerSecond());
      case Toxic.Slicer slicer ->
          list.slicer(name, stream, slicer.bytes(), slicer.delayMicros())
              .setSizeVariation(slicer.variation());
      case Toxic.Reset reset -> list.resetPeer(name, stream, reset.millis());
      case Toxic.BlackHole _ -> list.timeout(name, stream, 0);
      default -> throw new AssertionError(toxic);
    }
  }

  private static ToxicDirection stream(Direction direction) {
    return direction == Direction.REQUESTS ? ToxicDirection.UPSTREAM : ToxicDirection.DOWNSTREAM;
  }

  private interface Change {
    void on(Proxy proxy) throws IOException;
  }

  private Object onProxy(String name, Change change) throws IOException {
    Proxy proxy = client.getProxy(name);
    change.on(proxy);
    return proxy;
  }

  private void run(String operation, Callable<?> action) throws IOException {
    var _ = call(operation, action);
  }

  private <T> T call(String operation, Callable<T> action) throws IOException {
    FutureTask<T> task = new FutureTask<>(action);
    Thread caller = new Thread(task, "toxiproxy-call");
    caller.setDaemon(true); // A call that hangs does not keep the JVM alive.
    caller.start();
    try {
      return task.get(callMax.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException("Toxiproxy, " + operation + ": " + e.getCause(), e.getCause());
    } catch (TimeoutException exception) {
      task.cancel(/* mayInterruptIfRunning= */ true);
      throw new IOException("Toxiproxy, " + operation + ": no answer within " + callMax, exception);
    } catch (InterruptedException interrupted) {
      task.cancel(/* mayInterruptIfRunning= */ true);
      Thread.currentThread().interrupt();
      throw new IOException("Toxiproxy, " + operation + ": interrupted", interrupted);
    }
  }
}
