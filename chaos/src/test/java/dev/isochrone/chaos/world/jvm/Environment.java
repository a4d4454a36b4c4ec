package dev.isochrone.chaos.world.jvm;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;

/**
 * All ways in which a server reaches the outside world, and what stands in for each in a
 * simulation. {@code EnvironmentTest} checks that servers use no other.
 *
 * <p>The names are text, because a class that is loaded before the agent runs is not rewritten.
 */
public final class Environment {
  private static final String KERNEL = "dev/isochrone/chaos/world/kernel/";
  private static final String MACHINE = "dev/isochrone/chaos/world/machine/";

  static final String JDK = KERNEL + "Jdk";

  /** Methods that are also replaced in the {@link #LIBRARIES}: time and waits. */
  public static final Map<String, String> EVERYWHERE =
      Map.ofEntries(
          entry("java/lang/System.nanoTime", JDK + ".nanoTime"),
          entry("java/lang/System.currentTimeMillis", JDK + ".currentTimeMillis"),
          entry("java/util/concurrent/locks/LockSupport.park", JDK + ".park"),
          entry("java/util/concurrent/locks/LockSupport.parkNanos", JDK + ".parkNanos"),
          entry("java/util/concurrent/locks/LockSupport.unpark", JDK + ".unpark"),
          entry("java/lang/Thread.join", JDK + ".join"));

  /** Further methods that the product calls. A stand-in takes the receiver as first parameter. */
  public static final Map<String, String> METHODS =
      Map.ofEntries(
          entry("java/lang/Object.wait", JDK + ".monitorWait"),
          entry("java/util/concurrent/TimeUnit.timedWait", JDK + ".monitorWait"),
          entry("java/lang/Object.notifyAll", JDK + ".monitorNotifyAll"),
          entry(
              "java/util/concurrent/CompletableFuture.completeOnTimeout",
              JDK + ".completeOnTimeout"),
          entry("java/util/concurrent/CompletableFuture.delayedExecutor", JDK + ".delayedExecutor"),
          entry("java/util/concurrent/CompletableFuture.orTimeout", JDK + ".orTimeout"),
          entry("javax/net/SocketFactory.getDefault", MACHINE + "SystemCalls.sockets"),
          entry("com/google/common/collect/MapMaker.makeMap", MACHINE + "WeakCaches.create"),
          entry("java/util/UUID.randomUUID", MACHINE + "SeededRandom.randomUuid"),
          entry("com/google/crypto/tink/subtle/Random.randBytes", MACHINE + "SeededRandom.bytes"),
          entry("java/nio/channels/FileChannel.open", MACHINE + "FileCalls.open"),
          entry("java/nio/channels/FileChannel.force", MACHINE + "FileCalls.force"),
          entry("java/nio/file/Files.write", MACHINE + "FileCalls.write"),
          entry("java/nio/file/Files.writeString", MACHINE + "FileCalls.writeString"),
          entry("java/nio/file/Files.getFileStore", MACHINE + "FileCalls.getFileStore"),
          entry("java/nio/file/Path.of", MACHINE + "FileCalls.pathOf"),
          entry("java/nio/file/Path.toFile", MACHINE + "FileCalls.toFile"),
          entry(
              "java/lang/management/ThreadMXBean.getCurrentThreadCpuTime",
              MACHINE + "SystemCalls.threadNanos"),
          entry(
              "java/lang/ProcessHandle$Info.totalCpuDuration", MACHINE + "SystemCalls.processTime"),
          entry(
              "dev/isochrone/zone/store/checkpoint/BootId.ofThisMachine",
              MACHINE + "SystemCalls.bootId"),
          entry("dev/isochrone/sql/pgwire/TcpTable.read", MACHINE + "SystemCalls.tcpTable"),
          entry(
              "dev/isochrone/sql/transaction/UsedTable.rowsMax",
              MACHINE + "Machine.transactionRowsMax"),
          entry(
              "dev/isochrone/zone/sql/NodeLocks.unstoredMax", MACHINE + "Machine.unstoredLocksMax"),
          entry("dev/isochrone/sql/ddl/OnlineRewrites.rowsMin", MACHINE + "Machine.onlineRowsMin"));

  /** Classes of which {@code new} makes a subclass. */
  public static final Map<String, String> SUBCLASSES =
      Map.of(
          "java/lang/Thread",
          KERNEL + "SimulatedThread",
          "java/lang/ref/WeakReference",
          MACHINE + "LastingReference",
          "java/net/Socket",
          MACHINE + "SimulatedSocket",
          "java/security/SecureRandom",
          MACHINE + "SeededRandom");

  /** Classes that are replaced as a whole, by a class with the same methods. */
  public static final Map<String, String> CLASSES =
      Map.of(
          "java/util/concurrent/ThreadLocalRandom", MACHINE + "SeededRandom",
          "java/io/RandomAccessFile", MACHINE + "SeekableFile",
          "java/net/ServerSocket", MACHINE + "SocketListener",
          "dev/isochrone/wire/grpc/NettyConnector", MACHINE + "GrpcConnector",
          "dev/isochrone/server/NettyPort", MACHINE + "GrpcPort",
          "dev/isochrone/consensus/ratis/RatisNode", MACHINE + "RaftHost",
          "dev/isochrone/consensus/ratis/OfflineLog", MACHINE + "RaftLog",
          "dev/isochrone/zone/store/xodus/XodusEngines", MACHINE + "RecordEngines");

  /** The packages of libraries that wait or read the time for the product. */
  private static final List<String> LIBRARIES =
      List.of(
          "java/util/concurrent/",
          "com/github/benmanes/caffeine/",
          "com/google/common/base/",
          "com/google/common/util/concurrent/",
          "io/grpc/",
          "io/micrometer/",
          "org/postgresql/");

  private Environment() {}

  /**
   * Whether all lists apply to a class. The default factories of threads and of pgJDBC's sockets
   * count, too.
   */
  static boolean isProduct(String name) {
    return name.equals("java/util/concurrent/Executors$DefaultThreadFactory")
        || name.equals("org/postgresql/core/SocketFactoryFactory")
        || (name.startsWith("dev/isochrone/")
            && !name.startsWith(KERNEL)
            && !name.startsWith(MACHINE)
            && !name.startsWith("dev/isochrone/chaos/world/jvm/")
            && !CLASSES.containsKey(name));
  }

  /** Whether only {@link #EVERYWHERE} applies to a class. */
  static boolean isLibrary(String name) {
    return LIBRARIES.stream().anyMatch(name::startsWith)
        && !name.equals("java/util/concurrent/locks/LockSupport");
  }
}
