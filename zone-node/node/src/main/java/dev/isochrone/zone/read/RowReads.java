package dev.isochrone.zone.read;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.health.traffic.TrafficMeter;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.FencedAnswers;
import dev.isochrone.zone.routing.FirstCopy;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.RegionColumnDefaults;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.routing.TableLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads rows: from a local replica if the level of consistency allows it, otherwise from a leader.
 * Thread-safe; never blocks. No future that it returns completes exceptionally.
 */
public final class RowReads {
  private final RowRouter router;
  private final LocalReplicas replicas;
  private final ReplicaStaleness replicaStaleness;
  private final Answers answers;
  private final TrafficMeter traffic;
  private final ResponseBatch responseBatch;
  private final FencedAnswers fenced;
  private final FirstCopy firstCopy;
  private final LocalRowReader rows;
  private final FollowerReads followerReads;
  private final RegionReads regionReads;

  public RowReads(
      LocalNode localNode,
      RowRouter router,
      LocalReplicas replicas,
      ReplicaStaleness replicaStaleness,
      Answers answers,
      TrafficMeter traffic,
      ResponseBatch responseBatch) {
    this.router = router;
    this.replicas = replicas;
    this.replicaStaleness = replicaStaleness;
    this.answers = answers;
    this.traffic = traffic;
    this.responseBatch = responseBatch;
    this.fenced = new FencedAnswers(router.localRegion(), localNode.fence());
    this.firstCopy = new FirstCopy(router, replicaStaleness);
    this.rows = new LocalRowReader(localNode.sealer());
    this.followerReads = new FollowerReads(router, replicas, replicaStaleness);
    this.regionReads = new RegionReads(router, this::read);
  }

  /** Reads one row with the requested consistency. */
  public CompletableFuture<Outcome<ReadAnswer>> read(ReadRequest request, TimeLimit deadline) {
    CompletableFuture<Outcome<ReadAnswer>> answer = new CompletableFuture<>();
    readAll(
        List.of(new PendingRead(request, deadline)), (index, outcome) -> answer.complete(outcome));
    return answer;
  }

  /**
   * A read request with its deadline.
   *
   * @param deadline limits the wait for another node if the read is forwarded
   */
  public record PendingRead(ReadRequest request, TimeLimit deadline) {}

  /** Receives the result of each read of a batch by its index, on any thread. */
  public interface ReadCallback {
    void onResult(int index, Outcome<ReadAnswer> outcome);
  }

  /**
   * Reads the rows of one batch, each with its own deadline. Reads that need the same leadership
   * confirmation share one round, which starts after this call.
   */
  public void readAll(List<PendingRead> pendingReads, ReadCallback callback) {
    Directory directory = router.directory();
    List<LeaderRead> waiting = new ArrayList<>();
    for (int i = 0; i < pendingReads.size(); i++) {
      PendingRead pending = withCompleteKey(directory, pendingReads.get(i));
      ReadRequest request = pending.request();
      Outcome<LocatedRow> located =
          router.locate(request.table(), request.key(), request.header().routedBy());
      if (located instanceof Outcome.Refused<LocatedRow> refused) {
        callback.onResult(i, refused.as());
      } else {
        Optional<LeaderRead> leaderRead =
            startRead(i, ((Outcome.Done<LocatedRow>) located).value(), pending, callback);
        leaderRead.ifPresent(waiting::add);
      }
    }
    // Usually all reads have the same partition and level, so that one round is enough.
    while (!waiting.isEmpty()) {
      LeaderRead first = waiting.get(0);
      List<LeaderRead> round = new ArrayList<>(waiting.size());
      waiting.removeIf(read -> read.canShareRoundWith(first) && round.add(read));
      confirm(first, round, callback);
    }
  }

  private PendingRead withCompleteKey(Directory directory, PendingRead read) {
    return RegionColumnDefaults.fill(directory, read.request(), router.localRegion())
        .map(complete -> new PendingRead(complete, read.deadline()))
        .orElse(read);
  }

  /** A read on the local leader that waits for leadership confirmation. */
  private record LeaderRead(
      int index, LocatedRow row, ReadRequest request, PartitionReplica replica) {
    boolean canShareRoundWith(LeaderRead other) {
      return replica == other.replica && level() == other.level();
    }

    Consistency level() {
      return request.levelFor(row.table()).consistency();
    }
  }

  private void confirm(LeaderRead first, List<LeaderRead> round, ReadCallback callback) {
    var unused =
        first
            .replica()
            .confirmLeadership(first.level())
            .thenAccept(
                refusal ->
                    responseBatch.run(
                        () -> round.forEach(read -> serveDecided(read, refusal, callback))));
  }

  /** Waits for a prepare that writes the row, because other partitions may show its commit. */
  private void serveDecided(LeaderRead read, Optional<Refusal> refusal, ReadCallback callback) {
    List<OpenTransactions.Prepared> writers =
        read.replica().transactions().writing(read.row().place().key());
    if (refusal.isPresent() || writers.isEmpty()) {
      serve(read, refusal, callback);
    } else {
      var unused =
          read.replica().awaitDecided(writers).thenAccept(locked -> serve(read, locked, callback));
    }
  }

  private void serve(LeaderRead read, Optional<Refusal> refusal, ReadCallback callback) {
    callback.onResult(
        read.index(),
        refusal.isPresent()
            ? Outcome.refused(refusal.get())
            : fenced.afterRead(
                read.row(),
                read(read.row(), read.request(), read.replica(), /* confirmed= */ true)));
  }

  /**
   * Starts a read: answers it, forwards it, or returns it if it must wait for a leadership
   * confirmation.
   */
  private Optional<LeaderRead> startRead(
      int index, LocatedRow row, PendingRead pendingRead, ReadCallback callback) {
    ReadRequest request = pendingRead.request();
    ReadLevel readLevel = request.levelFor(row.table());
    Consistency level = readLevel.consistency();
    Optional<Refusal> refusal = replicaStaleness.validateSession(request.header(), readLevel);
    if (refusal.isEmpty() && level != Consistency.EVENTUAL) {
      refusal = row.checkNotBehind(request.header());
    }
    if (refusal.isPresent()) {
      callback.onResult(index, Outcome.refused(refusal.get()));
      return Optional.empty();
    }
    switch (level) {
      case EVENTUAL -> {
        if (row.isNotCopiedTo(router.localRegion())) {
          return startLeaderRead(row.home().region(), index, row, pendingRead, callback);
        } else if (needsNeighbour(row, request)) {
          return startLeaderRead(router.localRegion(), index, row, pendingRead, callback);
        }
        callback.onResult(index, readLocal(row, request));
        return Optional.empty();
      }
      case STRONG, LEASED -> {
        if (row.isHomed()) {
          return startLeaderRead(row.home().region(), index, row, pendingRead, callback);
        }
        callback.onResult(index, Outcome.refused(TableLookup.noSingleHome(row.table(), level)));
        return Optional.empty();
      }
      case REGION_STRONG -> {
        Region servingRegion =
            router
                .directory()
                .servingRegion(row.table(), row.home().region(), router.localRegion());
        return startLeaderRead(servingRegion, index, row, pendingRead, callback);
      }
      case BOUNDED_STALENESS, SESSION -> {
        return startFollowerRead(index, row, pendingRead, callback);
      }
      case REGIONS -> {
        var unused =
            regionReads
                .read(row, request, pendingRead.deadline())
                .thenAccept(outcome -> callback.onResult(index, outcome));
        return Optional.empty();
      }
    }
    throw new AssertionError(level);
  }

  /**
   * Reads from the local replica if it is fresh enough, otherwise from the leader in the home
   * region.
   */
  private Optional<LeaderRead> startFollowerRead(
      int index, LocatedRow row, PendingRead pendingRead, ReadCallback callback) {
    ReadRequest request = pendingRead.request();
    if (!row.isHomed() && needsNeighbour(row, request)) {
      return startLeaderRead(router.localRegion(), index, row, pendingRead, callback);
    }
    Optional<Outcome<ReadAnswer>> localAnswer =
        followerReads.tryRead(
            row, request, replica -> read(row, request, replica, /* confirmed= */ false));
    // A caller that routes by a former home gets NOT_HOME, which makes it fetch the directory.
    boolean cannotForward =
        request.header().noForward()
            && !row.home().region().equals(router.localRegion())
            && !row.hasMovedSince(request.header());
    if (localAnswer.isEmpty() && row.isHomed() && !cannotForward) {
      return startLeaderRead(row.home().region(), index, row, pendingRead, callback);
    }
    callback.onResult(
        index, localAnswer.orElseGet(() -> Outcome.refused(followerReads.notCaughtUp(row))));
    return Optional.empty();
  }

  /** Whether this region's copy of the row is on other nodes, and the read may go there. */
  private boolean needsNeighbour(LocatedRow row, ReadRequest request) {
    return !request.header().noForward()
        && replicas.findReadable(row.partition().id()).isEmpty()
        && router.checkResidency(row.table()).isEmpty();
  }

  /** Starts a read on the leader of the row's partition in the given region. */
  private Optional<LeaderRead> startLeaderRead(
      Region region, int index, LocatedRow row, PendingRead pendingRead, ReadCallback callback) {
    ReadRequest request = pendingRead.request();
    Optional<PartitionReplica> replica = router.localLeader(row, region);
    if (replica.isPresent()) {
      return Optional.of(new LeaderRead(index, row, request, replica.get()));
    }
    Optional<Refusal> redirect = router.redirect(row, region, request.header());
    if (redirect.isPresent()) {
      callback.onResult(index, Outcome.refused(redirect.get()));
    } else {
      var unused =
          router
              .forward(row, region, request, pendingRead.deadline())
              .thenAccept(outcome -> callback.onResult(index, outcome));
    }
    return Optional.empty();
  }

  private Outcome<ReadAnswer> readLocal(LocatedRow row, ReadRequest request) {
    Optional<Refusal> refusal = router.checkResidency(row.table());
    if (refusal.isPresent()) {
      // Without a local copy, "no row" would be a wrong answer.
      return Outcome.refused(refusal.get());
    }
    Optional<PartitionReplica> replica = replicas.findReadable(row.partition().id());
    return replica.isEmpty()
        ? Outcome.refused(Refusal.notLeader(router.localRegion(), Optional.empty()))
        : read(row, request, replica.get(), /* confirmed= */ false);
  }

  private Outcome<ReadAnswer> read(
      LocatedRow row, ReadRequest request, PartitionReplica replica, boolean confirmed) {
    Optional<Refusal> incomplete = firstCopy.checkRead(row, replica);
    boolean isAtHome = confirmed && router.isLocal(row.home().region());
    if (incomplete.isEmpty() && isAtHome) {
      incomplete =
          row.checkOwned(replica)
              .or(() -> replicaStaleness.checkSession(row, request.header(), replica));
    }
    if (incomplete.isPresent()) {
      return Outcome.refused(incomplete.get());
    }
    traffic.onRead(row.place());
    // Computed before the read: changes that arrive in between only make the row fresher than
    // reported.
    Optional<Duration> staleness = replicaStaleness.staleness(row, replica, confirmed);
    Outcome<LocalRowReader.RowContent> read =
        isAtHome ? rows.readAtHome(row, replica) : rows.read(row, replica);
    return read.map(
        content ->
            content.toAnswer(answers.header(row, request.header(), content.version(), staleness)));
  }
}
