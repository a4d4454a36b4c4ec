package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the promise of {@code survive = 'region'}: a commit that writes such a table is
 * acknowledged only when no failover would lose it. Never blocks.
 *
 * <p>A commit over regions has usually left its writes with the standbys before it committed, as
 * <b>intents</b>: copies that a standby keeps for the case that it inherits the rows. Any other
 * commit waits until its region's standbys have resolved its time, that is, have all versions up to
 * it. The commit waits only after its partitions have applied it, because while it is prepared it
 * holds the resolved timestamp below that time.
 *
 * @param limit gives the end of a wait that begins now
 * @param mayRepeat false once the caller has given up
 */
record Survival(
    Calls calls, RoundTrips trips, Supplier<TimeLimit> limit, BooleanSupplier mayRepeat) {
  /** Long enough for the controllers to replace a standby. */
  static final Duration WAIT_MAX = Duration.ofSeconds(30);

  /**
   * The limit of one call. A call waits for the regions that are standbys when it arrives, so with
   * short calls the wait soon turns to a new standby.
   */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(2);

  /**
   * Whether a commit writes a table with {@code survive = 'region'}. A share is one partition's
   * part of the commit, and its samples are one written row of each table.
   *
   * @throws RefusedException no other region may inherit one of its rows
   */
  static boolean isRequired(Routes routes, Collection<CommitPlan.Share> shares)
      throws RefusedException {
    boolean survives = false;
    for (CommitPlan.Share share : shares) {
      for (Mutation write : share.samples()) {
        if (routes.table(write.key().tableId()).attributes().survivesRegion()) {
          LocatedRow row = routes.locate(write.key());
          Checks.require(
              new Standbys(routes.directory()).checkHeir(row.table(), row.home().region()));
          survives = true;
        }
      }
    }
    return survives;
  }

  /**
   * Waits until the standbys have what each partition has written at these times. It returns at
   * once if the commit writes no such table, or has left intents for all its writes.
   */
  Step<?> await(CommitPlan plan, Map<OriginPartition, HlcTimestamp> stamps) {
    if (!plan.mustSurvive() || plan.hasAllIntents()) {
      return Step.OK;
    }
    TimeLimit end = limit.get();
    HlcTimestamp last = stamps.values().stream().reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    Call call = new Call.AwaitSurvival(last, plan.deciders().homeVersion());
    Map<Origin, OriginPartition> byRegion = new TreeMap<>();
    stamps.keySet().forEach(partition -> byRegion.putIfAbsent(partition.origin(), partition));
    return trips
        .together(byRegion.values().stream().map(partition -> askLogs(partition, call, end)))
        .mapRefusal(Survival::unconfirmed);
  }

  /**
   * Sends the wait to every Raft log of a region, and ends with the first success. Several
   * partitions can share a log.
   *
   * <p>A failover keeps a region's writes only up to the time that its slowest partition has closed
   * and sent. That includes partitions that the commit has not written, and an idle one would close
   * the commit's time only when its timer fires. So the call makes each log close that time at
   * once.
   *
   * <p>One success is enough, because a log answers only when the standby has the batches of all
   * logs. The log whose batch reaches the standby last is the first to hear that, and this method
   * can't know which log that will be.
   */
  private Step<Reply> askLogs(OriginPartition written, Call call, TimeLimit end) {
    AtomicBoolean isAnswered = new AtomicBoolean();
    Predicate<Refusal> isRepeated =
        refusal ->
            !isAnswered.get() && mayRepeat.getAsBoolean() && Refusals.isTransientOrUnknown(refusal);
    return Step.any(
            calls.routes().logsBeside(written).stream()
                .map(log -> calls.repeat(isRepeated, end, () -> ask(log, call))))
        .always(() -> isAnswered.set(true));
  }

  /** Makes one attempt. If the partition has merged into another one, it asks that one. */
  private Step<Reply> ask(OriginPartition partition, Call call) {
    return trips.send(calls.routes().successor(partition), call, calls.in(ATTEMPT_MAX));
  }

  private static Refusal unconfirmed(Refusal cause) {
    return Refusal.of(
        RefusalCode.OUTCOME_UNKNOWN,
        "the transaction is committed, but a failover can lose it: " + cause.message());
  }
}
