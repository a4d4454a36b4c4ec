package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.OwnReplicas;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a transaction that only a staged commit uses. Such a commit takes over the
 * transaction's writes, and the ordinary commit never runs. So the staged commit reads the writes
 * here, and has the transaction's reads validated. The rules of {@link Transaction} for threads
 * apply.
 */
public final class Staging {
  private final Transaction transaction;
  private final Statements statements;
  private final RoundTrips trips;
  private final Calls calls;
  private final OwnReplicas ownReplicas;

  Staging(
      Transaction transaction, Statements statements, RoundTrips trips, OwnReplicas ownReplicas) {
    this.ownReplicas = ownReplicas;
    this.transaction = transaction;
    this.statements = statements;
    this.trips = trips;
    this.calls = statements.calls();
  }

  /**
   * A view for tables that are closed to other writers: their newest rows, with the transaction's
   * writes. Its reads are not remembered, and count against no limit.
   */
  public Transaction.View closedView() {
    return new Transaction.View(statements.with(Reads.untracked(calls, trips)));
  }

  /**
   * Reads rows in the {@link #closedView}, from this node's copies if it can. It can if its
   * replicas have all versions up to {@code closedAt}: the table has taken no write since, so the
   * copies equal the rows at their homes. Otherwise it reads as the transaction usually does.
   * Blocks on the disk.
   *
   * @param closedAt a time after all writes to their table
   */
  public CompletableFuture<Outcome<List<Transaction.Row>>> getClosed(
      Transaction.View view, List<PlacedKey> keys, HlcTimestamp closedAt, TimeLimit deadline) {
    List<KeyedRow> copies = ownReplicas.getCopies(keys, closedAt).orElse(null);
    if (copies == null) {
      return transaction.get(view, keys, deadline);
    }
    Map<StoredKey, StoredRow> found = new HashMap<>();
    copies.forEach(each -> found.put(each.key(), each.row()));
    return transaction.statement(() -> {
      view.statements.admit(keys);
      return view.statements.rows(keys, found);
    });
  }

  /** The last write of each row of a table. */
  public CompletableFuture<Outcome<List<Transaction.Row>>> written(TableSpec table) {
    return transaction.statement(() ->
        statements
            .writes()
            .payloads()
            .reading(() -> {
              List<Transaction.Row> rows = new ArrayList<>();
              for (StoredKey key : statements.writes().ofTable(table.id())) {
                rows.add(statements.row(key, Routes.keyOf(key), Map.of()));
              }
              return Step.done(rows);
            }));
  }

  /**
   * Checks now what an ordinary commit would check: limits, definitions and reads, but not the
   * children of removed rows. The result stays true only for closed tables.
   *
   * <p>It tries again after a transient refusal, unless that refusal says that a load or staged
   * commit has closed a table to the call.
   */
  public CompletableFuture<Outcome<Step.Ok>> validate(TimeLimit deadline) {
    return transaction.statement(() ->
        calls.repeat(
            refusal -> Refusals.isTransient(refusal) && !Refusals.isClosed(refusal),
            deadline,
            () -> {
              transaction.requireLimits(0, 0);
              statements.writes().schemas().check(calls.routes());
              return statements.reads().validate(deadline).then(any -> findNeeded(deadline));
            }));
  }

  /** Waits until no failover can lose what the transaction has read in tables that were open. */
  public CompletableFuture<Outcome<Step.Ok>> awaitStandbys(TimeLimit deadline) {
    ReadSources sources = statements.reads().sources();
    return transaction.statement(() ->
        calls.repeatUnlessAway(
            Refusals::isOutage,
            deadline,
            () -> sources.awaitSafe(calls.routes(), Set.of(), deadline).then(any -> Step.OK)));
  }

  /**
   * Refuses unless all <b>needed</b> rows still exist. These are rows that the transaction has read
   * and that others may change but not remove, such as the parent of a foreign key.
   */
  private Step<Step.Ok> findNeeded(TimeLimit deadline) {
    Reads present = Reads.untracked(calls, trips);
    Step<Step.Ok> previous = Step.OK;
    for (List<StoredKey> some :
        Iterables.partition(statements.reads().needed().keySet(), Routes.KEYS_PER_CALL)) {
      previous = previous.then(any -> find(present, some, deadline));
    }
    return previous;
  }

  /** Checks some of the needed rows, and halves the request if the answer would be too large. */
  private Step<Step.Ok> find(Reads present, List<StoredKey> keys, TimeLimit deadline)
      throws RefusedException {
    SortedMap<StoredKey, PlacedKey> placed = new TreeMap<>();
    for (StoredKey key : keys) {
      placed.put(key, calls.routes().place(key));
    }
    int half = keys.size() / 2;
    return present
        .get(placed, deadline)
        .handle(
            found ->
                placed.values().stream().allMatch(key -> isKept(key, found.get(key.stored())))
                    ? Step.OK
                    : Step.refused(Refusals.CHANGED),
            refusal ->
                refusal.code() == RefusalCode.TOO_LARGE && half > 0
                    ? find(present, keys.subList(0, half), deadline)
                        .then(any -> find(present, keys.subList(half, keys.size()), deadline))
                    : Step.refused(refusal));
  }

  /**
   * Whether a needed row still exists. An index entry must also have kept its version, because a
   * later version of the entry may name another row.
   */
  private boolean isKept(PlacedKey key, @Nullable StoredRow row) {
    return row != null
        && !RecordCodec.isTombstone(row.record())
        && (!CommitPlan.isIndex(key.table())
            || row.version().equals(statements.reads().needed().get(key.stored())));
  }
}
