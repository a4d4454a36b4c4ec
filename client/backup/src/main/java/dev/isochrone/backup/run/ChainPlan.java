package dev.isochrone.backup.run;

import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.client.Coverable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Brings the tables of a manifest in line with a new catalog, and begins and ends chains. Pure. */
final class ChainPlan {
  private final Manifest manifest;
  private final Catalog catalog;
  private final Schedule schedule;
  private final Set<Integer> brokenChains;
  private final SortedMap<Integer, SavedTable> tables = new TreeMap<>();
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
  }

  /**
   * Returns the next manifest.
   *
   * @param knownId tables with greater ids were created after the last catalog
   */
  Manifest next(int knownId) {
    manifest.tables().forEach((id, table) -> tables.put(id, update(table)));
    catalog.directory().tables().values().stream()
        .filter(table -> !tables.containsKey(table.id()) && isWanted(table.undropped()))
        .filter(table -> table.dropped().isEmpty() || table.id() > knownId)
        .sorted(Comparator.comparing(TableSpec::id))
        .forEachOrdered(table -> tables.put(table.id(), update(discover(table))));
    return manifest.with(tables, catalog.at().max(manifest.readAt()), lastId);
  }

  private boolean isWanted(TableSpec table) {
    return table.name().equals(BackupTables.ERASURES)
        || (BackupTables.isOfUsers(table)
            && BackupTables.domainsOf(table).contains(manifest.source().domain())
            && Coverable.check(catalog.directory(), table).isEmpty());
  }

  /**
   * A new table was missing in the last catalog, and begins where its namesake has ended since. If
   * it is dropped already, it can't be scanned, but its feed has all its rows.
   */
  private SavedTable discover(TableSpec found) {
    TableSpec table = found.undropped();
    HlcTimestamp since =
        tables.values().stream()
            .filter(old -> old.spec().name().equals(table.name()) && old.isGone())
            .filter(
                old ->
                    Optional.ofNullable(manifest.tables().get(old.spec().id()))
                        .filter(SavedTable::isGone)
                        .isEmpty())
            .map(SavedTable::until)
            .max(Comparator.naturalOrder())
            .orElse(manifest.readAt());
    return new SavedTable(
        table,
        since,
        HlcTimestamp.MAX,
        found.dropped().isPresent() ? List.of(Chain.emptyAt(++lastId, since)) : List.of());
  }

  private SavedTable update(SavedTable table) {
    Optional<TableSpec> found =
        catalog.directory().table(table.spec().id()).filter(it -> isWanted(it.undropped()));
    if (found.isEmpty()) {
      return end(table, table.until().min(replacedAt(table)), chain -> true);
    }
    SavedTable present =
        new SavedTable(found.get().undropped(), table.since(), HlcTimestamp.MAX, table.chains());
    return found
        .get()
        .dropped()
        .map(drop -> finish(present, drop.at()))
        .orElseGet(() -> continueChains(present));
  }

  private HlcTimestamp replacedAt(SavedTable table) {
    return catalog
        .directory()
        .table(table.spec().name())
        .filter(next -> next.id() != table.spec().id() && next.firstId() == table.spec().firstId())
        .map(next -> next.load().loadedAt())
        .filter(time -> time.isAfter(table.since()))
        .orElse(catalog.at());
  }

  /**
   * Nodes take writes until they hear of a drop, so the table lives until after its last change.
   */
  private SavedTable finish(SavedTable table, HlcTimestamp droppedAt) {
    HlcTimestamp until =
        table.chains().stream()
            .map(chain -> chain.lastChange().next())
            .reduce(droppedAt, HlcTimestamp::max);
    long endMillis = droppedAt.millis() + SavedTable.DROP_MARGIN.toMillis();
    return end(
        table,
        until,
        chain -> chain.upTo().millis() > endMillis || brokenChains.contains(chain.id()));
  }

  /** A table that is gone gets no new base. */
  private static SavedTable end(SavedTable table, HlcTimestamp until, Predicate<Chain> isComplete) {
    List<Chain> chains =
        table.chains().stream()
            .filter(Chain::hasBase)
            .map(chain -> isComplete.test(chain) ? chain.endedBy(until) : chain)
            .toList();
    return new SavedTable(table.spec(), table.since(), until, chains);
  }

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
            .filter(
                chain ->
                    chain.stage() == Chain.Stage.FOLLOWING
                        && !schedule.isDue(table, chain, catalog.at()))
            .isPresent();
    if (next.isCopying() || (isCurrent && !isBroken)) {
      return next;
    }
    // The next chain continues without a hole if history still has that moment.
    HlcTimestamp start = newest.map(Chain::upTo).orElse(table.since());
    boolean isNow = isBroken || !table.hasFeed() || start.equals(HlcTimestamp.MIN);
    return next.plus(Chain.startingAt(++lastId, isNow ? catalog.at() : start));
  }

  /** A chain ends once its successor has a base, or its history is gone. */
  private Chain endIfOver(SavedTable table, Chain chain) {
    if (chain.stage() != Chain.Stage.FOLLOWING) {
      return chain;
    }
    Chain newest = table.lastWithBase().orElseThrow();
    if (newest.id() == chain.id() && !brokenChains.contains(chain.id())) {
      return chain;
    }
    return chain.endedBy(table.hasFeed() ? chain.upTo() : newest.from());
  }
}
