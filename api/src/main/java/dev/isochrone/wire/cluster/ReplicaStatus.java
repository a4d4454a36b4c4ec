package dev.isochrone.wire.cluster;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The status of one partition replica.
 *
 * @param partition its id in the node's region
 * @param closed the closed timestamp: no later local write of the partition is at or below it
 * @param arrived progress of the changes from each partition of the other regions
 * @param rows live rows by table and origin region
 * @param digest 16 bytes over all newest versions; equal on all replicas that have applied the same
 *     log position
 * @param sessionDigest a digest of the write sessions, by which a partition recognizes a client's
 *     repeated write. It is also equal at equal positions; empty if the node is of the first
 *     release
 */
public record ReplicaStatus(
    int partition,
    Leadership leadership,
    Progress progress,
    HlcTimestamp closed,
    Outbox outbox,
    List<Arrived> arrived,
    List<RowCount> rows,
    Storage storage,
    RowCache rowCache,
    Queue queue,
    Bytes digest,
    OptionalLong sessionDigest) {

  public static final int DIGEST_BYTES = 16;

  public ReplicaStatus {
    arrived = List.copyOf(arrived);
    rows = List.copyOf(rows);
    if (partition < 0) {
      throw new IllegalArgumentException("partition " + partition);
    }
    if (digest.length() != DIGEST_BYTES) {
      throw new IllegalArgumentException("a digest must have 16 bytes, not " + digest.length());
    }
  }

  /** A replica whose sessions are unknown. */
  public ReplicaStatus(
      int partition,
      Leadership leadership,
      Progress progress,
      HlcTimestamp closed,
      Outbox outbox,
      List<Arrived> arrived,
      List<RowCount> rows,
      Storage storage,
      RowCache rowCache,
      Queue queue,
      Bytes digest) {
    this(
        partition,
        leadership,
        progress,
        closed,
        outbox,
        arrived,
        rows,
        storage,
        rowCache,
        queue,
        digest,
        OptionalLong.empty());
  }

  /**
   * The replica's view of the partition's leadership.
   *
   * @param leads whether this replica is the leader
   * @param leader the leader's client port, if known
   * @param leaderless how long this replica has had no leader; zero if there is one
   * @param silent if this replica is the leader: members that do not answer it
   * @param writesRefused if this replica is the leader: why it refuses all writes now; empty if it
   *     accepts them
   */
  public record Leadership(
      long term,
      boolean leads,
      Optional<Endpoint> leader,
      Duration leaderless,
      List<Silent> silent,
      Optional<Refusal> writesRefused) {
    public Leadership {
      silent = List.copyOf(silent);
    }

    /** Whether the partition lost changes, and therefore accepts no writes. */
    public boolean hasLostChanges() {
      return writesRefused
          .filter(refusal -> refusal.code() == RefusalCode.CHANGES_LOST)
          .isPresent();
    }

    /** A partition that accepts writes if it has a leader. */
    public Leadership(
        long term,
        boolean leads,
        Optional<Endpoint> leader,
        Duration leaderless,
        List<Silent> silent) {
      this(term, leads, leader, leaderless, silent, Optional.empty());
    }

    /** A partition with a leader and without silent members. */
    public Leadership(long term, boolean leads, Optional<Endpoint> leader) {
      this(term, leads, leader, Duration.ZERO, List.of(), Optional.empty());
    }
  }

  /** A member that does not answer its leader, and for how long. */
  public record Silent(NodeId node, Duration lasted) {}

  /**
   * The replica's progress in its log.
   *
   * @param appliedIndex the last applied entry, which has the term {@code appliedTerm}
   * @param storedIndex the last entry whose effects are in the store on disk
   * @param standingStill members that apply nothing although there are entries to apply, as far as
   *     this node knows: itself, or, if it is the leader, followers that answer
   */
  public record Progress(
      long appliedTerm, long appliedIndex, long storedIndex, List<StandingStill> standingStill) {
    public Progress {
      standingStill = List.copyOf(standingStill);
    }

    /** Returns the longest time without progress; zero if all members make progress. */
    public Duration longestStill() {
      return standingStill.stream()
          .map(StandingStill::lasted)
          .max(Comparator.naturalOrder())
          .orElse(Duration.ZERO);
    }
  }

  /** A member that makes no progress, and for how long. */
  public record StandingStill(NodeId node, Duration lasted) {}

  /**
   * Disk and memory that the replica uses.
   *
   * @param logBytes size of its log on disk
   * @param diskUsedPermille how full the log's file system is; 0 if unknown
   * @param checkpointIndex the log index of the last checkpoint; 0 if there is none
   * @param memoryBytes rows and changes in memory that are not in the store on disk yet
   * @param overdue what the replica should have done with its disk, but has not
   * @param content the store on disk
   */
  public record Storage(
      long logBytes,
      int diskUsedPermille,
      long checkpointIndex,
      long memoryBytes,
      Overdue overdue,
      Content content) {
    /** Storage on which nothing is overdue. */
    public Storage(long logBytes, int diskUsedPermille, long checkpointIndex, long memoryBytes) {
      this(logBytes, diskUsedPermille, checkpointIndex, memoryBytes, Overdue.NONE, Content.EMPTY);
    }

    public Storage {
      if (logBytes < 0 || diskUsedPermille < 0 || checkpointIndex < 0 || memoryBytes < 0) {
        throw new IllegalArgumentException(
            "negative storage value: log bytes "
                + logBytes
                + ", disk permille "
                + diskUsedPermille
                + ", checkpoint "
                + checkpointIndex
                + ", memory bytes "
                + memoryBytes);
      }
    }
  }

  /**
   * The store on disk, and the state that the replica last fetched from another replica. A replica
   * fetches the whole state if the log no longer has the entries that it lacks.
   *
   * @param storedBytes approximate size of rows and changes
   * @param receivedBytes what has arrived of the fetched state; 0 if there was none
   * @param receiving how long that took so far
   * @param isReceiving whether that state is not installed yet
   */
  public record Content(
      long storedBytes, long receivedBytes, Duration receiving, boolean isReceiving) {
    public static final Content EMPTY = new Content(0, 0, Duration.ZERO);

    /** The content of a replica that fetches no state now. */
    public Content(long storedBytes, long receivedBytes, Duration receiving) {
      this(storedBytes, receivedBytes, receiving, /* isReceiving= */ false);
    }
  }

  /**
   * Work that protects a replica, and for how long it has not been done; zero if it is done.
   *
   * @param flush writing memory to the store on disk
   * @param checkpoint making checkpoints, without which the log is not purged
   * @param purge keeping the log small
   */
  public record Overdue(Duration flush, Duration checkpoint, Duration purge) {
    public static final Overdue NONE = new Overdue(Duration.ZERO, Duration.ZERO, Duration.ZERO);
  }

  /**
   * Statistics of the row cache since the replica was opened.
   *
   * @param hits reads that the cache answered after memory did not have the row
   * @param misses reads that went to the store on disk
   * @param bytes estimated current size
   */
  public record RowCache(long hits, long misses, long bytes) {
    private static final double PERMILLE = 1_000;

    public RowCache {
      if (hits < 0 || misses < 0 || bytes < 0) {
        throw new IllegalArgumentException(
            "negative row cache value: hits " + hits + ", misses " + misses + ", bytes " + bytes);
      }
    }

    /** Returns the hit rate in permille; empty if the cache was never read. */
    public OptionalInt hitPermille() {
      double reads = (double) hits + misses; // As a double, so that the sum can't overflow.
      return reads == 0
          ? OptionalInt.empty()
          : OptionalInt.of((int) Math.round(hits / reads * PERMILLE));
    }
  }

  /**
   * Commands that wait for the log, if this replica is the leader.
   *
   * @param commands writes and replication messages that are not in a log entry yet
   * @param bytes of these commands, as they are logged
   * @param entriesInFlight entries proposed and neither committed nor refused
   */
  public record Queue(int commands, long bytes, int entriesInFlight) {
    public Queue {
      if (commands < 0 || bytes < 0 || entriesInFlight < 0) {
        throw new IllegalArgumentException(
            "negative queue value: commands "
                + commands
                + ", bytes "
                + bytes
                + ", entries in flight "
                + entriesInFlight);
      }
    }
  }

  /**
   * The outbox: changes that other regions have not acknowledged yet.
   *
   * @param last the last assigned sequence
   * @param trimmed all sequences up to this one have been removed
   * @param links if this replica is the leader: one link to each other region
   */
  public record Outbox(long last, long trimmed, List<Link> links) {
    public Outbox {
      links = List.copyOf(links);
    }
  }

  /**
   * The replication link from this partition to another region.
   *
   * @param why the reason why it is not streaming, for people; empty if it is
   * @param acknowledged the peer has applied the outbox up to this sequence
   * @param heldBack number of changes that residency rules kept from the peer, as far as this
   *     leader has counted
   * @param wrongCopies number of rows whose copies in the peer region were wrong when this leader
   *     last compared them; empty if it has not compared them yet
   */
  public record Link(
      Region peer,
      LinkState state,
      String why,
      long acknowledged,
      Behind behind,
      long heldBack,
      Optional<Integer> wrongCopies) {
    /** A link whose copies were not compared yet. */
    public Link(
        Region peer, LinkState state, String why, long acknowledged, Behind behind, long heldBack) {
      this(peer, state, why, acknowledged, behind, heldBack, Optional.empty());
    }

    /** The same link with another result of the comparison. */
    public Link withWrongCopies(Optional<Integer> compared) {
      return new Link(peer, state, why, acknowledged, behind, heldBack, compared);
    }

    public Link {
      if (acknowledged < 0 || heldBack < 0) {
        throw new IllegalArgumentException(
            "negative link value: acknowledged " + acknowledged + ", held back " + heldBack);
      }
    }
  }

  /** The state of a link. */
  public enum LinkState {
    /** The peer is receiving changes. */
    STREAMING,
    /** There is no stream; the link retries automatically. */
    WAITING,
    /** An operator paused the link. */
    PAUSED,
    /** The link can't continue until an operator fixes the cause. */
    PARKED
  }

  /**
   * How far a peer lags behind; an upper bound.
   *
   * @param lag the node's clock minus the frontier that the peer acknowledged; empty if the peer
   *     has not acknowledged anything to this leader yet
   * @param rows changes that the peer has not acknowledged
   * @param bytes of these changes; estimated if there are many
   */
  public record Behind(Optional<Duration> lag, long rows, long bytes) {
    public Behind {
      if (rows < 0 || bytes < 0) {
        throw new IllegalArgumentException("negative lag: " + rows + " rows, " + bytes + " bytes");
      }
    }

    /**
     * Returns how much time of the latest writes would be lost if the sending region were destroyed
     * now; empty if unknown. It is zero for a peer that has all changes, even though its lag is
     * above zero.
     */
    public Optional<Duration> loss() {
      return rows == 0 ? Optional.of(Duration.ZERO) : lag;
    }
  }

  /**
   * Progress of the changes from another region's partition.
   *
   * @param region the origin's region
   * @param sequence the last applied sequence
   * @param frontier every change at or below it has arrived, also those that the origin may have
   *     lost with its disks
   * @param lag the node's clock minus the last time that the origin has closed here
   * @param receivedFreeze the greatest home version whose freeze has arrived from all partitions of
   *     the region, with their earlier changes
   * @param isFreezeWithheld whether the next freeze waits until the origin's disks are verified
   * @param resolved this partition has the transactions of the whole region up to this time
   */
  public record Arrived(
      Region region,
      OriginPartition origin,
      long sequence,
      HlcTimestamp frontier,
      Duration lag,
      int receivedFreeze,
      boolean isFreezeWithheld,
      HlcTimestamp resolved) {
    /** The progress of an origin of whose transactions nothing is known. */
    public Arrived(
        Region region,
        OriginPartition origin,
        long sequence,
        HlcTimestamp frontier,
        Duration lag,
        int receivedFreeze,
        boolean isFreezeWithheld) {
      this(
          region,
          origin,
          sequence,
          frontier,
          lag,
          receivedFreeze,
          isFreezeWithheld,
          HlcTimestamp.MIN);
    }

    /** The progress before any home has moved. */
    public Arrived(
        Region region, OriginPartition origin, long sequence, HlcTimestamp frontier, Duration lag) {
      this(region, origin, sequence, frontier, lag, 0);
    }

    /** The progress of an origin that withholds no freeze. */
    public Arrived(
        Region region,
        OriginPartition origin,
        long sequence,
        HlcTimestamp frontier,
        Duration lag,
        int receivedFreeze) {
      this(region, origin, sequence, frontier, lag, receivedFreeze, /* isFreezeWithheld= */ false);
    }
  }

  /** The number of live rows of a table whose newest version was written in this region. */
  public record RowCount(TableName table, Region origin, long live) {}
}
