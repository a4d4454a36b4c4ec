package dev.isochrone.zone.sql;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Compatibility;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lets one connection wait for the tables that loads and staged commits have closed. The id of a
 * commit names its connection, so these waits take part in the search for deadlocks. Not
 * thread-safe.
 *
 * <p>Some staged commits let their tables <b>stay open</b>: such a table counts as closed, but
 * other transactions may write it until it is <b>sealed</b>, just before the commit publishes.
 *
 * <p>This class also remembers the fence of the connection's own commit, so that the connection can
 * read the tables that it has closed as of a time after all writes to them.
 */
final class TableWaits {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration SEARCH_PERIOD = Duration.ofMillis(250);

  /** The pause after a refusal that this node's directory does not explain. */
  private static final Duration RETRY = Duration.ofMillis(50);

  /** A time after all writes to the tables that a commit has closed so far. */
  private record Fence(String commit, HlcTimestamp at) {}

  private final StoreContext context;
  private final OwnerLocks locks;
  private Duration timeout = Duration.ZERO;
  private Optional<Fence> lastFence = Optional.empty();

  TableWaits(StoreContext context, OwnerLocks locks) {
    this.context = context;
    this.locks = locks;
  }

  /** Limits each later wait. Zero means no limit. */
  void setTimeout(Duration time) {
    timeout = time;
  }

  /**
   * Returns an id for a staged commit: this connection's id, which {@code ownerOf} reads back, and
   * a random number.
   */
  String newCommitId() {
    Bytes id =
        locks.id().write(new ByteWriter()).u64(context.node().random().getAsLong()).toBytes();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(id.shared());
  }

  /**
   * Call it before a commit closes further tables. They may stay closed although their fence fails,
   * and the last fence does not cover them.
   */
  void forgetFence() {
    lastFence = Optional.empty();
  }

  void onFenced(String commit, HlcTimestamp at) {
    lastFence = Optional.of(new Fence(commit, at));
  }

  /**
   * A time after all writes to a table, if the connection's last commit keeps it closed. Empty if
   * the table is not closed, if it stays open, if a load has closed it, or if the commit that has
   * closed it is not the one of {@code lastFence}.
   */
  Optional<HlcTimestamp> closedAt(TableSpec table) {
    Optional<String> commit =
        context
            .directory()
            .table(table.id())
            .filter(now -> now.load().open().isPresent() && !now.staysOpen())
            .filter(now -> ownerOf(now).isPresent()) // A load does not learn the time of its fence.
            .flatMap(now -> now.load().open())
            .map(LoadState.Open::id);
    return lastFence.filter(fence -> commit.equals(Optional.of(fence.commit()))).map(Fence::at);
  }

  /** The connection whose commit has closed or hidden a table. A load has none. */
  static Optional<TransactionId> ownerOf(TableSpec table) {
    try {
      String id = table.load().open().orElseThrow().id();
      return Optional.of(
          TransactionId.read(new ByteReader(Bytes.wrap(Base64.getUrlDecoder().decode(id)))));
    } catch (FormatException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** The present states of those of these tables that others have closed. */
  List<TableSpec> closedAmong(List<TableSpec> tables) {
    return tables.stream()
        .flatMap(table -> context.directory().table(table.id()).stream())
        .filter(table -> table.isClosed() && !ownerOf(table).equals(Optional.of(locks.id())))
        .toList();
  }

  /**
   * Whether this connection can lock and write rows of a table without waiting for a commit. It can
   * if the table is not closed, if it stays open and is not sealed yet, or if this connection has
   * closed it itself.
   */
  boolean isOpen(TableSpec table) {
    return !is(table, TableSpec::isClosedToTransactions) || closedAmong(List.of(table)).isEmpty();
  }

  /**
   * Waits before a lock or write until the table is open. After a wait, it fails with 40001 if the
   * table's definition has changed. It waits this early because the statement can then still run
   * again with the new definition.
   */
  void awaitOpen(TableSpec table, Waiter waiter) {
    if (awaitIfClosed(table, waiter)) {
      context.requireDefinition(table);
    }
  }

  /** Returns whether it has waited. */
  private boolean awaitIfClosed(TableSpec table, Waiter waiter) {
    if (isOpen(table)) {
      return false;
    }
    await(() -> isOpen(table) ? List.of() : closedAmong(List.of(table)), limited(waiter));
    return true;
  }

  /**
   * Like {@code awaitOpen}, before a lock that no write of the statement follows. A change that
   * does not concern reads, such as a new index, then doesn't fail the statement.
   */
  void awaitOpenToLock(TableSpec table, Waiter waiter) {
    if (awaitIfClosed(table, waiter) && !is(table, now -> Compatibility.keepsReads(table, now))) {
      context.requireDefinition(table);
    }
  }

  /**
   * Runs a strong read once its table is not <b>sealed</b>: a staged commit stops strong reads just
   * before it publishes. Fails with 40001 if the plan no longer fits the rows: the table was
   * dropped, renamed or replaced, or a commit has both changed its definition and patched its rows.
   * That is checked before and after the read, because it can happen while the read runs.
   */
  <T> T read(TableSpec table, Waiter waiter, Supplier<T> read) {
    Supplier<List<TableSpec>> sealed =
        () -> is(table, TableSpec::isSealed) ? closedAmong(List.of(table)) : List.of();
    T rows =
        repeat(
            sealed,
            waiter,
            () -> {
              context.requireCurrent(table);
              return read.get();
            });
    context.requireCurrent(table);
    return rows;
  }

  private boolean is(TableSpec table, Predicate<TableSpec> test) {
    return context.directory().table(table.id()).filter(test).isPresent();
  }

  /**
   * Runs work once no obstacles are left, and again whenever a closed table refuses it. The
   * obstacles are the closed tables that the work must wait for.
   */
  @CanIgnoreReturnValue
  <T> T repeat(Supplier<List<TableSpec>> obstacles, Waiter waiter, Supplier<T> work) {
    Waiter limited = limited(waiter);
    while (true) {
      await(obstacles, limited);
      try {
        return work.get();
      } catch (SqlException e) {
        if (e.refusal().filter(Refusals::isClosed).isEmpty()) {
          throw e;
        }
      }
      limited.pause(RETRY);
    }
  }

  /** Throws the refusal of a closed table, so that {@link #repeat} sees it. */
  static <T> Outcome<T> unlessClosed(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Refused<T> refused && Refusals.isClosed(refused.refusal())) {
      throw SqlErrors.of(refused.refusal());
    }
    return outcome;
  }

  /**
   * Polls until no obstacles are left. Now and then it also reports the connections that it waits
   * for to the search for deadlocks. Such a report does not wait for these connections: it returns
   * after one search, or throws if this connection must give up to end a deadlock.
   */
  private void await(Supplier<List<TableSpec>> obstacles, Waiter waiter) {
    if (obstacles.get().isEmpty()) {
      return;
    }
    locks.whileWaiting(waits -> {
      TimeLimit search = TimeLimit.in(POLL, waiter.ticker());
      for (List<TableSpec> closed = obstacles.get(); !closed.isEmpty(); closed = obstacles.get()) {
        if (search.isExpired()) {
          List<TransactionId> owners =
              closed.stream().flatMap(table -> ownerOf(table).stream()).distinct().toList();
          var _ =
              SqlErrors.valueOf(
                  waiter.await(waits.get().await(owners, waiter.deadline()).future()));
          search = TimeLimit.in(SEARCH_PERIOD, waiter.ticker());
        }
        waiter.checkCancelled().run();
        waiter.pause(POLL);
      }
    });
  }

  private Waiter limited(Waiter waiter) {
    return timeout.isZero()
        ? waiter
        : waiter.withLockTimeout(TimeLimit.in(timeout, waiter.ticker()));
  }
}
