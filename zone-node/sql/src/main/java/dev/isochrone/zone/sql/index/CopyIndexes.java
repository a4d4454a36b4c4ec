package dev.isochrone.zone.sql.index;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Threads;
import dev.isochrone.sql.schema.CopyIndex;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.IndexFilter;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.zone.boot.SqlLayer;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.ScanFilters;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.kv.StoreException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Maintains the indexes of multi-master tables on one node, and selects the rows for the scans that
 * use them. Each replica derives the entries of such an index from its own rows, so there is one
 * {@link ReplicaIndex} for each pair of replica and index. A row's <b>positions</b> in an index are
 * the encoded values of its indexed columns; with siblings it can have several.
 *
 * <p>One thread advances all of them in turns: it fills new ones from the stored rows, and applies
 * the changes of rows. While an index is not filled, a lookup reads all rows of its range, and
 * tests each. Thread-safe.
 */
public final class CopyIndexes implements ScanFilters, AutoCloseable {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
  private static final int MEMTABLE_BYTES_MIN = 64 << 10;
  private static final int MEMTABLE_BYTES_MAX = 1 << 20;

  /** One index at one replica: the replica's store, and the id of the index. */
  private record Place(PartitionStore store, long index) {}

  private final NodeParts node;
  private final Supplier<Collection<PartitionReplica>> replicas;

  /** Supplies the indexes that the present schema defines, by their ids. */
  private final Supplier<Map<Long, RowPositions>> definitions;

  private final ReplicaIndex.Resources resources;
  private final Map<Place, ReplicaIndex> indexes = new ConcurrentHashMap<>();
  private final ScheduledExecutorService thread;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** The indexes that have failed, and when each is tried again. Only the thread uses this map. */
  private final Map<Place, TimeLimit> pauses = new HashMap<>();

  public CopyIndexes(
      SqlLayer.Parts parts, Supplier<StoredTables> tables, Engine engine, SpillSpace space) {
    this.node = parts.node();
    this.replicas = parts.replicas();
    RowSealer sealer = parts.scans().context().localNode().sealer();
    Function<StoredTables, Map<Long, RowPositions>> cached =
        new LastResult<>(stored -> findAll(stored, engine, sealer));
    this.definitions = () -> cached.apply(tables.get());
    int bytesMax = Ints.saturatedCast(node.config().memory().writeBytes());
    this.resources =
        new ReplicaIndex.Resources(
            () -> newScratch(space, bytesMax), new Semaphore(bytesMax), node.ticker());
    this.thread = Threads.scheduler("indexes-" + node.self().id());
  }

  private static Map<Long, RowPositions> findAll(
      StoredTables tables, Engine engine, RowSealer sealer) {
    return tables.all().stream()
        .filter(spec -> spec.isMultiMaster() && spec.attributes().hasDefinition())
        .flatMap(spec -> engine.schemaOf(tables).around(spec.name()).table(spec.name()).stream())
        .flatMap(table -> table.indexes().stream())
        .filter(Index::isPerCopy)
        .map(CopyIndex::new)
        .collect(Collectors.toMap(CopyIndex::id, index -> new RowPositions(index, sealer)));
  }

  /**
   * Creates the temporary storage for the entries of one index at one replica. Its buffer in memory
   * is an equal share of {@code bytesOfAll}, within fixed limits.
   */
  private Scratch newScratch(SpillSpace space, int bytesOfAll) {
    int count = Math.max(1, replicas.get().size() * definitions.get().size());
    return new Scratch(
        () -> new SpillFile(space, node.random()),
        Ints.constrainToRange(bytesOfAll / count, MEMTABLE_BYTES_MIN, MEMTABLE_BYTES_MAX));
  }

  /**
   * Selects the rows of a range for a scan with this encoded filter. If it can't use the filter, it
   * selects all rows ({@code NONE}), which is correct for every filter.
   */
  @Override
  public Selection select(PartitionStore store, StoredKeyRange range, Bytes encoded) {
    IndexFilter filter;
    try {
      filter = IndexFilter.decode(encoded);
    } catch (FormatException e) {
      return NONE.select(store, range, encoded);
    }
    RowPositions positions = definitions.get().get(filter.index());
    if (positions == null || positions.index().table().id() != range.tableId()) {
      return NONE.select(store, range, encoded); // The gateway has another version of the schema.
    }
    RowTest test =
        row -> positions.of(row.key(), row.row()).stream().anyMatch(filter.positions()::contains);
    return Optional.ofNullable(indexes.get(new Place(store, filter.index())))
        .flatMap(index -> index.select(range, filter, test))
        .orElseGet(() -> new Selection(store.snapshot(), Optional.empty(), test));
  }

  /** The number of pairs of replica and index whose lookups must scan. */
  public long unfilled() {
    return places(definitions.get()).stream()
        .map(indexes::get)
        .filter(index -> index == null || !index.isFilled())
        .count();
  }

  private Set<Place> places(Map<Long, RowPositions> defined) {
    return replicas.get().stream()
        .flatMap(replica -> defined.keySet().stream().map(id -> new Place(replica.store(), id)))
        .collect(Collectors.toSet());
  }

  /** Wakes the thread, if there are indexes. */
  public void tick() {
    if (!(indexes.isEmpty() && definitions.get().isEmpty()) && !isRunning.getAndSet(true)) {
      Threads.runUnlessStopped(thread, () -> node.stalls().run("the upkeep of indexes", this::run));
    }
  }

  private void run() {
    try {
      boolean isFilling = true;
      while (isFilling && !thread.isShutdown()) {
        isFilling = advanceAll();
        if (isFilling) {
          LongWork.Task task = node.work().resume("index build of multi-master tables", "batches");
          task.add(1);
          task.giveWay();
        }
      }
    } catch (Error e) {
      node.onFailure().accept(e);
    } finally {
      isRunning.set(false);
    }
  }

  /**
   * Frees the indexes whose replica or definition is gone, and advances each other one by a step.
   * Returns whether a fill needs more steps.
   */
  private boolean advanceAll() {
    Map<Long, RowPositions> defined = definitions.get();
    Set<Place> wanted = places(defined);
    Map<Place, ReplicaIndex> gone = Maps.filterKeys(indexes, place -> !wanted.contains(place));
    gone.values().forEach(ReplicaIndex::reset);
    gone.clear();
    pauses.values().removeIf(TimeLimit::isExpired);
    boolean isFilling = false;
    for (Place place : wanted) {
      if (!pauses.containsKey(place) && !thread.isShutdown()) {
        isFilling |= advance(place, Objects.requireNonNull(defined.get(place.index())));
      }
    }
    return isFilling;
  }

  private boolean advance(Place place, RowPositions positions) {
    try {
      return indexes
          .computeIfAbsent(place, any -> new ReplicaIndex(place.store(), positions, resources))
          .advance(positions);
    } catch (FormatException | RefusedException | RuntimeException e) {
      pauses.put(place, TimeLimit.in(RETRY_AFTER, node.ticker()));
      if (!(e instanceof StoreException)) { // The replica reports the problems of its store.
        node.stalls().onFailure("index " + positions.index().name(), e);
      }
      return false;
    }
  }

  /** Waits for the thread, because a store can't close before its snapshots. */
  @Override
  public void close() {
    thread.shutdown();
    Threads.awaitEnd(thread, CLOSE_WAIT, () -> {});
    indexes.values().forEach(ReplicaIndex::reset);
  }
}
