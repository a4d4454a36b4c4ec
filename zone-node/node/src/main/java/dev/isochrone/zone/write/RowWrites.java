package dev.isochrone.zone.write;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.health.traffic.TrafficMeter;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.FencedAnswers;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.RegionColumnDefaults;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.routing.RowSealer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Writes rows: on the local replica if it leads their partition, otherwise by forwarding the
 * request. Thread-safe; never blocks. No future that it returns completes exceptionally.
 */
public final class RowWrites {
  /** The staleness that the answer to a write reports. */
  private static final Optional<Duration> FRESH = Optional.of(Duration.ZERO);

  private final RowRouter router;
  private final WriteAdmission admission;
  private final Answers answers;
  private final TrafficMeter traffic;
  private final RowSealer sealer;
  private final IntSupplier formatLevel;
  private final FencedAnswers fenced;
  private final ReplicatedWrites replicated;
  private final LockQueue locks;

  public RowWrites(
      LocalNode localNode,
      RowRouter router,
      WriteAdmission admission,
      Answers answers,
      TrafficMeter traffic,
      MemoryBudget budget) {
    this.router = router;
    this.admission = admission;
    this.answers = answers;
    this.traffic = traffic;
    this.sealer = localNode.sealer();
    this.formatLevel = localNode.formatLevel();
    this.fenced = new FencedAnswers(router.localRegion(), localNode.fence());
    this.locks =
        new LockQueue(
            budget.lockBytes(),
            () ->
                new TransactionId(
                    answers.clock().issueAfter(HlcTimestamp.MIN, 1),
                    localNode.region().origin(),
                    localNode.node()));
    this.replicated =
        new ReplicatedWrites(
            router.localRegion(), router::directory, formatLevel, locks, budget.writeBytes());
  }

  public WriteAdmission admission() {
    return admission;
  }

  public ReplicatedWrites replicated() {
    return replicated;
  }

  public LockQueue locks() {
    return locks;
  }

  /**
   * Puts or deletes rows that share a partition key, in their home region; all of them or none. If
   * a key leaves its region column empty, the gateway fills it in and returns the complete key in
   * the answer.
   *
   * @param deadline the write is refused if the deadline expires before it is proposed
   */
  public CompletableFuture<Outcome<WriteAnswer>> write(WriteRequest request, TimeLimit deadline) {
    return RegionColumnDefaults.fill(router.directory(), request, router.localRegion())
        .map(writeRequest ->
            RegionColumnDefaults.withCompleteKey(
                writeRequest, locateAndWrite(writeRequest, deadline)))
        .orElseGet(() -> locateAndWrite(request, deadline));
  }

  private CompletableFuture<Outcome<WriteAnswer>> locateAndWrite(
      WriteRequest request, TimeLimit deadline) {
    List<RowWrite> rows = request.rows();
    List<LocatedRow> located = new ArrayList<>(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      Outcome<LocatedRow> row =
          router
              .locate(request.table(), rows.get(i).key(), request.header().routedBy())
              .flatMap(this::admitKey);
      if (row instanceof Outcome.Refused<LocatedRow> refused) {
        return refused(WriteCommandBuilder.withRowIndex(i, request, refused.refusal()));
      }
      located.add(((Outcome.Done<LocatedRow>) row).value());
    }
    // The condition that the row must exist is only for multi-master tables. Nodes of earlier
    // releases would ignore it, so it also needs the format feature.
    if (rows.stream().anyMatch(row -> row.condition() == Condition.Present.PRESENT)
        && (located.get(0).isHomed()
            || !FormatFeature.MULTI_MASTER_SQL.isOn(formatLevel.getAsInt()))) {
      return refused(
          Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              "the condition present needs a multi-master table, in a cluster that has controllers and has finalized its upgrade"));
    }
    return writeOrForward(located.get(0), LocatedRow.places(located), request, deadline);
  }

  /**
   * Refuses the key of a chunk, a row with a piece of a large value, until the cluster is upgraded.
   * A restore writes chunks, and earlier releases can't decode their keys.
   */
  private Outcome<LocatedRow> admitKey(LocatedRow row) {
    return (row.place().key().isChunk() && !FormatFeature.LARGE_VALUES.isOn(formatLevel.getAsInt()))
        ? Outcome.refused(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "large values need a cluster that has controllers and has finalized its upgrade"))
        : Outcome.done(row);
  }

  /**
   * Checks a write, and then proposes it if this node leads its partition. Otherwise it redirects
   * the caller or forwards the request.
   *
   * <p>A client whose write had an unknown outcome when the rows moved away repeats it at their
   * <b>former home</b>. There the write passes through the log with a home version that is frozen,
   * so it can't take effect. It only finds out whether an earlier attempt did.
   *
   * @param first the first row, by which the whole write is routed
   */
  private CompletableFuture<Outcome<WriteAnswer>> writeOrForward(
      LocatedRow first, List<RowPlace> places, WriteRequest request, TimeLimit deadline) {
    RequestHeader header = request.header();
    boolean isAtFormerHome = FormerHomeWrites.isAsked(router.localRegion(), first, header);
    LocatedRow row =
        isAtFormerHome ? FormerHomeWrites.asRouted(router.localRegion(), first, header) : first;
    Region home = row.home().region();
    Optional<PartitionReplica> leader = router.localLeader(row, home);
    // A block is a write whose rows share a partition, but not a partition key. If the check
    // refuses a block, the client writes its rows one by one. Only the leader may cause that: once
    // the leader refuses the block, it also refuses a delayed earlier attempt, which could
    // otherwise write the rows a second time. So a node that does not lead, and may not forward,
    // skips the check and only redirects the client.
    Optional<Refusal> refusal =
        request.isBlock() && header.noForward() && leader.isEmpty()
            ? Optional.empty()
            : WriteAdmission.checkRows(first, places, request);
    if (refusal.isEmpty()) {
      refusal = admission.checkRouting(row, header);
    }
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }

    if (leader.isEmpty()) {
      refusal = router.redirect(row, home, header);
      return refusal.isPresent()
          ? refused(refusal.get())
          : router.forward(row, home, request, deadline);
    }
    refusal =
        isAtFormerHome
            ? admission.checkAtFormerHome(first, row, leader.get())
            : admission.checkAtHome(row, header, leader.get());
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    traffic.onWrite(row.table(), places, header.callerRegion());
    int homeVersion = isAtFormerHome ? FormerHomeWrites.HOME_VERSION : row.homeVersion();
    return WriteCommandBuilder.build(row.table(), places, homeVersion, request, sealer)
        .fold(
            write -> replicated.write(leader.get(), row, request.concern(), write, deadline),
            FutureOutcomes::<Version>refused)
        .thenApply(written -> answer(row, header, written, isAtFormerHome));
  }

  /**
   * Builds the answer to a write that the log has decided. It checks that the region's lease still
   * held after the write. It decrypts (opens) the current row that the refusal of a failed
   * condition contains, if that row belongs to a subject. At a former home, the refusal for the
   * frozen home version becomes "never written".
   */
  private Outcome<WriteAnswer> answer(
      LocatedRow row, RequestHeader header, Outcome<Version> written, boolean isAtFormerHome) {
    Outcome<Version> outcome = fenced.afterWrite(row, written);
    if (outcome instanceof Outcome.Refused<Version> refused) {
      Refusal opened = sealer.openCurrentRow(row.place().key(), refused.refusal());
      return Outcome.refused(isAtFormerHome ? FormerHomeWrites.verdict(opened) : opened);
    }
    return outcome.map(
        version -> new WriteAnswer(answers.header(row, header, Optional.of(version), FRESH)));
  }
}
