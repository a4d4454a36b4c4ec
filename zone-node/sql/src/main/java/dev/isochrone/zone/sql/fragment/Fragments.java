package dev.isochrone.zone.sql.fragment;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.transaction.participant.FragmentServer;
import dev.isochrone.zone.transaction.participant.Homes;
import dev.isochrone.zone.transaction.participant.ReplicaReads;
import dev.isochrone.zone.transaction.participant.SnapshotReads;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Confirmed;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs fragments on the replicas of this node. A <b>fragment</b> is a part of a query's plan above
 * one scan, and runs in <b>pages</b> of about 25 ms. Each call names the key ranges that are left,
 * its <b>pieces</b>, so the node needs no state; it keeps a fragment between its pages only to save
 * the decoding.
 *
 * <p>A call may leave out the fragment's bytes. If the node does not have the fragment then, it
 * answers {@code Reply.Unknown}. A call asks either for one page of one partition, or for the
 * combined pages of this region's partitions, which a {@link RegionMerge} collects.
 *
 * <p>Thread-safe; never blocks.
 */
public final class Fragments implements FragmentServer {
  /** Other queries wait for at most a few pages. */
  private static final Duration PAGE_TIME = Duration.ofMillis(25);

  /**
   * A page whose call has less than this time left until its deadline has waited in a long queue.
   * It runs only for {@code LATE_PAGE_TIME}, because brief pages shorten that queue.
   */
  private static final Duration LATE = Duration.ofMillis(1_500);

  private static final Duration LATE_PAGE_TIME = Duration.ofMillis(3);

  private static final Duration KEPT_FOR = Duration.ofSeconds(10);
  private static final int ENTRY_BYTES = 4 << 10;

  /** A decoded fragment takes several times its bytes. */
  private static final int MEMORY_PER_BYTE = 5;

  private static final Refusal CANCELLED =
      Refusal.of(RefusalCode.TRANSACTION_ENDED, "the statement has ended");
  private static final Refusal TOO_SLOW =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "a partition could not compute one page in time. " + Fragment.HINT,
          Duration.ofMillis(100));

  /** A fragment that this node has. */
  static final class Kept {
    private final Bytes bytes;
    private @Nullable Fragment decoded;
    private volatile boolean isCancelled;

    /** Whether a page has used up its time. The further pages then run on {@code longThreads}. */
    private volatile boolean isLong;

    private Kept(Bytes bytes) {
      this.bytes = bytes;
    }

    Bytes bytes() {
      return bytes;
    }

    boolean isCancelled() {
      return isCancelled;
    }

    /** Call it on a thread for fragments. */
    synchronized Fragment decoded() throws RefusedException {
      try {
        decoded = decoded == null ? Fragment.decode(bytes) : decoded;
        return decoded;
      } catch (FormatException e) {
        throw Refusal.of(
                RefusalCode.NEWER_FORMAT, "this node can't run a fragment. " + Fragment.HINT)
            .asException();
      }
    }
  }

  private final Homes homes;
  private final LocalReplicas replicas;
  private final Calls calls;
  private final SnapshotReads reads;
  private final Executor threads;
  private final Executor longThreads;
  private final Cache<Call.FragmentId, Kept> kept;

  /**
   * The fragments that it keeps take about {@code bytesMax} of memory at most.
   *
   * @param longThreads run the further pages of long fragments, so that short ones don't queue
   *     behind them
   */
  public Fragments(
      Calls calls, SnapshotReads reads, Executor threads, Executor longThreads, long bytesMax) {
    this.homes = reads.homes();
    this.replicas = reads.replicas();
    this.calls = calls;
    this.reads = reads;
    this.threads = threads;
    this.longThreads = longThreads;
    this.kept =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .ticker(() -> homes.gateway().ticker().nanos())
            .expireAfterAccess(KEPT_FOR)
            .maximumWeight(bytesMax)
            .<Call.FragmentId, Kept>weigher(
                (id, each) -> ENTRY_BYTES + MEMORY_PER_BYTE * each.bytes.length())
            .build();
  }

  @Override
  public Step<Reply> compute(int partition, Call.Compute call, TimeLimit deadline) {
    Optional<PartitionReplica> replica = calls.findServer(partition, call);
    if (replica.isEmpty()) {
      return Step.refused(homes.gateway().notLeader(partition));
    }
    Call.FragmentId id = call.job().id();
    Kept fragment =
        call.fragment()
            .map(bytes -> kept.get(id, any -> new Kept(bytes)))
            .orElseGet(() -> kept.getIfPresent(id));
    if (fragment == null) {
      return Step.done(new Reply.Unknown());
    } else if (fragment.isCancelled) {
      return Step.refused(CANCELLED);
    }
    return call.scope() == Call.Compute.Scope.PAGE
        ? Step.run(() -> page(replica.get(), fragment, call, deadline))
        : new RegionMerge(calls, threads, fragment, call, deadline).run();
  }

  /**
   * Replaces the fragment by a cancelled one without bytes, which also stops calls that arrive
   * later.
   */
  @Override
  public Step<Reply> cancel(int partition, Call.FragmentId id) {
    Kept mark = new Kept(Bytes.EMPTY);
    mark.isCancelled = true;
    Kept before = kept.asMap().put(id, mark);
    if (before != null) {
      before.isCancelled = true;
    }
    return replicas.findLeader(partition).isPresent()
        ? Step.done(new Reply.Aborted())
        : Step.refused(homes.gateway().notLeader(partition));
  }

  /** Forgets the fragments that have had no page for a while. */
  public void tick() {
    kept.cleanUp();
  }

  private Step<Reply> page(
      PartitionReplica replica, Kept fragment, Call.Compute call, TimeLimit deadline) {
    return open(replica, call)
        .then(view ->
            Step.on(
                fragment.isLong ? longThreads : threads,
                () -> Step.done(read(replica, view, fragment, call, deadline))));
  }

  /**
   * Prepares the read of a page. At the rows' home, the snapshot must cover the pieces, and the
   * same slots of the <b>colocated</b> tables, in which the fragment looks up rows. A job that
   * reads local copies instead takes the call's moment as it is.
   */
  private Step<SnapshotReads.View> open(PartitionReplica replica, Call.Compute call) {
    if (call.job().readsCopies()) {
      return Step.done(
          new SnapshotReads.View(call.moment().at(), HlcTimestamp.MIN, Confirmed.NONE));
    }
    List<Call.Range> ranges = new ArrayList<>();
    for (Piece piece : call.pieces()) {
      ranges.add(new Call.Range(piece.keys(), call.job().homes()));
      call.job()
          .colocated()
          .forEach(table ->
              ranges.add(new Call.Range(Piece.keysOf(table, piece.slots()), call.job().homes())));
    }
    return reads.open(replica, call.moment(), List.of(), ranges);
  }

  private Reply read(
      PartitionReplica replica,
      SnapshotReads.View view,
      Kept fragment,
      Call.Compute call,
      TimeLimit deadline)
      throws RefusedException {
    Supplier<Optional<Refusal>> checkWanted =
        () ->
            fragment.isCancelled
                ? Optional.of(CANCELLED)
                : deadline.isExpired() ? Optional.of(TOO_SLOW) : Optional.empty();
    Checks.require(checkWanted.get());
    Fragment decoded = fragment.decoded();
    Call.Job job = call.job();
    SnapshotReads.RangeReader<Reply> reader =
        (stored, atHome) -> {
          var source = new PageRows.Source(stored, view, atHome, homes.self().sealer());
          TimeLimit end =
              calls.in(deadline.remainingNanos() < LATE.toNanos() ? LATE_PAGE_TIME : PAGE_TIME);
          PageRows rows = new PageRows(source, call, end, checkWanted);
          try {
            // With a join, a page can end in the middle of a stored row. `skip` is the number of
            // that row's joined rows that earlier pages have returned.
            return rows.reply(decoded.run(rows, call.pieces().get(0).skip(), job.rowsMax()));
          } catch (PageRows.Stopped e) {
            throw e.refusal().asException();
          } finally {
            if (end.isExpired()) {
              fragment.isLong = true;
            }
          }
        };
    return job.readsCopies()
        ? new ReplicaReads(reads, replica, call).read(reader)
        : reads.read(
            replica,
            call.pieces().stream().map(piece -> new Call.Range(piece.keys(), job.homes())).toList(),
            view.at(),
            reader);
  }
}
