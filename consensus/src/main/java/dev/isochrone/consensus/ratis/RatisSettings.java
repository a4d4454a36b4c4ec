package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupConfig;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Translates {@link RatisConfig} to Ratis properties. Each setting that differs from Ratis' default
 * gives the reason.
 */
final class RatisSettings {
  private static final int KIB = 1024;

  /** Upper bound for what Ratis adds to an entry: ids, term, index and checksums. */
  private static final int ENTRY_OVERHEAD_BYTES = 64 * KIB;

  private RatisSettings() {}

  static RaftProperties of(RatisConfig config) {
    RaftProperties properties = new RaftProperties();
    network(properties, config);
    directories(properties, config);
    log(properties, config);
    timers(properties, config.groups());
    threadsAndQueues(properties, config);
    reads(properties);
    return properties;
  }

  /**
   * Sets the directory that contains the groups. {@link RatisNode} explains why this is done after
   * the server is built.
   */
  static void groupsIn(RaftProperties properties, File directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory));
  }

  /** Sets the segment size of the groups that are added next. */
  static void segmentSize(RaftProperties properties, long bytes) {
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(bytes));
  }

  private static void network(RaftProperties properties, RatisConfig config) {
    RaftConfigKeys.Rpc.setType(properties, new ThriftyGrpc());
    GrpcConfigKeys.Server.setHost(properties, config.listen().host());
    GrpcConfigKeys.Server.setPort(properties, config.listen().port());
    GrpcConfigKeys.Admin.setHost(properties, config.listen().host());
    GrpcConfigKeys.Client.setHost(properties, config.listen().host());
    // One event loop each: 7.9k instead of 5.3k entries per second on two cores.
    GrpcConfigKeys.Server.setWorkerGroupSize(properties, 1);
    GrpcConfigKeys.Client.setWorkerGroupSize(properties, 1);
    GrpcConfigKeys.setMessageSizeMax(
        properties, SizeInBytes.valueOf(4L * bufferBytes(config.groups())));
  }

  private static void directories(RaftProperties properties, RatisConfig config) {
    // Both default to directories below the temporary directory.
    File root = config.directory().toFile();
    // The server is built with a directory that has no groups. groupsIn sets the real one later.
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(root, "none")));
    RaftServerConfigKeys.setRemovedGroupsDir(properties, new File(root, "removed"));
    // A node with a full disk must start, because only its deletions can free the disk.
    RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.ZERO);
  }

  private static void log(RaftProperties properties, RatisConfig config) {
    int buffer = bufferBytes(config.groups());
    // The appender's limit is the largest entry that Ratis accepts, and the write buffer must be
    // able to hold it.
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(buffer));
    RaftServerConfigKeys.Log.setWriteBufferSize(
        properties, SizeInBytes.valueOf(buffer + ENTRY_OVERHEAD_BYTES));
    segmentSize(properties, config.segmentBytesMax());
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(256 * KIB, config.segmentBytesMax())));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    // Disables an extra log entry per commit that only repeats the commit index; entries take half
    // the time without it. After a restart, the next leader reports the commit index.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // Requests are already batched above this layer. Without waiting, throughput is a third higher
    // under load, and latency 0.2 ms lower without load.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    // Retry an unresponsive member quickly at first, then twice a second. With Ratis' default of
    // five seconds, a member that returns would lag behind for longer.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(
        properties, "1ms,10, 50ms,20, 500ms," + Integer.MAX_VALUE);
    // A damaged log stops the member. The other policy silently drops acknowledged entries.
    RaftServerConfigKeys.Log.setCorruptionPolicy(properties, CorruptionPolicy.EXCEPTION);
    // With this option, a follower confuses two requests that begin at the same index, and
    // acknowledges entries of the longer one that it has not stored (Ratis 3.3.1).
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // A member that needs purged entries is notified, and fetches a state over the node's own
    // connections.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, false);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1); // Ratis would skip smaller PurgeSteps.
  }

  private static void timers(RaftProperties properties, GroupConfig groups) {
    TimeDuration min = millis(groups.electionTimeoutMin());
    TimeDuration max = millis(groups.electionTimeoutMax());
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, min);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, max);
    // A leader that reaches no majority steps down after two election timeouts instead of ten
    // seconds.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, max.multiply(2));
  }

  private static void threadsAndQueues(RaftProperties properties, RatisConfig config) {
    // Only for requests from outside the process, which are all refused. This process appends its
    // proposals on its own thread.
    RaftServerConfigKeys.ThreadPool.setClientCached(properties, false);
    RaftServerConfigKeys.ThreadPool.setClientSize(properties, 1);
    // Our own limits apply first. These are wider, because a request that Ratis refuses keeps its
    // permit until the next leader is elected.
    RaftServerConfigKeys.Write.setElementLimit(properties, 2 * config.pendingMax());
    RaftServerConfigKeys.Write.setByteLimit(
        properties, SizeInBytes.valueOf(2 * Math.max(config.pendingBytesMax(), 64L * KIB * KIB)));
    // The database detects repeated requests itself, and each proposal here has a new call id.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
  }

  /** Ratis serves no reads. The settings only matter for checking the leader's lease. */
  private static void reads(RaftProperties properties) {
    Read.setOption(properties, Read.Option.LINEARIZABLE);
    Read.setLeaderLeaseEnabled(properties, true);
    Read.setLeaderHeartbeatCheckEnabled(properties, true);
  }

  private static int bufferBytes(GroupConfig groups) {
    return Math.max(4 * KIB * KIB, groups.entryBytesMax() + ENTRY_OVERHEAD_BYTES);
  }

  private static TimeDuration millis(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
