package dev.isochrone.chaos.world.machine;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import dev.isochrone.chaos.world.kernel.SimulatedProcess;
import dev.isochrone.model.request.TransactionLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A host with a disk and a clock, which runs one program at a time. */
public final class Machine {
  private final Network network;
  private final String name;
  private final String region;
  private final String host;
  private final Map<Integer, Connection.Acceptor> ports = new HashMap<>();

  private Disk disk = new Disk();
  private @Nullable Program program;
  private boolean hasPower = true;
  private Consumer<byte[]> wiretap = message -> {};
  private int boots;
  private long clockOffsetMillis;
  private int transactionRowsMax = TransactionLimits.ROWS_BEFORE_CLOSING_MAX;

  Machine(Network network, String name, String region, String host) {
    this.network = network;
    this.name = name;
    this.region = region;
    this.host = host;
  }

  /** The machine of the calling thread. */
  static Machine current() {
    return Program.current().machine();
  }

  /** Starts a program, after turning the machine on if needed. */
  public Program run(SimulatedProcess.Task main) {
    checkState(!isRunning(), "%s runs a program", this);
    hasPower = true;
    program = new Program(this);
    var _ = program.start("main", main);
    return program;
  }

  public boolean isRunning() {
    return program != null;
  }

  /** The running program. */
  public Program program() {
    return requireNonNull(program, name);
  }

  /** As {@code kill -9}: the disk keeps all writes, and peers learn that connections have ended. */
  public void kill() {
    endProgram(disk.copy());
  }

  /** The disk can lose what was not synced, and peers hear nothing until the next start. */
  public void cutPower() {
    hasPower = false;
    boots++;
    endProgram(disk.afterPowerLoss(network.scheduler().random()));
  }

  /** Kills the program, and puts in an empty disk. */
  public void emptyDisk() {
    endProgram(new Disk());
  }

  /** Copies the disk. The result kills the program and puts the copy in, once. */
  public Runnable copyDisk() {
    Disk copy = disk.copy();
    Runnable logs = network.raftGroups().backUp(this);
    return () -> {
      endProgram(copy);
      logs.run();
    };
  }

  private void endProgram(Disk next) {
    disk.close();
    disk = next;
    ports.clear();
    if (program != null) {
      program.end();
      program = null;
    }
  }

  public Disk disk() {
    return disk;
  }

  /** Sets how far the wall clock is ahead of the true time. */
  public void setClockOffset(Duration offset) {
    clockOffsetMillis = offset.toMillis();
  }

  /** Sets from how many rows on a transaction of this machine's node is large. */
  public void setTransactionRowsMax(int rows) {
    transactionRowsMax = rows;
  }

  /** Stands in for {@code UsedTable.rowsMax}. */
  public static int transactionRowsMax(boolean isHeld) {
    return isHeld ? current().transactionRowsMax : 2 * current().transactionRowsMax;
  }

  /** Sets who sees each message of gRPC that this machine receives. */
  public void setWiretap(Consumer<byte[]> onMessage) {
    wiretap = onMessage;
  }

  void onReceived(byte[] message) {
    wiretap.accept(message);
  }

  public String region() {
    return region;
  }

  /** The machine's IP address. */
  public String host() {
    return host;
  }

  long clockOffsetMillis() {
    return clockOffsetMillis;
  }

  boolean hasPower() {
    return hasPower;
  }

  String bootId() {
    return name + "-" + boots;
  }

  Network network() {
    return network;
  }

  void listen(int port, Connection.Acceptor acceptor) {
    if (Program.current().isAlive()) {
      checkState(ports.putIfAbsent(port, acceptor) == null, "port %s of %s is in use", port, this);
    }
  }

  void stopListening(int port, Connection.Acceptor acceptor) {
    ports.remove(port, acceptor);
  }

  Optional<Connection.Acceptor> acceptor(int port) {
    return Optional.ofNullable(ports.get(port));
  }

  @Override
  public String toString() {
    return name;
  }

  /** Lets a large transaction store its locks several times. */
  public static int unstoredLocksMax() {
    return current().transactionRowsMax / 4;
  }

  /** With small limits, every change of a locality is online. */
  public static int onlineRowsMin() {
    return current().transactionRowsMax / 100;
  }
}
