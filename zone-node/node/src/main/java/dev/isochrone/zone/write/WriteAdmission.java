package dev.isochrone.zone.write;

import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.FencedAnswers;
import dev.isochrone.zone.routing.FirstCopy;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.ReplicaStaleness;
import dev.isochrone.zone.routing.RowRouter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a write may enter a log. Every command that writes rows passes these checks, in
 * this order, and the first refusal counts:
 *
 * <ol>
 *   <li>{@link #checkRows}, for the rows of one command;
 *   <li>{@link #checkRouting}, on each node that the write passes;
 *   <li>{@link #checkAtHome} or {@link #checkAtFormerHome}, on the leader.
 * </ol>
 *
 * <p>A refusal is certain, because nothing was proposed. Admission promises nothing: apply checks
 * the routing again, and {@link FencedAnswers} checks after the write that the region lease still
 * holds. Thread-safe; never blocks.
 */
public final class WriteAdmission {
  private static final Refusal DEFINED =
      Refusal.later(
          RefusalCode.NOT_READY,
          "SQL has just defined the table, and the caller's node does not know that yet",
          Duration.ofMillis(100));

  private static final Refusal BEFORE_COMMIT =
      Refusal.later(
          RefusalCode.CLOCK_BEHIND,
          "the leader's clock is behind the last migration or load of the table; check the servers' clocks",
          Duration.ofMillis(100));

  private final RowRouter router;
  private final FirstCopy firstCopy;
  private final FencedAnswers fenced;
  private final HybridClock clock;

  public WriteAdmission(
      LocalNode localNode, RowRouter router, ReplicaStaleness staleness, HybridClock clock) {
    this.router = router;
    this.firstCopy = new FirstCopy(router, staleness);
    this.fenced = new FencedAnswers(router.localRegion(), localNode.fence());
    this.clock = clock;
  }

  /**
   * Refuses a write of several rows unless they are distinct and share one partition key and one
   * home. If the request is marked as a <b>block</b>, its rows need only share their home and
   * partition.
   *
   * @param places the places of the request's rows, in their order
   */
  static Optional<Refusal> checkRows(
      LocatedRow first, List<RowPlace> places, WriteRequest request) {
    if (places.size() == 1) {
      return Optional.empty();
    }
    TableSpec table = first.table();
    Outcome<Bytes> partitionKey =
        request
            .rows()
            .get(0)
            .key()
            .in(table)
            .map(key -> KeyTuple.encode(key.prefix(table.partitionKeyColumns())));
    if (partitionKey instanceof Outcome.Refused<Bytes> refused) {
      return Optional.of(refused.refusal());
    }
    Bytes prefix = ((Outcome.Done<Bytes>) partitionKey).value();
    Home home = places.get(0).home();
    Set<StoredKey> storedKeys = new HashSet<>();
    for (int i = 0; i < places.size(); i++) {
      RowPlace rowPlace = places.get(i);
      // No encoded component is a prefix of another, so equal prefixes mean equal components.
      if (!request.isBlock() && !rowPlace.key().tuple().startsWith(prefix)) {
        return invalid(
            i, "has another partition key than row[0]; all rows of a write must share one");
      }
      if (!rowPlace.home().equals(home)) {
        return invalid(i, "has another home than row[0]; all rows of a write must share one");
      }
      if (!storedKeys.add(rowPlace.key())) {
        return invalid(i, "has the same key as an earlier row of this write");
      }
    }
    return request.isBlock() ? checkBlock(first, places, request) : Optional.empty();
  }

  /**
   * Refuses a block whose rows are in several partitions, or that has a condition or a write
   * concern other than {@code home}. Conditions and concerns let the first row stand for all rows
   * of a write, which works only if these share one partition key.
   */
  private static Optional<Refusal> checkBlock(
      LocatedRow first, List<RowPlace> places, WriteRequest request) {
    Layout layout = first.directory().region(first.home().region()).orElseThrow().layout();
    int partition = layout.owner(first.place().slot()).id();
    for (int i = 0; i < places.size(); i++) {
      if (layout.owner(places.get(i).slot()).id() != partition) {
        return invalid(i, "has another partition than row[0]; all rows of a block must share one");
      } else if (request.rows().get(i).condition() != Condition.None.NONE
          || !request.concern().equals(WriteConcern.HOME)) {
        return invalid(i, "a block takes no condition and no write concern; write the row alone");
      }
    }
    return Optional.empty();
  }

  /**
   * Refuses a write whose home is another region that is being removed or was declared lost, or
   * whose caller and this node disagree about its home.
   */
  public Optional<Refusal> checkRouting(LocatedRow row, RequestHeader header) {
    return router.isDepartingPeer(row.home().region(), row)
        ? Optional.of(DepartureRefusals.HOME_MOVING)
        : row.checkRouting(header);
  }

  /**
   * Refuses a write unless the leader has all earlier versions of the row, no failover can have
   * taken the row from this region, and the table takes plain writes now.
   *
   * <p>It also refuses a write that a former home may have applied. That is possible if the caller
   * names no home, so that an earlier attempt may have been forwarded there, and the caller's
   * session is older than the move.
   */
  public Optional<Refusal> checkAtHome(
      LocatedRow row, RequestHeader header, PartitionReplica leader) {
    return checkAtHome(row, leader)
        .or(row.table()::checkWritable)
        .or(() -> checkPlain(row.table()))
        .or(() -> row.checkSessionAfterMove(header, leader, clock.offsetMax()));
  }

  /**
   * Refuses a plain write, one outside a transaction, to a table with homes that SQL defines. A
   * node that knew the definition would have turned the write into a transaction, so the caller's
   * node is behind.
   */
  private static Optional<Refusal> checkPlain(TableSpec table) {
    return (table.attributes().hasDefinition() && !table.isMultiMaster())
        ? Optional.of(DEFINED)
        : Optional.empty();
  }

  /**
   * Refuses a write unless the leader has all earlier versions of the row, and no failover can have
   * taken the row. It suffices for a caller that never repeats a write at another home.
   */
  public Optional<Refusal> checkAtHome(LocatedRow row, PartitionReplica leader) {
    return firstCopy
        .checkWrite(row, leader)
        .or(() -> row.checkOwned(leader))
        .or(() -> fenced.check(row))
        .or(() -> advanceClock(row.table()));
  }

  /**
   * Moves the clock past the last step of the table's staged commit or load. Other nodes' clocks
   * have dated that step, and no later write may get an earlier time. It refuses the write if the
   * step is too far ahead for this clock to follow.
   */
  private Optional<Refusal> advanceClock(TableSpec table) {
    HlcTimestamp step = new Visibility(table).lastStep();
    return (step.isAfter(clock.latest())
            && clock.observe(new ClockReading(step)) instanceof ObserveResult.TooFarAhead)
        ? Optional.of(BEFORE_COMMIT)
        : Optional.empty();
  }

  /**
   * Refuses a question about earlier attempts that the leader can't answer yet. If rows move while
   * the outcome of a write is unknown, the client repeats the write at the former home, only to
   * learn whether an earlier attempt took effect there ({@link FormerHomeWrites}).
   *
   * @param current the row with its present home
   * @param asRouted the row with this region as its home
   */
  Optional<Refusal> checkAtFormerHome(
      LocatedRow current, LocatedRow asRouted, PartitionReplica leader) {
    return FormerHomeWrites.checkFrozen(router.localRegion(), current, leader.metadata())
        .or(() -> fenced.check(asRouted));
  }

  private static Optional<Refusal> invalid(int i, String problem) {
    return Optional.of(Refusal.of(RefusalCode.INVALID_REQUEST, "row[" + i + "]: " + problem));
  }
}
