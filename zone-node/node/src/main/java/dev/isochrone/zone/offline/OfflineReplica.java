package dev.isochrone.zone.offline;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.consensus.shared.SharedEntryCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.disk.LogGroup;
import dev.isochrone.zone.encryption.NodeKeys;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A partition replica on the disk of a node that is not running.
 *
 * <p>Several partitions can share one Raft log, whose <b>shared</b> entries have a section for each
 * partition. A log can later be <b>divided</b>, which gives some of its partitions a log of their
 * own. So the node keeps <b>notes</b> on its disk that say which log each replica follows.
 */
public final class OfflineReplica {
  private final OriginPartition self;
  private final OfflineLog log;
  private final Path directory;
  private final Keyring keys;

  /**
   * Whether the partition was split off from another one, whose log it shares. If so, the entries
   * that are not divided into sections by partition belong to an ancestor.
   */
  private final boolean isForked;

  private OfflineReplica(
      OriginPartition self, OfflineLog log, Path directory, Keyring keys, boolean isForked) {
    this.self = self;
    this.log = log;
    this.directory = directory;
    this.keys = keys;
    this.isForked = isForked;
  }

  /**
   * The replicas of a node in ascending order of partitions. In a cluster without controllers,
   * those whose log is empty or purged are omitted.
   *
   * @throws IOException the node has no logs, or one is damaged
   */
  public static List<OfflineReplica> of(DataDirectory node) throws IOException {
    return of(node, EncryptionConfig.DEFAULT);
  }

  /** The same for a node whose settings are needed to unwrap its keys. */
  public static List<OfflineReplica> of(DataDirectory node, EncryptionConfig encryption)
      throws IOException {
    Keyring keys = NodeKeys.readOffline(node, encryption);
    List<OfflineReplica> replicas = new ArrayList<>();
    Optional<RegionEntry> region =
        DirectoryCache.readSaved(node.fetchedDirectoryFile())
            .flatMap(saved -> saved.directory().region(node.region()));
    List<OriginPartition> noted = notedPartitions(node, region);
    for (OfflineLog log : OfflineLog.list(node.raft())) {
      // A log names its partitions in its first commands. But it lacks those if it was purged, or
      // began with a fetched state. So each partition with a note is a candidate for every log, and
      // isFollowing picks its log.
      Set<OriginPartition> candidates = partitions(log, keys);
      candidates.addAll(noted);
      for (OriginPartition self : candidates) {
        // A divided log still has the entries of partitions that have left it, or this node. The
        // notes rule out the first kind, and the missing files the second.
        Path files = node.partition(self.partition());
        if (isFollowing(node, self, log) && Files.exists(files)) {
          boolean isForked =
              noted.contains(self)
                  && region.orElseThrow().layout().partition(self.partition()).isForked();
          replicas.add(new OfflineReplica(self, log, files, keys, isForked));
        }
      }
    }
    replicas.sort(Comparator.comparing(OfflineReplica::self));
    return replicas;
  }

  /** The partitions of the node's region for which it has noted a log. */
  private static List<OriginPartition> notedPartitions(
      DataDirectory node, Optional<RegionEntry> saved) {
    return saved.stream()
        .flatMap(region ->
            region.layout().partitions().stream()
                .map(partition -> new OriginPartition(region.origin(), partition.id())))
        .filter(self -> node.logNotes().log(self.partition()).isPresent())
        .toList();
  }

  /**
   * Whether a partition follows this log. True unless the node's notes name another log for it. A
   * note has the number of a log. Its Raft group follows from that number and the cluster's id, so
   * the answer is also true if the disk knows no cluster.
   */
  private static boolean isFollowing(DataDirectory node, OriginPartition self, OfflineLog log) {
    Optional<Integer> noted = node.logNotes().log(self.partition());
    return noted.isEmpty()
        || node.cluster()
            .map(cluster -> LogGroup.of(cluster, node.region(), self.origin(), noted.get()))
            .filter(group -> !group.equals(log.group()))
            .isEmpty();
  }

  /**
   * Finds the partitions of a log by the {@code Init} commands that give them their identities. The
   * search ends at the first entry that is not shared, provided that it has found a partition by
   * then. In a shared log the commands are all near the beginning, so damage further on is ignored
   * once any partition is found.
   */
  private static Set<OriginPartition> partitions(OfflineLog log, Keyring keys) throws IOException {
    Set<OriginPartition> found = new TreeSet<>();
    try (Stream<OfflineLog.Entry> entries = log.entries(0)) {
      Iterator<OfflineLog.Entry> all = entries.iterator();
      boolean isShared = true;
      while (all.hasNext() && (isShared || found.isEmpty())) {
        OfflineLog.Entry next = all.next();
        isShared = SharedEntryCodec.isShared(next.bytes());
        LoggedEntry.all(next, keys)
            .flatMap(logged -> logged.entry().commands().stream())
            .flatMap(
                command -> command instanceof PreambleCommand.Init init ? Stream.of(init) : null)
            .forEach(init -> found.add(init.identity().self()));
      }
    } catch (UncheckedIOException e) {
      if (found.isEmpty()) {
        throw e.getCause();
      }
    }
    return found;
  }

  /** The partition and the origin number of its region. */
  public OriginPartition self() {
    return self;
  }

  /**
   * The log from an index on. The last entries may never have been committed.
   *
   * @throws UncheckedIOException from the stream: the log is damaged
   */
  public Stream<LoggedEntry> log(long from) throws IOException {
    return log.entries(from)
        .filter(logged -> !isForked || SharedEntryCodec.isShared(logged.bytes()))
        .flatMap(logged -> LoggedEntry.of(logged, self.partition(), keys));
  }

  /**
   * The last position of the log, including entries of Raft itself. Among the replicas of a
   * partition, the one with the greatest end (first by term, then by index) has all committed
   * entries.
   */
  public LogPosition end() throws IOException {
    return log.end();
  }

  /**
   * Opens a copy of the state that the node would recover at its next start.
   *
   * @param scratch a directory with enough space for the copy, which is deleted when the state is
   *     closed
   */
  public OfflineState state(Path scratch) throws IOException {
    return OfflineState.of(directory, scratch, keys);
  }
}
