package dev.isochrone.backup.run;

import com.google.common.collect.Streams;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Branch;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.wire.backup.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Takes a continuous backup, round by round. After any exception, call {@link #reopen}, which
 * continues from the last manifest. Not thread-safe.
 *
 * <p>A table's rows are saved in <b>chains</b>: a scan as of one moment, called the <b>base</b>,
 * followed by the table's feed. A multi-master table without history has no feed. It is scanned
 * again at intervals, and each such <b>scan of the present</b> stands for all moments until the
 * next one ends. A <b>prune</b>, which another process can make, removes old moments, and raises
 * the backup's <b>floor</b>, the earliest moment that it has.
 *
 * <p>Each round takes these steps:
 *
 * <ol>
 *   <li>It finds the regions that are away. A chain that waits for such a home gets a
 *       <b>branch</b>, which follows only the other homes.
 *   <li>It reads rows for all open chains and branches, in turns ({@link Round}).
 *   <li>It reads the <b>catalog</b>, the cluster's definitions, and writes the rows to files.
 *   <li>It begins and ends chains as the catalog demands ({@link ChainPlan}).
 *   <li>It commits a new <b>manifest</b>, which names the files, and reports to the cluster.
 * </ol>
 */
public final class BackupWriter {
  /** A feed that is this far behind and does not move is reported. */
  private static final Duration STALL = Duration.ofSeconds(20);

  /**
   * What stays the same for all writers of a process.
   *
   * @param name of the backup in {@code status} and metrics
   * @param ids draws the id of each writer
   */
  public record Context(
      BackupSource source,
      String name,
      Optional<DomainName> domain,
      Schedule schedule,
      Function<WrappingKeyUri, WrappingKey> wrappingKeys,
      Ticker ticker,
      LongSupplier ids) {}

  /**
   * The state after a round.
   *
   * @param restorable the newest moment to which all tables can be restored
   * @param upTo the time by which the backup's age is judged. It is {@code restorable}, or earlier
   *     if the scans of tables without a feed, or the saved erasures, are overdue
   * @param copying the tables whose base is being scanned
   * @param rows saved in this round
   * @param away the regions that are down or cut off
   * @param restorableWithout a later moment than {@code restorable}, which lacks the latest rows of
   *     the away regions
   */
  public record Progress(
      Optional<HlcTimestamp> restorable,
      HlcTimestamp upTo,
      List<TableName> copying,
      long rows,
      List<String> problems,
      Set<Region> away,
      Optional<HlcTimestamp> restorableWithout) {}

  /** Another process has taken the backup over. */
  public static final class ReplacedException extends Exception {
    private static final long serialVersionUID = 1;

    ReplacedException(Archive archive) {
      super("another process has taken over the backup in " + archive);
    }
  }

  private final Context context;
  private final Archive archive;
  private final SubjectCipher cipher;
  private Manifest manifest;
  private Catalog catalog;
  private Set<Region> away;

  /** The away regions that this process still reaches. */
  private Set<Region> answering = Set.of();

  /**
   * The catalog of the last call of {@code plan}. It has the same definitions as the newest catalog
   * file.
   */
  private Optional<Catalog> savedCatalog;

  private BackupWriter(Context context, Archive archive, Optional<Manifest> last)
      throws IOException, RefusedException {
    this.context = context;
    this.archive = archive;
    this.cipher = new SubjectCipher(context.wrappingKeys);
    this.catalog = context.source.catalog(0);
    var source = new Manifest.Source(catalog.directory().cluster().id(), context.domain);
    Manifest previous = last.orElse(Manifest.empty(source, catalog.at()));
    if (!previous.source().equals(source)) {
      throw new BackupException(
          "%s has the backup of %s, not of %s; choose an empty place"
              .formatted(archive, previous.source(), source));
    }
    // The next manifest, with a new writer's id. An earlier writer that still runs finds this id at
    // its next commit, and stops.
    this.manifest = previous.after(previous, context.ids.getAsLong());
    this.away =
        previous.branches().stream()
            .filter(Branch::isOpen)
            .map(Branch::without)
            .findAny()
            .orElse(Set.of());
    this.savedCatalog =
        last.isEmpty()
            ? Optional.empty()
            : Optional.of(archive.readCatalog(previous, HlcTimestamp.MAX));
  }

  /**
   * Begins a backup, or takes it over from any other writer. It starts again if another process has
   * stored a manifest under the same number meanwhile.
   */
  public static BackupWriter open(Context context, Archive archive)
      throws IOException, RefusedException {
    context.source.findAway(); // Otherwise a frozen region could use up the time for the catalog.
    while (true) {
      var writer = new BackupWriter(context, archive, archive.findManifest());
      writer.readCatalog();
      writer.plan(Set.of());
      if (archive.commit(writer.manifest)) {
        return writer;
      }
    }
  }

  /**
   * Returns a new writer of the same backup. It fails instead of beginning a new backup if the
   * manifests are gone, as on a disk that is not mounted.
   */
  public BackupWriter reopen() throws IOException, RefusedException {
    if (archive.findManifest().isEmpty()) {
      throw new IOException(archive + " has lost its manifests; is it still mounted?");
    }
    return open(context, archive);
  }

  /** Never goes back to an older catalog, and gets all changes since the saved one. */
  private void readCatalog() throws RefusedException, BackupException {
    catalog = context.source.catalog(savedCatalog.orElse(catalog).version());
  }

  public Archive archive() {
    return archive;
  }

  /**
   * Reads for about this long, and saves that.
   *
   * @param stop ends the reading early
   */
  public Progress runRound(Duration length, CountDownLatch stop)
      throws IOException, RefusedException, InterruptedException, ReplacedException {
    BackupSource.Away found = context.source.findAway();
    answering = found.answering();
    if (!found.regions().equals(away)) {
      away = found.regions();
      // Saves the catalog even if no definition has changed. A restore of the branches needs the
      // present homes, to tell which rows belong to the away regions.
      readCatalog();
      plan(Set.of());
      manifest = archive.add(manifest, catalog);
    }
    List<ChainReader> readers = openReaders();
    Round round = new Round(readers, outage(), context.source::findAway, context.ticker);
    long rows = 0;
    try {
      round.run(length, catalog.at(), stop);
      // Read after the rows, so that it has all their subjects and columns.
      readCatalog();
      for (ChainReader reader : readers) {
        if (hasLostItsName(reader.table()) || isFinishedBranch(reader)) {
          // Forgets that the reader was refused, so its chain does not count as broken.
          round.excuse(reader);
        }
        rows += save(reader, round);
      }
    } catch (FormatException e) {
      throw new IllegalStateException("the client has checked these keys and documents", e);
    }
    plan(round.brokenChains());
    commit();
    return report(rows, new ArrayList<>(round.problems()));
  }

  /**
   * Whether a table was renamed, dropped or replaced during the round: its name no longer leads to
   * its id, or the catalog's recent changes show that it had another name, as after a rename and a
   * rename back. A feed that asks for the old name is refused as if the history were gone, and that
   * refusal must not end the chain.
   */
  private boolean hasLostItsName(TableSpec table) {
    return catalog.directory().table(table.name()).filter(now -> now.id() == table.id()).isEmpty()
        || catalog.history().changes().stream()
            .filter(change -> change.tableId() == table.id())
            .flatMap(change -> change.before().stream())
            .anyMatch(old -> !old.name().equals(table.name()));
  }

  /**
   * Whether the reader's chain is a branch whose table has no away home any more. A failover ends
   * the feed of a branch, which is no problem, because the table's chain takes over again.
   */
  private boolean isFinishedBranch(ChainReader reader) {
    return manifest.branches().stream()
            .anyMatch(branch -> branch.chain().id() == reader.chain().id())
        && !outage().hasAwayHome(reader.table());
  }

  /** The chains that lag most come first, because a round may end before all had their turn. */
  private List<ChainReader> openReaders() {
    List<ChainReader> readers = new ArrayList<>();
    for (SavedTable table : manifest.tables().values()) {
      Optional<TableSpec> present = catalog.directory().table(table.spec().id());
      for (Chain chain : table.chains()) {
        if (present.isPresent() && chain.stage() != Chain.Stage.ENDED) {
          readers.add(
              new ChainReader(
                  context.source.rowsOf(catalog, present.get(), Set.of()), present.get(), chain));
        }
      }
    }
    for (Branch branch : manifest.branches()) {
      catalog
          .directory()
          .table(branch.tableId())
          .filter(table -> branch.isOpen() && outage().hasHealthyHome(table))
          .ifPresent(table ->
              readers.add(
                  new ChainReader(
                      context.source.rowsOf(catalog, table, branch.without()),
                      table,
                      branch.chain())));
    }
    readers.sort(Comparator.comparing(reader -> reader.chain().upTo().max(reader.chain().from())));
    return readers;
  }

  private Outage outage() {
    return new Outage(catalog, context.domain, away, answering);
  }

  /**
   * Writes what a reader has read to a file, and notes the chain's progress in the manifest.
   * Returns the number of saved rows.
   */
  private int save(ChainReader reader, Round round) throws IOException, FormatException {
    Chain chain = reader.chain();
    List<SavedRows.Row> rows = new ArrayList<>(reader.rows().size());
    try {
      for (SavedRows.Row row : reader.rows()) {
        Optional<Subject> subject =
            SubjectCipher.subjectOf(catalog.subjects(), reader.table(), row);
        rows.add(subject.isEmpty() ? row : cipher.seal(subject.get(), reader.table(), row));
      }
    } catch (WrappingKeyException e) {
      round.onProblem(reader, "the rows of a subject can't be sealed, because " + e.getMessage());
      return 0;
    }
    // A scan of the present that has just ended stands for the moments from now on. `isScanOf` is
    // true for a complete scan, and `scanned` marks it by setting `upTo` to MAX. So a complete scan
    // without that mark has ended in this round.
    if (chain.isScanOf(reader.table()) && !chain.upTo().equals(HlcTimestamp.MAX)) {
      chain = chain.scanned(catalog.at());
    }
    // Reports a feed that stands still: the base is complete, this round has brought no rows and no
    // later time, and the chain is more than STALL behind. An unchanged time alone does not show
    // that, because all rows of a large transaction have one time, and can take several rounds.
    if (chain.hasBase()
        && rows.isEmpty()
        && chain.upTo().equals(reader.savedUpTo())
        && catalog.at().millis() - chain.upTo().millis() > STALL.toMillis()) {
      round.onProblem(
          reader,
          "its feed stands still, because a home is away, a link lags or a transaction is in doubt; see 'isochrone status'");
    }
    if (!rows.isEmpty()) {
      chain = archive.add(chain, manifest.writer(), new SavedRows(chain.upTo(), rows));
    }
    manifest = manifest.with(reader.table().id(), chain);
    // Notes the moments at which the feed may lack versions of a lost region.
    for (Departure departure : catalog.directory().departures()) {
      manifest = reader.findDoubt(departure).map(manifest::plus).orElse(manifest);
    }
    return rows.size();
  }

  /**
   * Brings the manifest up to date with the catalog. It saves the catalog if definitions have
   * changed, and begins and ends chains and branches.
   *
   * @param brokenChains the ids of the chains whose history is gone
   */
  private void plan(Set<Integer> brokenChains) throws IOException {
    int known = manifest.history().changes().size();
    manifest = manifest.plusChanges(savedCatalog.orElse(catalog), catalog);
    List<TableHistory.Change> changes = manifest.history().changes().stream().skip(known).toList();
    if (!changes.isEmpty() || savedCatalog.filter(catalog::hasSameDefinitions).isEmpty()) {
      manifest = archive.add(manifest, catalog);
    }
    savedCatalog = Optional.of(catalog);
    manifest = new ChainPlan(manifest, catalog, context.schedule, brokenChains).next(changes);
    manifest = outage().planBranches(manifest);
  }

  /**
   * Stores the manifest under the next number. If that number is taken by a manifest with this
   * writer's id, a prune has come between, so this repeats the prune in its own manifest and tries
   * again. Any other id means that another writer has taken the backup over.
   */
  private void commit() throws IOException, ReplacedException {
    manifest = manifest.after(manifest, manifest.writer());
    while (!archive.commit(manifest)) {
      Manifest other = archive.manifest();
      if (other.writer() != manifest.writer()) {
        throw new ReplacedException(archive);
      }
      manifest = manifest.prunedLike(other).after(other, manifest.writer());
    }
  }

  /** Tells the cluster how far the backup has come. */
  private Progress report(long rows, List<String> problems) throws InterruptedException {
    List<SavedTable> tables = manifest.tablesOfUsers();
    Backup backup = new Backup(archive, manifest, catalog);
    Optional<HlcTimestamp> restorable = newestOf(backup);
    HlcTimestamp upTo =
        manifest.tables().values().stream()
            .map(this::overdueSince)
            .reduce(restorable.orElse(manifest.floor()), HlcTimestamp::min);
    var coverage =
        new Coverage(
            context.name,
            context.domain,
            tables.stream()
                .filter(table -> !table.isGone())
                .map(table -> (long) table.spec().id())
                .toList(),
            tables.stream().map(this::completeUpTo).reduce(upTo, HlcTimestamp::min),
            problems.stream().findFirst().orElse(""));
    try {
      context.source.report(coverage);
    } catch (RefusedException e) {
      problems.add(
          "the backup can't report to " + BackupTables.STATE + ": " + e.refusal().message());
    }
    List<TableName> copying =
        tables.stream().filter(SavedTable::isCopying).map(table -> table.spec().name()).toList();
    Optional<HlcTimestamp> without =
        restorable
            .filter(any -> !away.isEmpty())
            .flatMap(whole -> newestOf(backup.without(away)).filter(it -> it.isAfter(whole)));
    return new Progress(restorable, upTo, copying, rows, problems, away, without);
  }

  /**
   * The newest restorable moment, rounded down to the end of a millisecond, so that a restore
   * accepts the time as it is printed.
   */
  private static Optional<HlcTimestamp> newestOf(Backup backup) {
    return Streams.findLast(Backup.spans(backup.moments()).stream())
        .map(span -> HlcTimestamp.endOf(span.upperEndpoint().toEpochMilli()));
  }

  /**
   * The time up to which the backup of a multi-master table has the writes of all regions. The
   * backup follows one region's copy, which is as old as its slowest link. Returns MAX, for no
   * limit, for other tables and during a failover, when such a lag is expected.
   */
  private HlcTimestamp completeUpTo(SavedTable table) {
    Bytes token = table.lastWithBase().map(Chain::token).orElse(Bytes.EMPTY);
    if (token.isEmpty()
        || table.spec().placement().locality().isHomed()
        || !catalog.directory().overrides().versions().failovers().isEmpty()) {
      return HlcTimestamp.MAX;
    }
    try {
      return FeedToken.decode(token)
          .copy()
          .map(copy -> copy.complete().max(manifest.floor()))
          .orElse(HlcTimestamp.MAX);
    } catch (FormatException e) {
      throw new IllegalStateException("the backup has encoded this token", e);
    }
  }

  /**
   * The time from which a table counts as not backed up:
   *
   * <ul>
   *   <li>MAX if the table is gone and needs no more reading. It needs more only while its last
   *       chain with a base still follows a feed.
   *   <li>Without a complete base, the time since which the table belongs into the backup, but at
   *       least the floor.
   *   <li>With a feed, the time up to which the chain has its changes.
   *   <li>Without a feed, two scan intervals after its last scan.
   * </ul>
   *
   * <p>The restorable moments alone would not show that a table is overdue, because an old scan and
   * an old copy of the erasures leave all moments restorable.
   */
  private HlcTimestamp overdueSince(SavedTable table) {
    Optional<Chain> chain = table.lastWithBase();
    if (table.isGone()
        && chain
            .filter(last -> !last.isScanOf(table.spec()) && last.stage() == Chain.Stage.FOLLOWING)
            .isEmpty()) {
      return HlcTimestamp.MAX;
    } else if (chain.isEmpty()) {
      return table.since().max(manifest.floor());
    }
    return !chain.get().isScanOf(table.spec())
        ? chain.get().upTo()
        : HlcTimestamp.endOf(
            chain.get().from().millis() + 2 * context.schedule.scanEvery().toMillis());
  }
}
