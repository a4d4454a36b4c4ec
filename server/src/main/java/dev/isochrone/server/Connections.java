package dev.isochrone.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;

/**
 * Divides a server's file descriptors among its ports. All ports together get nine sixteenths; the
 * rest is for files, and for calls to other servers.
 */
public record Connections(ConnectionLimit client, ConnectionLimit internal, ConnectionLimit raft) {
  /**
   * Connections take heap, too. So a server counts at most one descriptor for this much heap, even
   * if the system allows more.
   */
  private static final long HEAP_BYTES_PER_DESCRIPTOR = 32 << 10;

  /** The limits of a server that has this process to itself. */
  public static Connections ofProcess() {
    int descriptors = descriptors();
    return new Connections(
        new ConnectionLimit("client", descriptors / 4),
        new ConnectionLimit("internal", descriptors / 8),
        new ConnectionLimit("raft", descriptors / 16));
  }

  /** The limit of the HTTP port. */
  public static int httpMax() {
    return descriptors() / 16;
  }

  /** The limit of the SQL port. */
  public static int sqlMax() {
    return descriptors() / 16;
  }

  /** How many files a cache may keep open. */
  public static int cachedFilesMax() {
    return descriptors() / 8;
  }

  private static int descriptors() {
    long ofSystem =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : 0;
    long ofHeap = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_DESCRIPTOR;
    return Math.toIntExact(ofSystem > 0 ? Math.min(ofSystem, ofHeap) : ofHeap);
  }

  /** Registers the metrics of all ports. */
  public void bind(MeterRegistry registry) {
    client.bind(registry);
    bindInternalPorts(registry);
  }

  /** Registers the metrics of a controller's ports. A controller has no port for clients. */
  public void bindInternalPorts(MeterRegistry registry) {
    internal.bind(registry);
    raft.bind(registry);
  }
}
