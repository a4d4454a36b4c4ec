package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps the promise of {@code survive = 'region'}: a commit that writes such a table is
 * acknowledged only when no failover would lose it. See docs/adr/0201. Never blocks.
 *
 * @param limit gives the end of a wait that begins now
 * @param mayRepeat false once the caller has given up
 */
record Survival(
    Calls calls, RoundTrips trips, Supplier<TimeLimit> limit, BooleanSupplier mayRepeat) {
  /** Long enough for the controllers to replace a standby. */
  static final Duration WAIT_MAX = Duration.ofSeconds(30);

  /** Each attempt waits for the standbys of its moment, so a short one follows a change soon. */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(2);

  /**
   * Whether a commit writes such a table.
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
          Step.require(
              new Standbys(routes.directory()).checkHeir(row.table(), row.home().region()));
          survives = true;
        }
      }
    }
    return survives;
  }

  /**
   * Waits until the standbys have what each partition has written at these times. A commit with a
   * deputy need not, because it has left intents with them.
   */
  Step<?> await(CommitPlan plan, Map<OriginPartition, HlcTimestamp> stamps) {
    if (!plan.mustSurvive() || plan.deciders().deputy().isPresent()) {
      return Step.OK;
    }
    TimeLimit end = limit.get();
    int homeVersion = plan.deciders().homeVersion();
    return trips
        .together(
            stamps.entrySet().stream()
                .map(
                    each ->
                        insist(
                            each.getKey(),
                            new Call.AwaitSurvival(each.getValue(), homeVersion),
                            end)))
        .mapRefusal(Survival::unconfirmed);
  }

  private Step<Reply> insist(OriginPartition partition, Call call, TimeLimit end) {
    return calls.repeat(
        refusal -> mayRepeat.getAsBoolean() && Refusals.isTransientOrUnknown(refusal),
        end,
        () -> trips.send(calls.routes().successor(partition), call, calls.in(ATTEMPT_MAX)));
  }

  private static Refusal unconfirmed(Refusal cause) {
    return Refusal.of(
        RefusalCode.OUTCOME_UNKNOWN,
        "the transaction is committed, but a failover can lose it: " + cause.message());
  }
}
