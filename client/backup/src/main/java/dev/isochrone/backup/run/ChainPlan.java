package dev.isochrone.backup.run;

import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.archive.Timeline;
import dev.isochrone.client.Coverable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Plans one round of a backup: brings the tables of its manifest, which lists what the backup has,
 * in line with a new catalog, which has the cluster's present definitions. It begins and ends the
 * tables' {@link Chain chains}. Pure; used once.
 *
 * <p>A <b>chain</b> is a full copy of a table as of one moment, its <b>base</b>, followed by the
 * later changes. It first copies its base, then follows the table's feed, and at last ends. A
 * multi-master table without history has no feed, so its chains are only scans of the present. A
 * <b>hole</b> is a period that can't be restored.
 *
 * <p>A new table gets a chain. A table in use gets a further chain when the schedule asks for a new
 * base, or when its chain is <b>broken</b>, because the cluster lacks the history to continue it. A
 * dropped table is read to its end while the cluster keeps it. The chains of a table that the
 * cluster has purged end at once.
 */
final class ChainPlan {
  private final Manifest manifest;
  private final Catalog catalog;
  private final Schedule schedule;
  private final Set<Integer> brokenChains;
  private final SortedMap<Integer, SavedTable> tables = new TreeMap<>();
  private final Timeline timeline;

  /** When tables were first created, loaded or undropped since the last plan, by their ids. */
  private final SortedMap<Integer, HlcTimestamp> arrivals = new TreeMap<>();

  /** The greatest id that a chain or catalog of the backup has got. */
  private int lastId;

  /**
   * Creates the plan of one round.
   *
   * @param brokenChains the ids of those whose history is gone
   */
  ChainPlan(Manifest manifest, Catalog catalog, Schedule schedule, Set<Integer> brokenChains) {
    this.manifest = manifest;
    this.catalog = catalog;
    this.schedule = schedule;
    this.brokenChains = brokenChains;
    this.lastId = manifest.lastId();
    this.timeline = new Timeline(manifest.history(), catalog);
  }

  /**
   * Returns the next manifest.
   *
   * @param changes those that the history has got since the last plan
   */
  Manifest next(List<TableHistory.Change> changes) {
    changes.stream()
        .filter(TableHistory.Change::isArrival)
        .forEachOrdered(change -> arrivals.putIfAbsent(change.tableId(), change.at()));
    tables.putAll(manifest.tables());
    catalog.directory().sqlTables().inUse().forEach(this::discover);
    // Also adds the tables that have come and gone since the last plan. A purged table has no rows
    // to save, so it leaves a hole in the restorable moments. It is therefore added only if other
    // objects of SQL may need it.
    arrivals.keySet().stream()
        .flatMap(id -> timeline.periodsOf(id).limit(1))
        .map(Timeline.Period::table)
        .filter(table ->
            table.attributes().hasDefinition() || !catalog.directory().wasDropped(table.id()))
        .forEach(this::discover);
    tables.replaceAll((id, table) -> update(table));
    return manifest.with(tables, catalog.at().max(manifest.readAt()), lastId);
  }

  /**
   * Whether the backup saves a table. It always saves the table of erasures. Any other must be a
   * user's table with rows in this backup's residency domain, which a backup can follow: it has
   * history, unless it is multi-master, and some region has all its rows of a domain.
   */
  private boolean isWanted(TableSpec table) {
    return table.name().equals(BackupTables.ERASURES)
        || (BackupTables.isOfUsers(table)
            && BackupTables.domainsOf(table).contains(manifest.source().domain())
            && Coverable.check(catalog.directory(), table).isEmpty());
  }

  private void discover(TableSpec table) {
    if (!tables.containsKey(table.id()) && isWanted(table)) {
      HlcTimestamp since = arrivals.getOrDefault(table.id(), manifest.readAt());
      tables.put(table.id(), new SavedTable(table, since, HlcTimestamp.MAX, List.of()));
    }
  }

  /**
   * Plans the chains of one table. If the cluster has purged it, or it is no longer wanted, its
   * chains end at once, and an unfinished base is dropped.
   */
  private SavedTable update(SavedTable table) {
    Optional<TableSpec> found =
        catalog.directory().table(table.spec().id()).filter(it -> isWanted(it.undropped()));
    if (found.isEmpty()) {
      HlcTimestamp until = endOf(table);
      return new SavedTable(
          table.spec(),
          table.since(),
          until,
          table.chains().stream()
              .filter(Chain::hasBase)
              .map(chain -> chain.endedBy(until))
              .toList());
    }
    TableSpec spec = found.get().undropped();
    return found.get().dropped().isPresent()
        ? finishChains(new SavedTable(spec, table.since(), endOf(table), table.chains()))
        : continueChains(new SavedTable(spec, table.since(), HlcTimestamp.MAX, table.chains()));
  }

  /**
   * When a table that is dropped, replaced or no longer wanted ends for the backup. An end from an
   * earlier plan stays, unless the table has been undropped since. Otherwise it is the time of the
   * drop or replacement, or the catalog's time if the table is still in use.
   *
   * <p>Nodes take writes until they hear of a drop, so the result is no earlier than just after the
   * table's last saved change.
   */
  private HlcTimestamp endOf(SavedTable table) {
    int id = table.spec().id();
    HlcTimestamp end =
        table.isGone() && !arrivals.containsKey(id) ? table.until() : timeline.endOf(id);
    return table.chains().stream()
        .map(chain -> chain.lastChange().next())
        .reduce(end.equals(HlcTimestamp.MAX) ? catalog.at() : end, HlcTimestamp::max);
  }

  /**
   * Plans the chains of a table that is dropped, but that the cluster still keeps. A chain is over,
   * and ends, once it has passed the drop by a margin, or is broken. An unfinished base is given up
   * if it is over, or if another chain still follows the table. The table gets a new base only if
   * it has arrived since the last plan, and no chain follows or copies it.
   */
  private SavedTable finishChains(SavedTable table) {
    long endMillis = table.until().millis() + SavedTable.DROP_MARGIN.toMillis();
    Predicate<Chain> isOver =
        chain -> chain.upTo().millis() > endMillis || brokenChains.contains(chain.id());
    boolean isFollowed =
        table.chains().stream().anyMatch(chain -> chain.stage() == Chain.Stage.FOLLOWING);
    SavedTable next =
        table.with(
            table.chains().stream()
                .filter(chain -> chain.hasBase() || !(isFollowed || isOver.test(chain)))
                .map(chain -> isOver.test(chain) ? chain.endedBy(table.until()) : chain)
                .toList());
    return arrivals.containsKey(table.spec().id()) && !isFollowed && !next.isCopying()
        ? next.plus(Chain.startingAt(++lastId, nextStart(next)))
        : next;
  }

  /**
   * The moment at which a table's next base would leave no hole: where its newest chain stands, or
   * when the table arrived. If that chain has ended, and the table has arrived again since, as by
   * an undrop, it is the later of the two. MIN for a table without chains that is older than the
   * backup.
   */
  private HlcTimestamp nextStart(SavedTable table) {
    Optional<Chain> newest = table.lastWithBase();
    HlcTimestamp start = newest.map(Chain::upTo).orElse(table.since());
    return newest.filter(chain -> chain.stage() == Chain.Stage.FOLLOWING).isPresent()
        ? start
        : start.max(arrivals.getOrDefault(table.spec().id(), start));
  }

  /**
   * Plans the chains of a table in use. It drops an unfinished base if a chain is broken, and ends
   * the chains that are over. It begins a new chain unless a base is under way, or the newest chain
   * is intact and not yet due for a successor.
   */
  private SavedTable continueChains(SavedTable table) {
    boolean isBroken = table.chains().stream().anyMatch(chain -> brokenChains.contains(chain.id()));
    SavedTable next =
        table.with(
            table.chains().stream()
                .filter(chain -> chain.hasBase() || !isBroken)
                .map(chain -> endIfOver(table, chain))
                .toList());
    Optional<Chain> newest = next.lastWithBase();
    boolean isCurrent =
        newest
            .filter(chain ->
                chain.stage() == Chain.Stage.FOLLOWING
                    && !schedule.isDue(table, chain, catalog.at()))
            .isPresent();
    if (next.isCopying() || (isCurrent && !isBroken)) {
      return next;
    }
    // The next chain continues without a hole if history still has that moment.
    HlcTimestamp start = nextStart(next);
    // After a break, that moment is gone, and the new base is as of now. A multi-master table gets
    // one more try, because its copy in another region may still have the moment. It has had that
    // try if a base was under way at the break.
    boolean isGone =
        isBroken && (table.spec().placement().locality().isHomed() || table.isCopying());
    // The base is also as of now if the table has no feed, if its newest chain had none, or if the
    // table is older than the backup and has no chain yet.
    boolean isNow =
        isGone
            || !table.hasFeed()
            || newest.filter(chain -> chain.isScanOf(table.spec())).isPresent()
            || start.equals(HlcTimestamp.MIN);
    return next.plus(Chain.startingAt(++lastId, isNow ? catalog.at() : start));
  }

  /**
   * A chain ends once its successor has a base, or its history is gone. A chain with a feed ends
   * where it stands. A scan without a feed stands for all moments until the base of the newest
   * chain.
   */
  private Chain endIfOver(SavedTable table, Chain chain) {
    if (chain.stage() != Chain.Stage.FOLLOWING) {
      return chain;
    }
    Chain newest = table.lastWithBase().orElseThrow();
    if (newest.id() == chain.id() && !brokenChains.contains(chain.id())) {
      return chain;
    }
    return chain.endedBy(chain.isScanOf(table.spec()) ? newest.from() : chain.upTo());
  }
}
