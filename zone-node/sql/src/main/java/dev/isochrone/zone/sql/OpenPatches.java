package dev.isochrone.zone.sql;

import com.google.common.base.Preconditions;
import com.google.common.collect.Iterators;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Manages the patches in which a staged commit stores the row locks of a large transaction. Not
 * thread-safe.
 *
 * <p>A patch is a hidden table with the commit's changes to another table, its <b>target</b>. A
 * stored lock is a further row of that hidden table. The target of such a patch stays open: other
 * transactions may write the rows that are not locked. A table can also be closed to all other
 * writers instead, which takes a fence. That drops its patch, so the commit closes all tables
 * through this class.
 */
final class OpenPatches {
  private final StoreContext context;
  private final Waiter waiter;

  /** Creates the hidden tables of patches, and leaves their tables open. */
  private final Function<List<DirectoryChanges.Hidden>, List<TableSpec>> create;

  /**
   * Closes exactly the given tables, awaits a fence, and returns the time of that fence. It awaits
   * the fence also for an empty list.
   */
  private final Function<List<TableSpec>, HlcTimestamp> closeAndFence;

  /** By the ids of their tables. */
  private final Map<Integer, PatchTable> patches = new HashMap<>();

  private final Set<Integer> closedIds = new HashSet<>();

  /** The open tables whose patches get the transaction's writes. They can't be closed any more. */
  private final Set<Integer> uploadedIds = new HashSet<>();

  /** For each table of parents, the ids of the tables of children to close with it. */
  private final SetMultimap<Integer, Integer> childrenOf = LinkedHashMultimap.create();

  /**
   * Counts the fences that have begun and not ended. A fence that throws leaves the count positive,
   * because writers may then have passed the stored locks. {@code storeLocks} then refuses to go
   * on. Its first call resets the count, because a failure before any lock was stored does no harm.
   */
  private int unfinishedFences;

  /** The encoded id of the transaction; empty until the commit stores locks. */
  private Bytes holder = Bytes.EMPTY;

  OpenPatches(
      StoreContext context,
      Waiter waiter,
      Function<List<DirectoryChanges.Hidden>, List<TableSpec>> create,
      Function<List<TableSpec>, HlcTimestamp> closeAndFence) {
    this.context = context;
    this.waiter = waiter;
    this.create = create;
    this.closeAndFence = closeAndFence;
  }

  Stream<TableSpec> targets() {
    return patches.values().stream().map(PatchTable::target);
  }

  Optional<TableSpec> findHidden(int tableId) {
    return Optional.ofNullable(patches.get(tableId)).map(PatchTable::hidden);
  }

  /**
   * Closes tables, and returns the time of the fence. It also closes the tables of their children
   * that were registered by {@code closeWith}.
   */
  @CanIgnoreReturnValue
  HlcTimestamp close(List<TableSpec> wanted) {
    Set<Integer> ids = Sets.newHashSet(Lists.transform(wanted, TableSpec::id));
    List<TableSpec> tables = new ArrayList<>(wanted);
    for (int i = 0; i < tables.size(); i++) {
      childrenOf.get(tables.get(i).id()).stream()
          .filter(child -> !closedIds.contains(child) && ids.add(child))
          .forEach(child -> context.directory().table(child).ifPresent(tables::add));
    }
    Preconditions.checkState(
        Collections.disjoint(ids, uploadedIds), "closing a table would drop its uploaded patch");
    unfinishedFences++;
    HlcTimestamp fencedAt = closeAndFence.apply(tables);
    unfinishedFences--;
    closedIds.addAll(ids);
    patches.keySet().removeAll(ids);
    return fencedAt;
  }

  void onReopened(List<TableSpec> tables) {
    tables.forEach(table -> closedIds.remove(table.id()));
  }

  /**
   * Closes a table of children if their parents' table is closed, now or later. The children refer
   * to the parents by a foreign key, and the transaction removes some parents. While the parents'
   * table is open, the stored lock of a removed parent keeps other transactions from adding a child
   * to it. A closed table has no stored locks, and closing it does not keep them from adding such a
   * child. So the children's table must be closed too.
   */
  void closeWith(TableSpec parents, TableSpec children) {
    childrenOf.put(parents.id(), children.id());
    if (closedIds.contains(parents.id()) && !closedIds.contains(children.id())) {
      close(List.of(children));
    }
  }

  /**
   * Stores row locks as rows of the patches of their tables, and first creates the missing patches.
   * Closed tables need no locks.
   *
   * @param locks the locked keys by table. An empty key stands for a lock that can't be stored, so
   *     its table is closed instead
   */
  void storeLocks(
      Bytes transaction,
      Map<TableSpec, List<Optional<Key>>> locks,
      Supplier<CommitWriter> writers) {
    if (holder.isEmpty()) {
      holder = transaction;
      unfinishedFences = 0;
    } else if (unfinishedFences > 0) {
      throw SqlErrors.of(
          Refusals.conflict("a failed statement has left the transaction's locks in doubt"));
    }
    add(locks.keySet());
    // A row whose key leaves no room for a lock's key can't be locked this way.
    List<TableSpec> unfit =
        Maps.filterValues(locks, keys -> keys.contains(Optional.empty())).keySet().stream()
            .filter(table -> patches.containsKey(table.id()))
            .toList();
    if (!unfit.isEmpty()) {
      close(unfit);
    }
    if (!locks.isEmpty()) {
      try (CommitWriter writer = writers.get()) {
        locks.forEach((table, keys) -> write(writer, table, keys));
        writer.finish();
      }
    }
  }

  private void write(CommitWriter writer, TableSpec table, List<Optional<Key>> keys) {
    findHidden(table.id())
        .ifPresent(hidden ->
            writer.write(
                hidden,
                Iterators.transform(keys.iterator(), key -> PatchTable.lockAt(key.orElseThrow()))));
  }

  /**
   * Call it before the transaction's writes are uploaded to the patches of these tables. Once locks
   * are stored, these tables stay open, too, so this creates their patches.
   */
  void beforeUpload(List<TableSpec> patched) {
    if (!holder.isEmpty()) {
      add(patched);
      patched.stream().map(TableSpec::id).filter(patches::containsKey).forEach(uploadedIds::add);
    }
  }

  /**
   * Gives a patch to those of these tables that are open and have none, and returns when all
   * writers know the patch. The call of {@code close} awaits the fence for that, even if it has no
   * table to close. A table in which single keys have been moved to other homes is closed instead,
   * because the locks of these keys would not be in the same homes as their rows.
   */
  private void add(Collection<TableSpec> tables) {
    List<TableSpec> added =
        tables.stream()
            .filter(table -> !closedIds.contains(table.id()) && !patches.containsKey(table.id()))
            .map(context::current)
            .toList();
    if (added.isEmpty()) {
      return;
    }
    unfinishedFences++;
    List<TableSpec> hidden =
        create.apply(
            Lists.transform(
                added, table -> new DirectoryChanges.Hidden(table, LoadState.Role.PATCH, holder)));
    List<PatchTable> created =
        Streams.zip(hidden.stream(), added.stream(), PatchTable::new).toList();
    created.forEach(patch -> patches.put(patch.target().id(), patch));
    close(created.stream().filter(this::lacksMoves).map(PatchTable::target).toList());
    unfinishedFences--;
  }

  /**
   * Whether the directory has fewer moved homes for the patch's hidden table than for its target.
   * The directory knows a moved key only by a hash that includes the table's id, so the move of a
   * key in the target does not apply to that key in the hidden table.
   */
  private boolean lacksMoves(PatchTable patch) {
    return new MovedKeys(context, waiter, patch.target(), patch.hidden()).lacksMoves();
  }
}
