package dev.isochrone.zone.expiry;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.data.grpc.DefinedWrites;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.store.kv.StoreException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired rows in the partitions that this node leads, by ordinary writes, or by
 * transactions if SQL defines the table.
 *
 * <p>One thread goes through all tables with a ttl, which is one <b>pass</b>. It reads a
 * <b>slice</b> of a bounded number of rows, deletes the expired ones, and pauses, which bounds the
 * load. If a slice is refused, its rows wait for the next pass. If expired rows of a table can't be
 * deleted, {@link Stalls} gets the reason.
 */
public final class ExpiryFeature implements NodeFeature {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiryFeature.class);

  private static final Duration SLICE_PAUSE = Duration.ofMillis(40);
  private static final Duration PASS_PAUSE_MIN = Duration.ofSeconds(2);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(30);

  /**
   * After a pass, the thread rests this many pauses for each full slice that had nothing to delete.
   * So it spends most of its time resting if the tables are large and few rows expire. A slice is
   * <b>full</b> if further rows follow it.
   */
  private static final int REST_FACTOR = 4;

  /**
   * How many transactions in a row may time out; enough to halve a slice down to one slow row.
   * After that, the other tables get their turn.
   */
  private static final int TIMEOUTS_MAX = 12;

  private final Gateway gateway;
  private final Supplier<List<PartitionReplica>> replicas;
  private final ExpiredRows expired;
  private final DefinedWrites defined;
  private final Stalls stalls;
  private final Thread thread;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final LongAdder deleted = new LongAdder();

  /**
   * Why expired rows of the present table stay; {@link Stalls} shows that in {@code isochrone
   * status}. Only the thread uses it.
   */
  private Optional<Stalls.Cause> obstacle = Optional.empty();

  /** How many transactions in a row have timed out. Only the thread uses it. */
  private int timeouts;

  public ExpiryFeature(
      LocalNode node,
      Gateway gateway,
      HybridClock clock,
      Supplier<List<PartitionReplica>> replicas,
      Stalls stalls,
      IntSupplier formatLevel,
      DefinedWrites defined) {
    this.defined = defined;
    this.stalls = stalls;
    this.gateway = gateway;
    this.replicas = replicas;
    this.expired = new ExpiredRows(gateway, node.sealer(), clock, formatLevel);
    this.thread = Threads.vital("expiry-" + node.node(), this::run);
  }

  @Override
  public void bind(MeterRegistry registry) {
    FunctionCounter.builder("isochrone_expired_rows", deleted, LongAdder::sum)
        .description("Rows that this node deleted as a leader, because their ttl had ended")
        .register(registry);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    thread.start();
  }

  private void run() {
    long emptySlices = 0;
    while (pause(PASS_PAUSE_MIN.plus(SLICE_PAUSE.multipliedBy(REST_FACTOR * emptySlices)))) {
      emptySlices = 0;
      for (TableSpec table : gateway.directory().tables().values()) {
        emptySlices += ExpiredRows.canExpire(table) ? sweep(table) : 0;
      }
    }
  }

  /**
   * Sweeps a table in all partitions that this node leads, even if one fails. Returns the number of
   * full slices that had nothing to delete.
   */
  private long sweep(TableSpec table) {
    long emptySlices = 0;
    Exception failure = null;
    timeouts = 0;
    obstacle = Optional.empty();
    for (PartitionReplica replica : replicas.get()) {
      try {
        emptySlices += replica.isLeader() ? sweep(replica, table) : 0;
      } catch (FormatException | RuntimeException e) {
        failure = e;
      }
    }
    String work = "the expiry of " + table.label();
    // An exception takes precedence over an obstacle. With neither, onEnd clears the table's entry
    // in the stalls.
    if (failure == null && obstacle.isPresent()) {
      stalls.onFailure(work, obstacle.get());
    } else {
      stalls.onEnd(work, /* result= */ null, failure);
    }
    return emptySlices;
  }

  /** Returns the number of full slices that had nothing to delete. */
  private long sweep(PartitionReplica leader, TableSpec table) throws FormatException {
    long emptySlices = 0;
    Optional<StoredKeyRange> rest = Optional.of(StoredKeyRange.ofTable(table.id()));
    try {
      while (rest.isPresent() && pause(SLICE_PAUSE)) {
        ExpiredRows.Slice slice = expired.read(leader, table, rest.get());
        rest = slice.rest();
        long before = deleted.sum();
        if (!slice.deletions().isEmpty()) {
          delete(leader, table, slice.deletions());
        }
        emptySlices += (rest.isPresent() && deleted.sum() == before) ? 1 : 0;
      }
    } catch (StoreException | RefusedException e) {
      LOG.debug("expiry of {} waits for the next pass: {}", table.name(), e.getMessage());
    }
    return emptySlices;
  }

  /**
   * Deletes the expired rows of a slice. The rows of a transactional table that SQL defines go
   * through a transaction. All other rows, and the chunks that store large values, are deleted by
   * an ordinary write.
   *
   * <p>Each deletion has the condition that its row still has the version that was read. Both ways
   * check it, so a row that was renewed meanwhile survives.
   */
  private void delete(PartitionReplica leader, TableSpec table, List<Mutation> deletions)
      throws FormatException, RefusedException {
    boolean isDefined = table.attributes().hasDefinition() && table.attributes().isTransactional();
    List<Mutation> plain = new ArrayList<>();
    Map<Key, Version> rows = new LinkedHashMap<>();
    for (Mutation deletion : deletions) {
      if (isDefined && !deletion.key().isChunk()) {
        rows.put(
            KeyTuple.decode(deletion.key().tuple()),
            ((Condition.IsVersion) deletion.condition()).version());
      } else {
        plain.add(deletion);
      }
    }
    if (!plain.isEmpty()) {
      write(leader, plain);
    }
    if (!rows.isEmpty()) {
      expire(table, rows);
    }
  }

  /**
   * Deletes expired rows of a SQL table in one transaction. If that times out or is refused for
   * good, it tries each half of the rows, so that one row does not hold up the others.
   *
   * @throws RefusedException the refusal may pass, or too many transactions have timed out; the
   *     sweep of the partition then ends
   */
  private void expire(TableSpec table, Map<Key, Version> rows) throws RefusedException {
    var outcome = defined.expire(table, rows, TimeLimit.in(TRANSACTION_TIMEOUT, gateway.ticker()));
    await(CompletableFuture.anyOf(outcome, stopped), TRANSACTION_TIMEOUT.multipliedBy(2));
    // The node stops, or the transaction has not answered in twice its timeout. Any rows that
    // remain wait for the next pass.
    if (!outcome.isDone()) {
      return;
    }
    try {
      DefinedWrites.Expired result = outcome.join().orThrow();
      deleted.add(result.deleted());
      timeouts = 0;
      if (result.referenced() > 0) {
        onKept(
            "other rows refer to expired rows",
            "delete those rows, or give their foreign key ON DELETE CASCADE or SET NULL");
      }
    } catch (RefusedException e) {
      Refusal refusal = e.refusal();
      boolean isTimeout = refusal.code() == RefusalCode.DEADLINE_PASSED;
      timeouts = isTimeout ? timeouts + 1 : 0;
      // Ends the sweep of this partition after too many timeouts in a row, or after another refusal
      // that may pass by itself. What remains is an earlier timeout or a permanent refusal. Either
      // may be due to a single row, so the rows are halved until that row is alone.
      if (isTimeout ? timeouts >= TIMEOUTS_MAX : refusal.kind() != RefusalKind.NEVER) {
        obstacle = Optional.of(Stalls.Cause.waiting(refusal.message()));
        throw e;
      } else if (rows.size() == 1) {
        onKept(refusal.message(), "DELETE the expired rows with SQL");
        return;
      }
      for (var half : Iterables.partition(rows.entrySet(), (rows.size() + 1) / 2)) {
        // Retries can take minutes, in which the ttl may change. The rows were chosen under the old
        // definition, so they are deleted only while the table is unchanged.
        if (gateway.directory().table(table.id()).equals(Optional.of(table)) && !stopped.isDone()) {
          expire(table, ImmutableMap.copyOf(half));
        }
      }
    }
  }

  /** Notes that expired rows stay until the user acts. {@code next} says what to do. */
  private void onKept(String cause, String next) {
    obstacle = Optional.of(new Stalls.Cause(cause, next, /* isFailure= */ false));
  }

  private void write(PartitionReplica leader, List<Mutation> deletions) {
    CompletableFuture<Void> written =
        leader
            .write(
                new RowCommand.Write(Optional.empty(), deletions),
                TimeLimit.in(WRITE_TIMEOUT, gateway.ticker()))
            .thenAccept(
                outcome -> deleted.add(outcome instanceof Outcome.Done ? deletions.size() : 0));
    await(CompletableFuture.anyOf(written, stopped), WRITE_TIMEOUT);
  }

  /** Returns false if the node stops. */
  private boolean pause(Duration time) {
    await(stopped, time);
    return !stopped.isDone();
  }

  private static void await(Future<?> future, Duration timeMax) {
    try {
      var _ = Uninterruptibles.getUninterruptibly(future, timeMax);
    } catch (TimeoutException e) {
      // The caller goes on either way.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void closeReaders() {
    stopped.complete(null);
    Uninterruptibles.joinUninterruptibly(thread, WRITE_TIMEOUT);
  }
}
