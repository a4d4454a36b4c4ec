package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.consensus.ratis.LogDamagedException;
import dev.isochrone.consensus.ratis.LogLostException;
import dev.isochrone.consensus.shared.SharedLog;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.LongWork;
import dev.isochrone.zone.disk.LogNotes;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.replicas.grpc.GrpcPeerTermClient;
import dev.isochrone.zone.replicas.grpc.StateFetcher;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.transfer.ActiveExports;
import dev.isochrone.zone.store.transfer.StateArrival;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Connects this node's partitions to their Raft logs. Partitions with a common log share one Raft
 * group, and the log has the number of its first partition.
 *
 * <p>A log opens in three steps: {@code beginOpening} lists its partitions, each replica adds
 * itself through its {@code factory}, and {@code start} joins the group once all are open.
 *
 * <p>A <b>division</b> gives some partitions of a shared log a log of their own: they <b>leave</b>
 * the former log at a position, and then <b>follow</b> the next one. Each node divides at its own
 * time, and the directory may already name the next log. So {@code logOf} goes by the {@link
 * LogNotes} on this node's disk. A <b>forked</b> partition is the child of a split, and gets its
 * first state from its parent.
 *
 * <p>Used by one thread.
 */
final class PartitionLogs {

  /**
   * A shared log, and the states that are being sent to other members. The log keeps the entries
   * that follow those states.
   */
  private record Common(SharedLog log, ActiveExports exports) {}

  /**
   * How long a failed fetch of a state counts as recent. Ratis repeats such a fetch after a few
   * seconds.
   */
  private static final Duration FETCH_RETRIED_WITHIN = Duration.ofMinutes(1);

  private final NodeParts node;
  private final Supplier<RegionEntry> currentRegion;
  private final BiConsumer<List<PartitionEntry>, Throwable> onStopped;

  /** The common logs, by number. */
  private final Map<Integer, Common> commonLogs = new HashMap<>();

  /** By partition, the last time that fetching its state failed; written by any thread. */
  private final Map<Integer, Long> failedFetches = new ConcurrentHashMap<>();

  /** By partition. */
  private final Map<Integer, StateTransfer> fetchers = new HashMap<>();

  /** The logs whose partitions are being opened, by number. */
  private final SortedMap<Integer, Common> opening = new TreeMap<>();

  /**
   * Joins no group yet.
   *
   * @param onStopped takes the partitions of a log that has failed
   */
  PartitionLogs(
      NodeParts node,
      Supplier<RegionEntry> currentRegion,
      BiConsumer<List<PartitionEntry>, Throwable> onStopped) {
    this.node = node;
    this.currentRegion = currentRegion;
    this.onStopped = onStopped;
  }

  /**
   * Creates what joins a replica to its log. The log is either running already, as for the child of
   * a split, or is being opened. In the second case, the first partition that joins creates it, and
   * {@code start} starts it.
   *
   * @param arrival stores the states that the replica fetches
   */
  PartitionReplica.GroupFactory factory(
      PartitionEntry partition, PartitionStore store, StateArrival arrival) {
    StateTransfer fetcher =
        new StateFetcher(
            () -> subject(first(logOf(partition)), partition.id()),
            this::server,
            node.channels(),
            arrival,
            bytes -> onFetched(partition, bytes));
    StateTransfer states =
        member -> {
          try {
            return fetcher.fetch(member);
          } catch (IOException e) {
            failedFetches.put(partition.id(), node.ticker().nanos());
            throw e;
          }
        };
    fetchers.put(partition.id(), fetcher);
    return new PartitionReplica.GroupFactory() {
      @Override
      public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state)
          throws IOException {
        Common running = commonLogs.get(partition.log());
        Common common =
            running != null
                ? running
                : opening.computeIfAbsent(partition.log(), log -> create(partition));
        store.exports().share(common.exports());
        return partition.isForked()
            ? common.log().addFork(partition.id(), state, states)
            : common.log().add(partition.id(), state, states);
      }
    };
  }

  private Common create(PartitionEntry partition) {
    return new Common(
        new SharedLog(
            group(partition),
            partition.log(),
            PartitionReplica.member(node.config().node()),
            node.config().groupWithRoomForEncryption().entryBytesMax(),
            node.replicaContext().responseBatch(),
            (position, partitions) -> noteLeaving(partition.log(), partitions, position)),
        new ActiveExports(node.ticker()));
  }

  /**
   * Joins the groups of common logs, whose partitions are all open now. A partition that has left
   * its log before a restart, and does not follow the next one yet, is marked as having left before
   * the log starts.
   */
  void start() throws IOException {
    for (Map.Entry<Integer, Common> common : opening.entrySet()) {
      SharedLog log = common.getValue().log();

      for (PartitionEntry partition : sharing(common.getKey())) {
        if (notes().leaving(partition.id()).isPresent()) {
          log.setLeft(partition.id());
        }
      }
      start(common.getKey(), common.getValue());
    }
    opening.clear();
  }

  /** Fetches the state of an open replica from another member. */
  StateSource fetch(int partition, MemberId from) throws IOException {
    return Objects.requireNonNull(fetchers.get(partition)).fetch(from);
  }

  /** A running log has all entries after this position. */
  LogPosition purgeableUpTo(int log) {
    return Objects.requireNonNull(commonLogs.get(log)).log().purgeableUpTo();
  }

  /** Forgets a log whose replicas are closed. */
  void onClosed(int log) {
    commonLogs.remove(log);
  }

  private void start(int log, Common common) throws IOException {
    common.log().start((state, states) -> join(first(log), state, states));
    commonLogs.put(log, common);
  }

  /** Forgets the logs whose partitions could not all be opened. */
  void abandon() {
    opening.clear();
  }

  // Dividing logs

  private LogNotes notes() {
    return node.data().logNotes();
  }

  /** The log of a partition on this node. The directory may already have another one for it. */
  int logOf(PartitionEntry partition) {
    return notes().log(partition.id()).orElse(partition.log());
  }

  /**
   * The partitions that share a log on this node, ascending; also one that has merged. Each
   * returned entry names this log, even if the directory already names the next one.
   */
  List<PartitionEntry> sharing(int log) {
    return currentRegion.get().layout().entries().stream()
        .filter(partition -> logOf(partition) == log)
        .map(partition -> partition.log() == log ? partition : partition.withLog(log))
        .toList();
  }

  /** The partitions to open with a log. From now on, they follow it until they leave it. */
  List<PartitionEntry> beginOpening(int log) throws IOException {
    requireNoOwnLogs(log);
    List<PartitionEntry> partitions = sharing(log);
    notes()
        .follow(
            partitions.stream()
                .map(PartitionEntry::id)
                .filter(partition -> notes().log(partition).isEmpty())
                .toList(),
            log);
    return partitions;
  }

  /**
   * Refuses a directory that lets partitions share a log although each has its own: that would hide
   * their entries. It does not check the log's first partition, whose own log has the same number,
   * nor forked partitions.
   */
  private void requireNoOwnLogs(int log) throws IOException {
    for (PartitionEntry partition : currentRegion.get().layout().partitions()) {
      if (partition.log() == log
          && partition.id() != log
          && !partition.isForked()
          && hasOwnLog(partition)) {
        throw new IOException(
            "partition "
                + partition.id()
                + " has a log of its own on this disk, but shares one in the directory. Remove"
                + " 'shared-logs' from the cluster file");
      }
    }
  }

  /**
   * Whether this disk has a log of the partition alone: its note names the log with the partition's
   * own number, and no other partition follows that log. Without a note about the partition, it
   * checks whether the disk has Raft votes for such a log.
   */
  private boolean hasOwnLog(PartitionEntry partition) {
    int id = partition.id();
    return notes()
        .log(id)
        .map(noted -> noted == id && sharing(id).size() == 1)
        .orElseGet(() -> node.ratis().hasVotes(group(partition.withLog(id))));
  }

  /** Whether this node recently failed to fetch the state of one of these partitions. */
  boolean isFetchFailing(Collection<Integer> partitions) {
    long now = node.ticker().nanos();
    return partitions.stream()
        .flatMap(partition -> Optional.ofNullable(failedFetches.get(partition)).stream())
        .anyMatch(at -> now - at < FETCH_RETRIED_WITHIN.toNanos());
  }

  /** Forgets the log of deleted replicas. */
  void forget(List<PartitionEntry> partitions) throws IOException {
    notes().forget(partitions.stream().map(PartitionEntry::id).toList());
  }

  /** Whether this node has replicas with this log, open or not. */
  boolean hasFiles(int log) {
    return sharing(log).stream()
        .anyMatch(partition -> Files.exists(node.data().partition(partition.id())));
  }

  private void noteLeaving(int log, NavigableSet<Integer> partitions, LogPosition position) {
    try {
      notes().leave(log, partitions, position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A shared log that is open. */
  SharedLog shared(int log) {
    return Optional.ofNullable(commonLogs.get(log)).orElseThrow().log();
  }

  /**
   * Lets partitions that left a log continue in their next one. All their effects up to this
   * position are durable. It first creates the files of the next group, which continues the former
   * one after {@code end}. Only then does it note on disk that the partitions follow that log, so a
   * note never names a log without files.
   */
  void follow(int former, int next, NavigableSet<Integer> partitions, LogPosition end)
      throws IOException {
    Common from = Optional.ofNullable(commonLogs.get(former)).orElseThrow();
    node.ratis().found(group(first(next)), group(first(former)), end);
    notes().follow(partitions, next);
    Common common = create(first(next));
    common.log().adopt(from.log(), partitions);

    start(next, common);
  }

  /**
   * Counts the progress of a fetch. If the replica is only moving here, the fetch gives way to
   * requests, because it has no vote yet. Any other replica may be needed for the majority, and
   * fetches at full speed.
   */
  private void onFetched(PartitionEntry partition, int bytes) {
    LongWork.Task task = node.work().resume("copy of partition " + partition.id(), "bytes");
    task.add(bytes);
    PartitionEntry log = currentRegion.get().layout().entries().get(logOf(partition));
    if (!log.replicas().contains(node.self().id())) {
      task.giveWay();
    }
  }

  /** The first partition of a log, which stands for the log. */
  private PartitionEntry first(int log) {
    return currentRegion.get().layout().partition(log).withLog(log);
  }

  /** The group as other members address it. */
  GrpcPeerTermClient.Subject subject(int log) {
    return subject(first(log));
  }

  /** A partition in that group. */
  GrpcPeerTermClient.Subject subject(int log, int partition) {
    return subject(first(log), partition);
  }

  /**
   * Joins the Raft group of the partition's log. If the log on disk is damaged or lost, it repairs
   * the log and tries once more.
   */
  private <P extends Proposal> Group<P> join(
      PartitionEntry partition, ReplicatedStateMachine<P> state, StateTransfer states)
      throws IOException {

    GroupContext groupContext =
        new GroupContext(
            new GrpcPeerTermClient(subject(partition), this::server, node.channels()),
            states,
            (group, cause) -> onStopped.accept(sharing(partition.log()), cause));
    GroupId group = group(partition);
    List<Member> members = members(partition);
    try {
      return node.ratis().join(group, members, state, groupContext);
    } catch (LogDamagedException | LogLostException e) {
      node.data().raiseFormatLevel(FormatFeature.LOG_REPAIR.level());
      repair(group, members, state);
      return node.ratis().join(group, members, state, groupContext);
    }
  }

  private void repair(GroupId group, List<Member> members, ReplicatedStateMachine<?> state)
      throws IOException {
    try {
      node.ratis().repair(group, members, state);
    } catch (LogLostException e) {
      throw new IOException(
          e.getMessage()
              + (currentRegion.get().layout().partitions().get(0).replicas().size() > 1
                  ? ". Start this node with an empty disk; see 'A lost disk'"
                  : ". It was the only replica: stop the region's servers, and run 'isochrone region forget %s --lost'; see 'The only replica is lost'"
                      .formatted(currentRegion.get().region()))
              + " in docs/recovery/failures.md",
          e);
    }
  }

  private GroupId group(PartitionEntry partition) {
    return DiskLogs.groupOf(node.cluster(), currentRegion.get(), partition);
  }

  private GrpcPeerTermClient.Subject subject(PartitionEntry partition) {
    return subject(partition, partition.id());
  }

  private GrpcPeerTermClient.Subject subject(PartitionEntry ofGroup, int partition) {
    return new GrpcPeerTermClient.Subject(node.cluster(), partition, group(ofGroup));
  }

  private Optional<Endpoint> server(MemberId member) {
    return currentRegion.get().nodes().values().stream()
        .filter(entry -> PartitionReplica.member(entry.id()).equals(member))
        .map(NodeEntry::internal)
        .findFirst();
  }

  /** The members of a new group. Empty if this node has yet to join the group. */
  private List<Member> members(PartitionEntry partition) {
    RegionEntry region = currentRegion.get();
    return members(region, region.founders(partition.log(), node.config().node()));
  }

  /** The Raft members on these nodes. */
  static List<Member> members(RegionEntry region, List<NodeId> nodes) {
    return region.nodes().values().stream()
        .filter(node -> nodes.contains(node.id()))
        .map(node -> {
          Endpoint raft = node.raft().orElseThrow(); // Checked by NodeContext.region.
          return new Member(PartitionReplica.member(node.id()), raft.host(), raft.port());
        })
        .toList();
  }
}
