package dev.isochrone.chaos.world.machine;

import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.cli.sql.KeepAliveSockets;
import dev.isochrone.zone.store.checkpoint.BootId;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.SocketFactory;

/** Stands in for the methods that ask the operating system about itself. */
public final class SystemCalls {
  private SystemCalls() {}

  /** No thread waits for a processor. */
  public static long threadNanos(ThreadMXBean unusedThreads) {
    return Scheduler.current().nanos();
  }

  /** Computing takes no time. */
  public static Optional<Duration> processTime(ProcessHandle.Info unusedProcess) {
    return Optional.of(Duration.ZERO);
  }

  public static BootId bootId() {
    String id = Machine.current().bootId();
    return () -> id;
  }

  /** The system shows no table of connections. */
  public static Optional<?> tcpTable(List<Path> unusedFiles, int unusedPort) {
    return Optional.empty();
  }

  /** This factory is a class of the product, so its sockets are simulated. */
  public static SocketFactory sockets() {
    return new KeepAliveSockets();
  }
}
