package dev.isochrone.chaos.world.machine;

import static java.util.Objects.requireNonNull;

import dev.isochrone.chaos.world.kernel.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One end of a TCP connection. Packets arrive in order, and wait while their route is cut. An end
 * breaks when the other one closes, or has been silent for too long.
 *
 * <p>Packets and listeners run as timers of the scheduler, so they must not wait.
 */
final class Connection {
  private static final long RETRANSMISSION_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Netty's default. */
  private static final long CONNECT_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /** A port. */
  interface Acceptor {
    Program program();

    /** Takes the server's end of a new connection. */
    void accept(Connection end);
  }

  private record Packet(long due, Runnable arrival) {}

  private final Program program;
  private final Network network;
  private final Deque<Packet> outgoing = new ArrayDeque<>();
  private final Runnable closing = this::close;
  private Connection peer = this;
  private Runnable onBroken = () -> {};
  private @Nullable Object user;
  private boolean isOpen = true;

  private Connection(Program program) {
    this.program = program;
    this.network = program.machine().network();
    program.onEnd(closing);
  }

  /** Connects to a port. The result is empty if the port refuses, or can't be reached in time. */
  static void open(Program client, String host, int port, Consumer<Optional<Connection>> onResult) {
    long deadline = client.scheduler().nanos() + CONNECT_NANOS_MAX;
    tryOpen(client, client.machine().network().machine(host), port, deadline, onResult);
  }

  private static void tryOpen(
      Program client,
      Machine server,
      int port,
      long deadline,
      Consumer<Optional<Connection>> onResult) {
    Network network = server.network();
    Scheduler scheduler = network.scheduler();
    Runnable afterRoundTrip =
        () -> {
          if (!client.isAlive()) {
            return;
          } else if (areJoined(client.machine(), server)) {
            onResult.accept(server.acceptor(port).map(acceptor -> join(client, acceptor)));
          } else if (scheduler.nanos() >= deadline) {
            onResult.accept(Optional.empty());
          } else {
            var _ =
                scheduler.after(
                    PROBE_NANOS, () -> tryOpen(client, server, port, deadline, onResult));
          }
        };
    var _ = scheduler.after(2 * network.delayNanos(client.machine(), server), afterRoundTrip);
  }

  private static boolean areJoined(Machine own, Machine other) {
    return other.hasPower() && !own.network().isCut(own, other) && !own.network().isCut(other, own);
  }

  private static Connection join(Program client, Acceptor acceptor) {
    Connection own = new Connection(client);
    Connection other = new Connection(acceptor.program());
    own.peer = other;
    other.peer = own;
    acceptor.accept(other);
    return own;
  }

  /**
   * Begins to use this end.
   *
   * @param user what the packets of the other end address
   * @param silenceMax after this long without answers to its probes, this end breaks
   * @param needsProgram whether a paused program leaves probes unanswered, as in HTTP/2
   */
  void use(Object user, Duration silenceMax, boolean needsProgram, Runnable onBroken) {
    this.user = user;
    this.onBroken = onBroken;
    probe(network.scheduler().nanos(), silenceMax.toNanos(), needsProgram);
  }

  private void probe(long lastAnswer, long silenceMax, boolean needsProgram) {
    long now = network.scheduler().nanos();
    boolean isReached = areJoined(program.machine(), peerMachine());
    boolean isReset = isReached && !peer.isOpen && peer.outgoing.isEmpty();
    long answer = isReached && !(needsProgram && peer.program.isPaused()) ? now : lastAnswer;
    if (isReset || now - answer > silenceMax) {
      breakOff();
    } else if (isOpen) {
      var _ = network.scheduler().after(PROBE_NANOS, () -> probe(answer, silenceMax, needsProgram));
    }
  }

  /** What the other end has passed to {@link #use}. */
  <T> T peerUser(Class<T> type) {
    return type.cast(requireNonNull(peer.user));
  }

  Machine peerMachine() {
    return peer.program.machine();
  }

  boolean isOpen() {
    return isOpen;
  }

  /** Sends a packet, unless this end is closed. It is dropped if the other end is by then. */
  void send(Runnable arrival) {
    if (isOpen) {
      long delay = network.delayNanos(program.machine(), peerMachine());
      outgoing.add(new Packet(network.scheduler().nanos() + delay, arrival));
      if (outgoing.size() == 1) {
        var _ = network.scheduler().after(delay, this::deliver);
      }
    }
  }

  private void deliver() {
    long now = network.scheduler().nanos();
    if (network.isCut(program.machine(), peerMachine()) && peer.isOpen) {
      if (isOpen) {
        var _ = network.scheduler().after(RETRANSMISSION_NANOS, this::deliver);
      } else {
        outgoing.clear();
      }
      return;
    }
    while (!outgoing.isEmpty() && outgoing.element().due() <= now) {
      if (peer.isOpen) {
        outgoing.element().arrival().run();
      }
      outgoing.remove(); // Only now, so that a send during the arrival sets no second timer.
    }
    if (!outgoing.isEmpty()) {
      var _ = network.scheduler().after(outgoing.element().due() - now, this::deliver);
    }
  }

  /** Closes this end. The other one breaks after the packets that are on their way. */
  void close() {
    if (program.machine().hasPower()) {
      send(peer::breakOff);
    }
    isOpen = false;
    program.cancelOnEnd(closing);
  }

  private void breakOff() {
    if (isOpen) {
      close();
      onBroken.run();
    }
  }
}
