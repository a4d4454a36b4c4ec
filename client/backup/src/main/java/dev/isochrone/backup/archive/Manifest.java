package dev.isochrone.backup.archive;

import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.wire.backup.Catalog;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a backup: which tables it has, and which files hold their rows and definitions. Rows
 * are in the {@link Chain chains} of each table. A <b>chain</b> is a full copy of the table as of
 * one moment, its <b>base</b>, followed by the later changes. Definitions are in <b>catalogs</b>,
 * which are copies of the cluster's directory, users and subjects. A <b>prune</b> deletes what only
 * the moments before some time need.
 *
 * <p>Only the manifest with the greatest number counts, and only the files that it names. So the
 * backup process can be killed at any point.
 *
 * @param writer the id of the writer that continues the backup; any other writer stops when it sees
 *     this
 * @param readAt the time of the last catalog that was read. Later tables are not known
 * @param floor earlier moments were pruned, or precede the backup
 * @param lastId the greatest id that any chain or catalog has got
 * @param catalogs the oldest first; at least one
 * @param tables by their ids
 * @param history when tables were created, altered and dropped
 * @param branches the changes that were saved while regions were away. A table's chain stops while
 *     one of its homes is away, so a <b>branch</b> continues it with the changes of the other homes
 */
public record Manifest(
    long number,
    long writer,
    Source source,
    HlcTimestamp readAt,
    HlcTimestamp floor,
    int lastId,
    List<SavedCatalog> catalogs,
    SortedMap<Integer, SavedTable> tables,
    SavedHistory history,
    List<Branch> branches) {
  /**
   * Which rows a backup has.
   *
   * @param domain empty for the rows that no residency domain binds
   */
  public record Source(ClusterId cluster, Optional<DomainName> domain) {
    @Override
    public String toString() {
      return "cluster "
          + cluster.hex()
          + domain.map(name -> ", domain " + name).orElse(", rows without a domain");
    }
  }

  /**
   * A catalog that differs from its predecessor.
   *
   * @param unchangedUpTo when the predecessor was last read
   * @param since when this one was first read
   */
  public record SavedCatalog(HlcTimestamp unchangedUpTo, HlcTimestamp since, String file) {}

  public Manifest {
    catalogs = List.copyOf(catalogs);
    branches = List.copyOf(branches);
    tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
  }

  /** A backup before its first round. */
  public static Manifest empty(Source source, HlcTimestamp now) {
    return new Manifest(
        0,
        0,
        source,
        HlcTimestamp.MIN,
        now,
        0,
        List.of(),
        new TreeMap<>(),
        SavedHistory.NONE,
        List.of());
  }

  /**
   * Returns this state with the number that follows {@code previous}, and with the given writer.
   */
  public Manifest after(Manifest previous, long nextWriter) {
    return new Manifest(
        previous.number + 1,
        nextWriter,
        source,
        readAt,
        floor,
        lastId,
        catalogs,
        tables,
        history,
        branches);
  }

  public Manifest with(Map<Integer, SavedTable> others, HlcTimestamp time, int nextLastId) {
    return new Manifest(
        number,
        writer,
        source,
        time,
        floor,
        nextLastId,
        catalogs,
        new TreeMap<>(others),
        history,
        branches);
  }

  Manifest with(SavedHistory other) {
    return new Manifest(
        number, writer, source, readAt, floor, lastId, catalogs, tables, other, branches);
  }

  public Manifest withBranches(List<Branch> others, int nextLastId) {
    return new Manifest(
        number, writer, source, readAt, floor, nextLastId, catalogs, tables, history, others);
  }

  /** Replaces a chain of a table, or that of its branch. */
  public Manifest with(int tableId, Chain chain) {
    SortedMap<Integer, SavedTable> changed = new TreeMap<>(tables);
    changed.computeIfPresent(tableId, (id, table) -> table.with(chain));
    return with(changed, readAt, lastId)
        .withBranches(
            branches.stream()
                .map(branch -> branch.chain().id() == chain.id() ? branch.with(chain) : branch)
                .toList(),
            lastId);
  }

  /** Adds the changes of tables between the last catalog and a newer one. */
  public Manifest plusChanges(Catalog last, Catalog next) {
    return with(history.plus(last, readAt, next));
  }

  /**
   * Notes a period in which a table's name, definition or rows are unknown, so that the table can't
   * be restored to it.
   */
  public Manifest plus(SavedHistory.Doubt doubt) {
    return with(
        new SavedHistory(
            history.changes(),
            Stream.concat(history.doubts().stream(), Stream.of(doubt)).toList()));
  }

  Manifest plus(SavedCatalog catalog) {
    List<SavedCatalog> all = Stream.concat(catalogs.stream(), Stream.of(catalog)).toList();
    return new Manifest(
        number, writer, source, readAt, floor, lastId + 1, all, tables, history, branches);
  }

  /** The last catalog that was read by then, or else the first. */
  public SavedCatalog catalogAt(HlcTimestamp moment) {
    return Streams.findLast(catalogs.stream().filter(catalog -> !catalog.since.isAfter(moment)))
        .orElse(catalogs.get(0));
  }

  /**
   * The next catalog, if the moment lies between the last reading of its predecessor and its own
   * first reading. It may then have been in force at the moment already.
   */
  public Optional<SavedCatalog> catalogMaybeAt(HlcTimestamp moment) {
    return catalogs.stream()
        .filter(catalog -> moment.isAfter(catalog.unchangedUpTo) && catalog.since.isAfter(moment))
        .findFirst();
  }

  /**
   * Returns the manifest without the chains, tables and catalogs that only earlier moments need.
   */
  public Manifest prunedTo(HlcTimestamp time) {
    SortedMap<Integer, SavedTable> kept = new TreeMap<>(tables);
    kept.replaceAll((id, table) ->
        table.with(table.chains().stream().filter(chain -> isNeeded(table, chain, time)).toList()));
    kept.values().removeIf(table -> table.chains().isEmpty() && time.isAfter(table.until()));
    List<SavedCatalog> later = catalogs.subList(catalogs.indexOf(catalogAt(time)), catalogs.size());
    return new Manifest(
        number,
        writer,
        source,
        readAt,
        floor.max(time),
        lastId,
        later,
        kept,
        history.prunedTo(time),
        branches.stream().filter(branch -> isNeeded(kept, branch, time)).toList());
  }

  /**
   * Whether a prune keeps a branch. A branch has no base: it continues the chain of its table that
   * has the branch's first moment. So it is useless once that chain is pruned. That can happen even
   * if the branch has moments from the floor on, because a branch can begin before the floor if its
   * table's chain has gone on for a moment. Otherwise a branch is kept by the same rule as a chain.
   */
  private static boolean isNeeded(
      Map<Integer, SavedTable> kept, Branch branch, HlcTimestamp floor) {
    SavedTable table = kept.get(branch.tableId());
    return table != null
        && table.chainAt(branch.chain().from()).isPresent()
        && isNeeded(table, branch.chain(), floor);
  }

  /**
   * Repeats in this manifest a prune that another process has made of an earlier manifest of the
   * same writer. Besides raising the floor, it drops the branches that {@code pruned} has lost,
   * because a prune by release 0.4.0 removes all branches. A branch whose id is above the last id
   * of {@code pruned} has begun since, and stays.
   */
  public Manifest prunedLike(Manifest pruned) {
    Set<Integer> kept = pruned.chains().map(Chain::id).collect(Collectors.toSet());
    return withBranches(
            branches.stream()
                .filter(branch ->
                    branch.chain().id() > pruned.lastId || kept.contains(branch.chain().id()))
                .toList(),
            lastId)
        .prunedTo(pruned.floor);
  }

  /**
   * Whether a prune keeps a chain: it is still open, or has moments from the floor on. The newest
   * chain of the table of erasures always stays, because a restore to any moment needs it.
   */
  private static boolean isNeeded(SavedTable table, Chain chain, HlcTimestamp floor) {
    return chain.stage() != Chain.Stage.ENDED
        || !floor.isAfter(chain.upTo())
        || (table.spec().name().equals(BackupTables.ERASURES)
            && table.lastWithBase().equals(Optional.of(chain)));
  }

  /** The tables that a restore of everything creates. */
  public List<SavedTable> tablesOfUsers() {
    return tables.values().stream().filter(table -> BackupTables.isOfUsers(table.spec())).toList();
  }

  /** The last of some moments, whose ranges must exclude their upper ends. */
  public static Optional<HlcTimestamp> newestOf(RangeSet<HlcTimestamp> moments) {
    return moments.isEmpty()
        ? Optional.empty()
        : Optional.of(new HlcTimestamp(moments.span().upperEndpoint().packed() - 1));
  }

  /** All files that it names. */
  public List<String> fileNames() {
    return Stream.concat(
            catalogs.stream().map(SavedCatalog::file),
            chains().flatMap(chain -> chain.fileNames().stream()))
        .toList();
  }

  private Stream<Chain> chains() {
    return Stream.concat(
        tables.values().stream().flatMap(table -> table.chains().stream()),
        branches.stream().map(Branch::chain));
  }

  /**
   * Whether the writer may yet add this file to a later manifest: the file is the writer's own, and
   * its id is new or is that of an open chain.
   */
  boolean mayAdd(FileName file) {
    return file.writer() == writer
        && (file.id() > lastId
            || chains()
                .anyMatch(chain -> chain.id() == file.id() && chain.stage() != Chain.Stage.ENDED));
  }
}
