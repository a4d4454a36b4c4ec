package dev.isochrone.zone.read;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.server.WaitingThread;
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
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.RegionColumnDefaults;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.routing.TableLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads single rows. The level of consistency decides who serves a read:
 *
 * <pre>
 *   strong, leased               the leader in the row's home
 *   region-strong                the leader in this region, or in one that has a copy
 *   eventual                     the local replica
 *   bounded staleness, session   the local replica if it is fresh enough, else the home's leader
 *   snapshot, as of              the history of this region's copy, else the home's leader
 *   regions                      several regions, whose answers are merged
 * </pre>
 *
 * <p>Before a leader answers, it gets a <b>confirmation</b> that it still leads. A read that this
 * node can't serve is forwarded, or refused with a redirect.
 *
 * <p>Thread-safe; blocks only a {@link WaitingThread}: a thread that would otherwise just wait for
 * this request. No future that it returns completes exceptionally.
 */
public final class RowReads {
  private final RowRouter router;
  private final LocalReplicas replicas;
  private final ReplicaStaleness replicaStaleness;
  private final Answers answers;
  private final TrafficMeter traffic;
  private final ResponseBatch responseBatch;

  /**
   * Checks the region lease after a read at the home, so that a region that may have been failed
   * over answers nothing.
   */
  private final FencedAnswers fenced;

  /** Refuses reads while this region has not yet received its first copy of the rows. */
  private final FirstCopy firstCopy;

  private final LocalRowReader rows;
  private final FollowerReads followerReads;
  private final RegionReads regionReads;
  private final Moments moments;
  private final PastReads pastReads;
  private final Executor disk;

  public RowReads(
      LocalNode localNode,
      RowRouter router,
      LocalReplicas replicas,
      ReplicaStaleness replicaStaleness,
      Answers answers,
      TrafficMeter traffic,
      ResponseBatch responseBatch,
      Executor disk) {
    this.disk = disk;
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
    this.moments = new Moments(router, replicaStaleness, answers.clock());
    this.pastReads =
        new PastReads(replicas, moments, localNode.sealer(), answers, new HistoryThreads(disk));
  }

  /** Reads one row with the requested consistency. */
  public CompletableFuture<Outcome<ReadAnswer>> read(ReadRequest request, TimeLimit deadline) {
    CompletableFuture<Outcome<ReadAnswer>> answer = new CompletableFuture<>();
    readAll(
        List.of(new PendingRead(request, deadline)), (index, outcome) -> answer.complete(outcome));
    return answer;
  }

  /**
   * Reads a row whose place the caller has just found in this directory. The calling thread must be
   * free to read the disk.
   */
  public CompletableFuture<Outcome<ReadAnswer>> read(
      Directory directory, RowPlace place, PendingRead pending) {
    ReadRequest request = pending.request();
    CompletableFuture<Outcome<ReadAnswer>> answer = new CompletableFuture<>();
    ReadCallback callback = (index, outcome) -> answer.complete(outcome);
    try {
      TableSpec table =
          TableLookup.find(
                  directory, router.localRegion(), request.table(), request.header().routedBy())
              .orThrow();
      LocatedRow row = router.locate(directory, table, place);
      new DiskGets(disk, responseBatch, callback)
          .serveNow(0, () -> readAlone(0, row, pending, callback));
      return answer;
    } catch (RefusedException e) {
      return refused(e.refusal());
    }
  }

  /**
   * Lists the versions of a row, if this node leads its home partition. A strong read comes first,
   * so the list has every acknowledged write.
   */
  public CompletableFuture<Outcome<VersionPage>> listVersions(
      VersionsRequest request, TimeLimit deadline) {
    ReadRequest strong =
        withCompleteKey(router.directory(), new PendingRead(request.asStrongRead(), deadline))
            .request();
    try {
      LocatedRow row = router.locate(strong).orThrow();
      Optional<Refusal> refusal = Moments.check(row.table());
      if (refusal.isPresent()) {
        return refused(refusal.get());
      }
      return read(strong, deadline)
          .thenCompose(read ->
              read.fold(
                  answer -> pastReads.list(row, request, answer.header()),
                  FutureOutcomes::refused));
    } catch (RefusedException e) {
      return refused(e.refusal());
    }
  }

  public Moments moments() {
    return moments;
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
    DiskGets fromDisk = new DiskGets(disk, responseBatch, callback);
    for (int i = 0; i < pendingReads.size(); i++) {
      PendingRead pending = withCompleteKey(directory, pendingReads.get(i));
      ReadRequest request = pending.request();
      Outcome<LocatedRow> located = router.locate(request);
      if (located instanceof Outcome.Refused<LocatedRow> refused) {
        callback.onResult(i, refused.as());
      } else {
        int index = i;
        LocatedRow row = ((Outcome.Done<LocatedRow>) located).value();
        if (startsOnDisk(row, request)) {
          fromDisk.add(index, () -> readAlone(index, row, pending, callback));
        } else {
          startRead(index, row, pending, callback).ifPresent(waiting::add);
        }
      }
    }
    fromDisk.start();
    // Usually all reads have the same partition and level, so that one round is enough.
    while (!waiting.isEmpty()) {
      LeaderRead first = waiting.get(0);
      List<LeaderRead> round = new ArrayList<>(waiting.size());
      waiting.removeIf(read -> read.canShareRoundWith(first) && round.add(read));
      confirm(first, round, callback);
    }
  }

  private void readAlone(int index, LocatedRow row, PendingRead pending, ReadCallback callback) {
    startRead(index, row, pending, callback)
        .ifPresent(read -> confirm(read, List.of(read), callback));
  }

  /**
   * Whether a read tries the local replica at once, without a confirmation of leadership, and the
   * row is not in memory.
   */
  private boolean startsOnDisk(LocatedRow row, ReadRequest request) {
    return switch (request.levelFor(row.table()).consistency()) {
      case EVENTUAL, BOUNDED_STALENESS, SESSION ->
          replicas
              .findReadable(row.partition().id())
              .filter(replica -> replica.store().needsDisk(row.place().key()))
              .isPresent();
      default -> false;
    };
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

    /**
     * Whether serving the read may block on the disk. That is so if the row is not in memory. It is
     * also so while a staged commit writes a patch into the table, because a strong read then gets
     * the row from the history, without the patch.
     */
    boolean needsDisk() {
      return row.table().patchedSince().isPresent() || replica.store().needsDisk(row.place().key());
    }

    Consistency level() {
      return request.levelFor(row.table()).consistency();
    }
  }

  private void confirm(LeaderRead first, List<LeaderRead> round, ReadCallback callback) {
    var _ =
        WaitingThread.resume(first.replica().confirmLeadership(first.level()))
            .thenAccept(refusal -> responseBatch.run(() -> serveAll(round, refusal, callback)));
  }

  /**
   * Serves the reads of a round after its confirmation, or refuses them all. A read that needs the
   * disk moves to the disk's threads, unless the present thread waits for this request anyway.
   */
  private void serveAll(List<LeaderRead> round, Optional<Refusal> refusal, ReadCallback callback) {
    DiskGets fromDisk = new DiskGets(disk, responseBatch, callback);
    for (LeaderRead read : round) {
      if (refusal.isEmpty() && WaitingThread.admitRead()) {
        fromDisk.serveNow(read.index(), () -> serveDecided(read, refusal, callback));
      } else if (refusal.isEmpty() && read.needsDisk()) {
        fromDisk.add(read.index(), () -> serveDecided(read, refusal, callback));
      } else {
        serveDecided(read, refusal, callback);
      }
    }
    fromDisk.start();
  }

  /**
   * Serves a read once the prepared transactions that write its row are decided. Such a transaction
   * may have committed already, and other partitions may already show its writes. Without the wait,
   * a caller could see the transaction there, and then miss it here.
   *
   * @param refusal present if the confirmation of leadership has failed
   */
  private void serveDecided(LeaderRead read, Optional<Refusal> refusal, ReadCallback callback) {
    List<OpenTransactions.Prepared> writers =
        read.replica().transactions().writing(read.row().place().key());
    if (refusal.isPresent()) {
      serve(read, refusal, callback);
    } else {
      var _ =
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
    // Refuses a caller that knows of a move of homes which this node does not know yet. This node
    // might otherwise serve the read at the row's former home.
    if (refusal.isEmpty() && level != Consistency.EVENTUAL) {
      refusal = row.checkNotBehind(request.header());
    }
    if (refusal.isPresent()) {
      callback.onResult(index, Outcome.refused(refusal.get()));
      return Optional.empty();
    }
    return switch (level) {
      case EVENTUAL -> {
        // The local replica answers, with two exceptions. If the table limits its copies and this
        // region has none, the read goes to the leader in the home. If this region's copy is on
        // other nodes, it goes to the leader in this region.
        if (row.isNotCopiedTo(router.localRegion())) {
          yield startLeaderRead(row.home().region(), index, row, pendingRead, callback);
        } else if (needsNeighbour(row, request)) {
          yield startLeaderRead(router.localRegion(), index, row, pendingRead, callback);
        }
        callback.onResult(index, readLocal(row, request));
        yield Optional.empty();
      }
      case STRONG, LEASED -> {
        if (row.isHomed()) {
          yield startLeaderRead(row.home().region(), index, row, pendingRead, callback);
        }
        callback.onResult(index, Outcome.refused(TableLookup.noSingleHome(row.table(), level)));
        yield Optional.empty();
      }
      case REGION_STRONG -> {
        Region servingRegion =
            router
                .directory()
                .servingRegion(row.table(), row.home().region(), router.localRegion());
        yield startLeaderRead(servingRegion, index, row, pendingRead, callback);
      }
      case BOUNDED_STALENESS, SESSION -> startFollowerRead(index, row, pendingRead, callback);
      case SNAPSHOT, AS_OF -> {
        var _ = readPast(row, pendingRead).thenAccept(past -> callback.onResult(index, past));
        yield Optional.empty();
      }
      case REGIONS -> {
        var _ =
            regionReads
                .read(row, request, pendingRead.deadline())
                .thenAccept(outcome -> callback.onResult(index, outcome));
        yield Optional.empty();
      }
    };
  }

  /**
   * Reads from the local replica if it is fresh enough, otherwise from the leader in the home
   * region.
   */
  private Optional<LeaderRead> startFollowerRead(
      int index, LocatedRow row, PendingRead pendingRead, ReadCallback callback) {
    ReadRequest request = pendingRead.request();
    if (!row.isHomed()
        && (replicas.findReadable(row.partition().id()).isEmpty()
            || !router.isLocal(row.home().region()))) {
      // The row is of a multi-master table, so its "home" is only the region that serves it. If
      // that is another region, or if this node has no replica, this node has no copy that could
      // catch up. The leader in the serving region answers instead.
      return startLeaderRead(row.home().region(), index, row, pendingRead, callback);
    }
    Optional<Outcome<ReadAnswer>> localAnswer =
        followerReads.tryRead(
            row, request, replica -> read(row, request, replica, /* confirmed= */ false));
    if (localAnswer.isEmpty() && row.isHomed() && mayGoHome(row, request)) {
      return startLeaderRead(row.home().region(), index, row, pendingRead, callback);
    }
    callback.onResult(
        index, localAnswer.orElseGet(() -> Outcome.refused(followerReads.notCaughtUp(row))));
    return Optional.empty();
  }

  /**
   * Whether a read that the local copy can't serve may be passed to the home's leader. That is
   * false only if the caller forbids forwarding and the home is another region. But a caller that
   * routes by a former home is passed on anyway: it then gets {@code NOT_HOME}, which makes it
   * fetch the directory.
   */
  private boolean mayGoHome(LocatedRow row, ReadRequest request) {
    return !request.header().noForward()
        || router.isLocal(row.home().region())
        || row.hasMovedSince(request.header());
  }

  /**
   * Reads the past from this region's copy, otherwise from the leader in the home region. Each
   * replica has its own history, so only that leader's refusal is final.
   */
  private CompletableFuture<Outcome<ReadAnswer>> readPast(LocatedRow row, PendingRead read) {
    ReadRequest request = read.request();
    Optional<Refusal> refusal = moments.check(row.table(), request.levelFor(row.table()).moment());
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    Region home = row.home().region();
    return readPastNearby(row, read)
        .thenCompose(near -> {
          // The nearby result is final if it is an answer, or if this node is the home's leader
          // itself.
          if (near instanceof Outcome.Done || router.localLeader(row, home).isPresent()) {
            return CompletableFuture.completedFuture(near);
          }
          return mayGoHome(row, request)
              ? passOn(home, row, read)
              : refused(followerReads.notCaughtUp(row));
        });
  }

  /**
   * Reads the past within this region: from this node's replica, or else at the region's leader. It
   * is refused if the region has no copy of the row, or if the replica still lacks its first rows.
   */
  private CompletableFuture<Outcome<ReadAnswer>> readPastNearby(LocatedRow row, PendingRead read) {
    Region region = router.localRegion();
    if (!row.directory().holds(row.table(), row.home().region(), region)) {
      return refused(followerReads.notCaughtUp(row));
    } else if (needsNeighbour(row, read.request())) {
      return passOn(region, row, read);
    }
    Optional<PartitionReplica> replica = replicas.findReadable(row.partition().id());
    if (replica.isEmpty()) {
      return refused(followerReads.notCaughtUp(row));
    }
    Optional<Refusal> incomplete = firstCopy.checkRead(row, replica.get());
    if (incomplete.isPresent()) {
      return refused(incomplete.get());
    }
    traffic.onRead(row.place());
    return pastReads.read(row, read.request(), replica.get());
  }

  /** Whether this region's copy of the row is on other nodes, and the read may go there. */
  private boolean needsNeighbour(LocatedRow row, ReadRequest request) {
    return !request.header().noForward()
        && replicas.findReadable(row.partition().id()).isEmpty()
        && row.mayBeIn(router.localRegion());
  }

  /** Starts a read on the leader of the row's partition in the given region. */
  private Optional<LeaderRead> startLeaderRead(
      Region region, int index, LocatedRow row, PendingRead pendingRead, ReadCallback callback) {
    ReadRequest request = pendingRead.request();
    Optional<PartitionReplica> replica = router.localLeader(row, region);
    if (replica.isPresent()) {
      return Optional.of(new LeaderRead(index, row, request, replica.get()));
    }
    var _ =
        passOn(region, row, pendingRead).thenAccept(outcome -> callback.onResult(index, outcome));
    return Optional.empty();
  }

  /** Forwards a read to the leader in a region, or redirects its caller there. */
  private CompletableFuture<Outcome<ReadAnswer>> passOn(
      Region region, LocatedRow row, PendingRead read) {
    Optional<Refusal> redirect = router.redirect(row, region, read.request().header());
    return redirect.isPresent()
        ? refused(redirect.get())
        : router.forward(row, region, read.request(), read.deadline());
  }

  private Outcome<ReadAnswer> readLocal(LocatedRow row, ReadRequest request) {
    Optional<Refusal> refusal = router.checkResidency(row);
    if (refusal.isPresent()) {
      // Without a local copy, "no row" would be a wrong answer.
      return Outcome.refused(refusal.get());
    }
    Optional<PartitionReplica> replica = replicas.findReadable(row.partition().id());
    return replica.isEmpty()
        ? Outcome.refused(Refusal.notLeader(router.localRegion(), Optional.empty()))
        : read(row, request, replica.get(), /* confirmed= */ false);
  }

  /**
   * Reads a row from a local replica, and states its staleness.
   *
   * <p>A confirmed leader in the row's home promises the newest version, so it makes further
   * checks. {@code checkOwned} refuses if the partition may not serve the row as its home now.
   * {@code checkSession} refuses if the session has seen a later move of homes and writes that this
   * leader lacks, because one of those could be a write at the row's next home. And {@code
   * hiddenFrom} hides the patch of a staged commit from strong and leased reads until the patch is
   * published, so that they never see a part of it.
   *
   * @param confirmed whether the replica has just confirmed that it leads
   */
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
        isAtHome
            ? rows.readAtHome(
                row, replica, new Visibility(row.table()).hiddenFrom(request.levelFor(row.table())))
            : rows.read(row, replica);
    return read.map(content ->
        content.toAnswer(answers.header(row, request.header(), content.version(), staleness)));
  }
}
