package dev.isochrone.sql.view;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.WriteBatcher;
import dev.isochrone.sql.view.Incremental.Share;
import dev.isochrone.sql.write.RowWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One incremental update of a <b>continuous view</b>, a materialized view that follows the changes
 * of its one source table. It runs in the transaction of a context.
 *
 * <p>The view's {@code Progress}, a stored row, says how far the view has come. The step reads the
 * feed of the source from there up to a later time at which the feed is complete. Each source row
 * has a <b>share</b> in one group of the view: for {@code sum(total)}, that is its {@code total}.
 * For each changed row, the step subtracts the old version's share from its group, and adds the new
 * version's share (see {@code Incremental}). It then writes the changed groups and the new
 * progress.
 */
public final class ViewStep {
  /** Without changes, the view's time still advances this often. */
  private static final Duration IDLE_MAX = Duration.ofSeconds(1);

  /** Beyond so many changed rows, a step might not fit a transaction. */
  private static final int ROWS_MAX = 20_000;

  /** What a step has found. */
  public enum Result {
    /** The view has no newer changes, or another transaction has changed or locked the view. */
    IDLE,
    /** It has applied changes, and more may wait. */
    APPLIED,
    /** The changes can't bring the view up to date. The step has written nothing. */
    NEEDS_REFRESH
  }

  private final Library library;
  private final Context context;
  private final Table table;
  private final Materialization view;
  private final SqlTransaction transaction;
  private final Incremental query;

  /** The changed rows of the source, as they were before the first change and after the last. */
  private final Map<Key, Optional<Document>> before = new HashMap<>();

  private final Map<Key, Optional<Document>> after = new HashMap<>();

  private ViewStep(Library library, Context context, Table table) {
    this.library = library;
    this.context = context;
    this.table = table;
    this.view = table.materialization().orElseThrow();
    this.transaction = context.transaction();
    this.query = Incremental.of(library, context, view);
  }

  /** The transaction must be READ COMMITTED. */
  public static Result run(Library library, Context context, Table table) {
    return new ViewStep(library, context, table).run();
  }

  private Result run() {
    Progress from = Progress.read(transaction, view, Guard.NONE).orElse(null);
    TableSpec source = query.source().spec();
    // The feed can't continue from the stored progress if there is none, if the source was replaced
    // by another table, or if this region has no copy of the source. Nor can it if the lineage has
    // changed. That is a number which differs between clusters, and changes with each failover,
    // because a failover may take back rows that the view has counted.
    if (from == null
        || from.sourceId() != source.id()
        || !context.store().hasCopy(source)
        || from.lineage() != context.store().lineage()) {
      return Result.NEEDS_REFRESH;
    }
    Memory.Account memory = context.memory().open(this);
    Progress reached = from;
    FeedPage page;
    boolean hasAdvanced;
    // Reads pages until one is resolved: the changes so far are then exactly those up to its time,
    // so they are whole transactions. It also stops if a page makes no progress. The view needs a
    // refresh if changes are gone from the history (no page), are too many, or have large values.
    do {
      page = context.store().changes(source, reached.next()).orElse(null);
      if (page == null
          || after.size() > ROWS_MAX
          || memory.isFull()
          || page.changes().stream().anyMatch(this::isLarge)) {
        return Result.NEEDS_REFRESH;
      }
      page.changes().forEach(change -> collect(change, memory));
      hasAdvanced = !from.after(page).equals(reached);
      reached = from.after(page);
    } while (!page.isResolved() && hasAdvanced);
    boolean isDue =
        !after.isEmpty() || page.upTo().millis() - from.moment().millis() >= IDLE_MAX.toMillis();
    // Writes only if the changes are complete and worth a commit, no other step has advanced the
    // view meanwhile, and the view is not locked against writers.
    if (!page.isResolved()
        || !isDue
        || !Progress.read(transaction, view, Guard.LOCK).equals(Optional.of(from))
        || !tryLock(context, table)) {
      return Result.IDLE;
    }
    // This check comes after reading the feed. So the view gets no change that was made after a
    // REVOKE had ended.
    Refresh.checkOwnerReads(context, table, query.source());
    transaction.statement().renew();
    apply();
    transaction.table(view.state().spec()).put(reached.toRow());
    return after.isEmpty() ? Result.IDLE : Result.APPLIED;
  }

  /**
   * Takes a writer's lock on a view, unless that is busy. Call it with the progress locked. It
   * never waits, because the holder may be waiting for the progress.
   */
  static boolean tryLock(Context context, Table table) {
    var lock = new NamedLock(LockName.ofTable(table.spec().id()), LockMode.ROW_EXCLUSIVE);
    return context.locks().lockForTransaction(lock, /* waits= */ false);
  }

  /**
   * Whether a change involves large values. It then needs a refresh, because the feed lacks the
   * chunks of the values that the change has kept.
   */
  private boolean isLarge(RowChange change) {
    return Chunks.isChunk(query.source().spec(), change.key())
        || Stream.of(change.before(), change.after())
            .flatMap(Optional::stream)
            .anyMatch(row -> !Chunks.references(row).isEmpty());
  }

  private void collect(RowChange change, Memory.Account memory) {
    // A global table has each row once in every home, and only one of these copies may count.
    if (!HomeKeys.isFirstReplica(query.source(), change.key())) {
      return;
    }
    before.putIfAbsent(change.key(), change.before());
    after.put(change.key(), change.after());
    rows(Map.of(change.key(), change.after().or(change::before)))
        .forEachRemaining(row -> memory.add(Memory.sizeOf(Arrays.asList(row))));
  }

  private Iterator<@Nullable Object[]> rows(Map<Key, Optional<Document>> documents) {
    return documents.entrySet().stream()
        .flatMap(each ->
            each
                .getValue()
                .map(found -> query.source().codec().decode(each.getKey(), found))
                .stream())
        .iterator();
  }

  private void apply() {
    // `removed` and `added` have one share for each group: that of its changed rows before and
    // after the changes. A view that aggregates adds their difference to the group's stored state.
    // In other views, the new share is the whole group.
    Map<UUID, Share> removed = Maps.uniqueIndex(query.sharesOf(rows(before)), Share::group);
    Map<UUID, Share> added = Maps.uniqueIndex(query.sharesOf(rows(after)), Share::group);
    List<UUID> changed =
        Sets.union(removed.keySet(), added.keySet()).stream()
            .filter(group -> !Objects.equals(removed.get(group), added.get(group)))
            .toList();
    Map<UUID, Share> sums = query.hasState() ? addUp(changed, removed, added) : added;
    List<@Nullable Object[]> oldRows =
        new TableReader(transaction, context)
            .get(table, Lists.transform(changed, StateRows::key), Guard.NONE).stream()
                .flatMap(Optional::stream)
                .toList();
    List<@Nullable Object[]> newRows = new ArrayList<>();
    for (UUID group : changed) {
      Optional.ofNullable(sums.get(group))
          .flatMap(query::rowOf)
          .ifPresent(row -> newRows.add(table.codec().withKey(row, () -> new KeyPart.Uuid(group))));
    }
    RowWriter writer = RowWriter.forRefresh(library, context);
    writer.delete(table, oldRows);
    writer.insertWithKeys(table, newRows);
  }

  /**
   * Stores the new states of groups, which are the sums of their shares. Returns the groups that
   * have not ended; a group with keys ends when its last row is gone.
   */
  private Map<UUID, Share> addUp(
      List<UUID> groups, Map<UUID, Share> removed, Map<UUID, Share> added) {
    Map<UUID, Share> sums = new HashMap<>();
    WriteBatcher batcher = new WriteBatcher(transaction.table(view.state().spec()));
    Iterator<Optional<List<?>>> stored =
        StateRows.get(transaction, view, groups, Guard.NONE).iterator();
    for (UUID group : groups) {
      Share minus = removed.get(group);
      Share plus = added.get(group);
      List<@Nullable Object> states = new ArrayList<>(stored.next().orElse(List.of()));
      states = minus == null ? states : Incremental.add(states, minus.values(), -1);
      states = plus == null ? states : Incremental.add(states, plus.values(), 1);
      if (query.hasEnded(states)) {
        batcher.delete(StateRows.key(group));
      } else {
        batcher.put(StateRows.row(group, states));
        sums.put(
            group, new Share(group, requireNonNull(plus == null ? minus : plus).keys(), states));
      }
    }
    batcher.flush();
    return sums;
  }
}
