package dev.isochrone.backup.restore;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.backup.restore.RestoreOrder.Waiver;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transit;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.failover.Standbys;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Restores tables from backups to one moment. Used once, by one thread.
 *
 * <p>The constructor chooses the moment and the <b>parts</b>, each of which is the rows of one
 * table in one backup. A cluster has one backup for each residency domain. {@code run} then takes
 * these steps:
 *
 * <ol>
 *   <li>It reads and checks every file before it writes anything.
 *   <li>It creates the domains, users and grants, and the tables without their SQL definitions.
 *   <li>It writes the rows and index entries as plain writes.
 *   <li>It sets the SQL definitions and TTLs.
 * </ol>
 *
 * <p>The <b>order</b> is the operator's request. It names some tables, or is <b>whole</b> and takes
 * all. A table that it gives another name is a <b>copy</b>. It can <b>waive</b> single checks.
 *
 * <p>After each written file, the restore saves its progress in the cluster as a <b>mark</b>. So
 * running the same {@link RestoreOrder} again continues an interrupted restore.
 */
public final class Restore {
  /** Hears of progress. */
  public interface Listener {
    /** Called after each file of a phase, with the files and rows so far. */
    void onFile(String phase, int done, int files, long rows);
  }

  /**
   * A table that was restored, or its part in one domain.
   *
   * @param asOf the restore's moment, or the end of the scan of a multi-master table without
   *     history
   * @param writes the rows and changes that this run has written
   * @param erased the versions that it has left out
   */
  public record Restored(
      TableName table, Optional<DomainName> domain, HlcTimestamp asOf, long writes, long erased) {}

  /**
   * The outcome of a restore.
   *
   * @param wholeMoment earlier than {@code moment} if the rows of homes that were away are as of
   *     this time. Indexes need a repair in that case, and foreign keys a check
   * @param notes what differs from the cluster of the backup
   */
  public record Result(
      HlcTimestamp moment, HlcTimestamp wholeMoment, List<Restored> tables, List<String> notes) {}

  /** A checked part, with the files that it needs. */
  private record Job(
      Selection.Part part, Destination destination, List<String> files, long erased) {}

  private final IsochroneClient client;
  private final List<Backup> backups;
  private final RestoreOrder order;
  private final Listener listener;
  private final Catalog cluster;
  private final Marks marks;
  private final Selection selection;

  /**
   * The rows that come from an earlier moment than the others, because their home was away and the
   * backup lacks their later changes. Usually empty.
   */
  private final OlderRows older;

  private final SavedSubjects subjects;
  private final Erasures erasures;
  private final ErasurePlan erasurePlan;
  private final List<String> notes = new ArrayList<>();
  private final Map<Key, Long> writes = new HashMap<>();
  private int checkedFiles;
  private long rows;

  /** Chooses the moment and the tables. */
  public Restore(
      IsochroneClient client,
      List<Backup> backups,
      RestoreOrder order,
      SubjectCipher cipher,
      Listener listener)
      throws RefusedException, IOException {
    this.client = client;
    this.backups = backups.stream().map(backup -> backup.without(order.withoutLatest())).toList();
    this.order = order;
    this.listener = listener;
    this.cluster = client.backups().catalog();
    this.marks = new Marks(client, cluster.directory());
    this.selection = Selection.of(this.backups, order, cluster.directory(), marks.all());
    this.older = OlderRows.of(backups, selection, order.withoutLatest());
    Catalog newest =
        backups.stream()
            .map(Backup::newest)
            .max(Comparator.comparingLong(Catalog::version))
            .orElseThrow();
    this.subjects =
        new SavedSubjects(newest.subjects(), cluster.subjects(), order.erasedSubjects());
    PartReader reader = new PartReader(selection.moment(), older, subjects, cipher);
    this.erasures = new Erasures(backups, cluster.directory());
    this.erasurePlan = new ErasurePlan(erasures, this.backups, selection, older, reader, order);
  }

  public HlcTimestamp moment() {
    return selection.moment();
  }

  public Result run() throws IOException, RefusedException, InterruptedException {
    try {
      Catalog then = backups.get(0).archive().readCatalog(backups.get(0).manifest(), moment());
      List<Job> jobs = check(then);
      for (Job job : jobs) {
        for (ResidencyDomain domain : job.destination.directory().domains().values()) {
          client.schema().createDomain(domain);
        }
      }
      restoreAccess(jobs, then);
      createTables(jobs);
      rows = 0;
      do {
        write(jobs);
      } while (rewindFailedOver(jobs));
      notes.addAll(selection.missing());
      noteMissingRows();
      return new Result(moment(), older.moment(), finish(jobs), notes);
    } catch (FormatException e) {
      throw new BackupException(
          "the backup has a row that this release can't read: " + e.getMessage());
    }
  }

  /**
   * Notes which rows the restore has not brought back: the later rows of homes that were away, or,
   * if the operator has named no moment, rows after the chosen moment that another option would
   * get.
   */
  private void noteMissingRows() throws BackupException {
    if (!older.isEmpty()) {
      notes.add(
          "the rows of %s and global tables are as of %s, so transactions over regions since then may be torn"
              .formatted(older.away(), Instant.ofEpochMilli(older.moment().millis())));
    } else if (order.moment().isEmpty()) {
      Selection.findOption(backups, order, Range.greaterThan(moment()))
          .ifPresent(option ->
              notes.add(
                  "the backup has later rows of some homes; to get them, restore with " + option));
    }
  }

  /**
   * Makes all checks that can refuse the restore, and changes nothing in the cluster.
   *
   * @param then the saved catalog of the restore's moment
   */
  private List<Job> check(Catalog then) throws IOException, RefusedException, FormatException {
    // Rows that access control has protected must not become readable for everyone in another
    // cluster. If the backup's own cluster has no access control now, that is not refused.
    if (then.access().isEnabled()
        && !cluster.access().isEnabled()
        && !isSameCluster()
        && !order.waives(Waiver.ACCESS_CONTROL)) {
      throw new BackupException(
          "access control has protected these rows, and this cluster has none; run 'isochrone auth enable' first, or add --waive access-control");
    }
    for (Selection.Part part : selection.parts()) {
      checkName(part);
    }
    checkFormatLevel();
    List<Selection.Part> parts = fit(selection.schema(), cluster.directory(), note -> {});
    List<Destination> destinations = new ArrayList<>();
    for (Selection.Part part : parts) {
      destinations.add(checkDestination(part, parts));
      // The cluster's present grants may expose the rows. So may the saved grants, which a whole
      // restore into another cluster can bring back before the rows.
      checkUnexposed(part, cluster.access());
      if (order.isWhole() && !isSameCluster()) {
        checkUnexposed(part, then.access());
      }
    }
    if (!order.waives(Waiver.ERASURES)) {
      erasures.addAll(client);
      for (Backup backup : backups) {
        erasures.addAll(backup);
      }
      erasurePlan.make();
      notes.addAll(erasurePlan.notes());
    }
    List<Job> jobs = new ArrayList<>();
    for (Selection.Part part : parts) {
      checkNoNewErasure(part);
      jobs.add(checkFiles(part, destinations.get(jobs.size())));
    }
    return jobs;
  }

  /** Returns the parts with names and SQL definitions that fit the tables in the directory. */
  private List<Selection.Part> fit(Schema saved, Directory directory, Consumer<String> onNote)
      throws BackupException {
    return new Targets(saved, selection.wanted(), directory, marks.all())
        .fit(selection.parts(), onNote);
  }

  /**
   * Refuses SQL definitions that need a higher format level than the cluster has. Controllers store
   * definitions unread, so they can't refuse them.
   */
  private void checkFormatLevel() throws BackupException {
    int needed =
        selection.parts().stream()
            .flatMap(part -> selection.schema().object(part.table().spec().name()).stream())
            .mapToInt(SqlObject::formatLevel)
            .max()
            .orElse(0);
    if (needed <= FormatFeature.DEFINITIONS.level()) {
      return;
    }
    int level =
        client.monitoring().briefStatus(List.of()).values().stream()
            .flatMap(status -> status.toOptional().stream())
            .mapToInt(status -> status.around().formatLevel())
            .max()
            .orElseThrow(() ->
                new BackupException(
                    "no node has told its format level; check that 'isochrone status' works for this user"));
    if (level < needed) {
      throw new BackupException(
          "the SQL definitions of the backup need format level %s, and the cluster has level %s; restore into a cluster with controllers, or upgrade all servers, then run 'isochrone upgrade finalize'"
              .formatted(needed, level));
    }
  }

  /**
   * Refuses a part whose name is taken by a table that this restore has not created. An index,
   * sequence or type gets another name instead, unless the order names it, or the table in its way
   * is from an unfinished restore.
   *
   * <p>A table can be restored in several runs, one for each domain, so a table from such a run
   * counts as this restore's own. But once the table has its SQL definition, it takes no part that
   * has not begun yet.
   */
  private void checkName(Selection.Part part) throws IOException, RefusedException {
    Optional<TableSpec> present = cluster.directory().table(part.name());
    boolean needsName =
        !part.attributes().links().isInternal() || order.tables().containsValue(part.name());
    if (present.isPresent() && (needsName || marks.isUnfinished(present.get()))) {
      marks.requireOwn(present.get(), part.mark(moment()));
      if (present.get().attributes().hasDefinition() && marks.find(part.mark(moment())).isEmpty()) {
        throw new BackupException(
            "the table %s has its constraints already, so it takes no further domain; drop it, and restore all its domains in one run"
                .formatted(part.name()));
      }
    }
  }

  /**
   * Refuses a table with row security if a caller who is no administrator could read it during the
   * restore. Its policies arrive with the definitions, after the rows. The table does not exist
   * yet, so a grant with a condition, such as {@code home in eu}, counts as if its condition were
   * met.
   */
  private void checkUnexposed(Selection.Part part, AccessPolicy access) throws BackupException {
    TableSpec saved = part.table().spec();
    if (!access.isEnabled()
        || order.waives(Waiver.ACCESS_CONTROL)
        || selection
            .schema()
            .object(saved.visibleName())
            .filter(table -> table.spec().attributes().hasRowSecurity())
            .isEmpty()) {
      return;
    }
    Target table = Target.ofUnknown(part.name());
    for (Grant grant : access.grants()) {
      Rights rights = access.rightsOf(Identity.of(grant.holder()));
      if (!rights.permits(Action.ADMIN, table)
          && (rights.permits(Action.READ, table)
              || rights.unmetConditions(Action.READ, table).findAny().isPresent())) {
        throw new BackupException(
            "%s has no row security until the restore ends, and %s could read it; keep such callers away, and add --waive access-control"
                .formatted(part.name(), grant.holder()));
      }
    }
  }

  private Destination checkDestination(Selection.Part part, List<Selection.Part> parts)
      throws IOException, RefusedException {
    Destination destination =
        Destination.of(Selection.definitionOf(part, parts), order.regions(), cluster.directory());
    // The rows pass through this process, so it must run in a region of their residency domain.
    // `outside` has the reason if it does not.
    Optional<String> outside =
        part.domain().flatMap(domain -> Transit.check(client, destination.directory(), domain));
    if (outside.isPresent() && !order.waives(Waiver.TRANSIT)) {
      throw new BackupException(outside.get() + ", or add --waive transit");
    }
    return destination;
  }

  /**
   * Refuses to continue an unfinished table if rows were erased in its original meanwhile. Such an
   * erasure spares the restored tables that exist already. So the rows that are written keep the
   * erased ones, and would not agree with the indexes that are still to come, from which the
   * restore leaves them out.
   */
  private void checkNoNewErasure(Selection.Part part) throws BackupException {
    if (!part.isCopy()
        && marks.find(part.mark(moment())).filter(mark -> !mark.isDone()).isPresent()
        && cluster.directory().table(part.name()).filter(erasures::hasSpared).isPresent()) {
      throw new BackupException(
          "rows were erased in the original of %s after this restore began; drop the unfinished tables, which 'isochrone status' names, and restore again"
              .formatted(part.name()));
    }
  }

  /** Reads the part's files up to the moment, and checks the home that each row would get. */
  private Job checkFiles(Selection.Part part, Destination destination)
      throws IOException, FormatException {
    Optional<DomainName> domain = part.domain().filter(any -> !order.waives(Waiver.DOMAIN));
    int allFiles =
        selection.parts().stream().mapToInt(each -> each.chain().fileNames().size()).sum();
    List<String> files = new ArrayList<>();
    long erased = 0;
    for (String file : part.chain().fileNames()) {
      PartReader.Batch batch = erasurePlan.read(part, file);
      for (Key key : batch.rows().keySet()) {
        destination.checkHome(key, domain);
      }
      files.add(file);
      erased += batch.erased();
      rows += batch.rows().size();
      listener.onFile("checking", ++checkedFiles, allFiles, rows);
      if (batch.isLast()) {
        break;
      }
    }
    return new Job(part, destination, files, erased);
  }

  /**
   * Restores users and grants, if everything is restored into another cluster that is still empty.
   * They come before the first table, so a restore that finds a mark has them already.
   */
  private void restoreAccess(List<Job> jobs, Catalog then) throws RefusedException, IOException {
    if (!order.isWhole()
        || jobs.stream().anyMatch(job -> marks.find(job.part.mark(moment())).isPresent())) {
      return;
    } else if (isSameCluster()
        || cluster.directory().tables().values().stream()
            .anyMatch(table -> table.dropped().isEmpty() && BackupTables.isOfUsers(table))) {
      notes.add(
          "the cluster keeps its own users and grants, because it is not a new and empty one");
      return;
    }
    new AccessRestore(client, order.regions(), notes::add).run(then.access());
    Backup backup = backups.get(0);
    // A backup reads the catalog only from time to time. If the moment lies between two readings
    // with different grants, it is unknown which of them were in force at the moment.
    Optional<Manifest.SavedCatalog> next = backup.manifest().catalogMaybeAt(moment());
    if (next.isPresent()
        && !backup
            .archive()
            .readCatalog(backup.manifest(), next.get().since())
            .access()
            .equals(then.access())) {
      notes.add(
          "users and grants are those of %s; they were changed afterwards, maybe before the moment"
              .formatted(Instant.ofEpochMilli(next.get().unchangedUpTo().millis())));
    }
  }

  /** Creates the missing tables. Those that share subjects in the backup share them here, too. */
  private void createTables(List<Job> jobs)
      throws RefusedException, InterruptedException, BackupException {
    Map<TableName, TableSpec> tables = new HashMap<>(cluster.directory().tables());
    Map<Integer, Integer> newIds = new HashMap<>();
    for (Job job : jobs) {
      TableSpec old = job.part.table().spec();
      RestoreMark fresh = job.part.mark(moment());
      TableSpec table = tables.get(job.part.name());
      if (table == null) {
        // The first id of an existing table whose subjects are to cover the new table too; 0 for
        // none. In the backup's own cluster, that is the original. In another cluster, it is a
        // table that this run has already restored from the same original; createIn gives the first
        // one its subjects.
        int subjectsOf = isSameCluster() ? old.firstId() : newIds.getOrDefault(old.firstId(), 0);
        marks.save(fresh); // First, so that no table is left without a mark.
        table =
            client
                .backups()
                .createCopy(
                    job.destination.table(),
                    subjects.concern(old, isSameCluster() ? cluster.subjects() : Subjects.NONE)
                        ? subjectsOf
                        : 0);
        tables.put(table.name(), table);
      }
      // A mark has the table id 0 until its table exists. It now gets the id, and the home version
      // after which a move of homes makes the writing begin again.
      if (marks.find(fresh).filter(mark -> mark.tableId() != 0).isEmpty()) {
        marks.save(fresh.begun(table.id(), client.directory().overrides().versions().current()));
      }
      newIds.putIfAbsent(old.firstId(), table.firstId());
    }
    if (!isSameCluster()) {
      subjects.createIn(client, newIds, notes::add);
    }
  }

  private void write(List<Job> jobs)
      throws IOException, RefusedException, InterruptedException, FormatException {
    int allFiles = jobs.stream().mapToInt(job -> job.files.size()).sum();
    int earlierFiles = 0;
    for (Job job : jobs) {
      var table =
          new TableWriter(
              client.backups().target(job.part.name(), (int) markOf(job).tableId()),
              job.destination.table());
      RestoreMark mark = markOf(job);
      for (int file = (int) mark.files(); !mark.isDone() && file < job.files.size(); file++) {
        Map<Key, List<Document>> batch = erasurePlan.read(job.part, job.files.get(file)).rows();
        requireCreated(job, client.directory());
        table.write(batch);
        writes.merge(mark.key(), (long) batch.size(), Long::sum);
        rows += batch.size();
        listener.onFile("writing", earlierFiles + file + 1, allFiles, rows);
        // A mark counts the written files. If some rows are from an older moment, the next run may
        // find other files for this moment, so the count would be wrong. Then no progress is saved.
        if (older.isEmpty()) {
          marks.save(markOf(job).afterFile());
        }
      }
      earlierFiles += job.files.size();
    }
  }

  /**
   * Resets the marks of the unfinished tables whose homes have moved since their writing began,
   * because a failover may have lost rows that were acknowledged. Returns whether any table must
   * begin again.
   */
  private boolean rewindFailedOver(List<Job> jobs) throws RefusedException, InterruptedException {
    HomeOverrides homes = client.backups().catalog().directory().overrides();
    boolean hasRewound = false;
    for (Job job : jobs) {
      RestoreMark mark = markOf(job);
      int id = (int) mark.tableId();
      if (!mark.isDone()
          && homes.byTable().getOrDefault(id, Collections.emptySortedMap()).values().stream()
              .anyMatch(moved -> moved.epoch() > mark.homeVersion())) {
        marks.save(mark.begun(id, homes.versions().current()));
        hasRewound = true;
      }
    }
    return hasRewound;
  }

  /**
   * Restores definitions and TTLs, and marks the tables as done. A copy under another name shows
   * the past, so it gets no TTL.
   *
   * <p>The jobs end in reverse order, so the tables that the order names end after those that they
   * need. If this step is interrupted, the same order thus still finds an unfinished mark.
   */
  private List<Restored> finish(List<Job> jobs)
      throws RefusedException, InterruptedException, BackupException {
    define(jobs);
    Schema live =
        Schema.of(new StoredTables(0, client.refreshDirectory().sqlTables().inUse().toList()));
    jobs.stream()
        .map(job -> job.part.name())
        .distinct()
        .forEach(name ->
            live.object(name).flatMap(live.databaseOf(name)::noteWeaker).ifPresent(notes::add));
    gatherRows(jobs, live);
    List<Restored> restored = new ArrayList<>();
    for (Job job : Lists.reverse(jobs)) {
      Ttl ttl = job.part.attributes().ttl();
      if (!ttl.isNone() && !job.part.isCopy() && !markOf(job).isDone()) {
        client.backups().restoreTtl(job.part.name(), ttl);
      }
      marks.save(markOf(job).done());
      HlcTimestamp asOf =
          job.part.chain().isScanOf(job.part.table().spec()) ? job.part.chain().from() : moment();
      restored.add(
          new Restored(
              job.part.name(),
              job.part.domain(),
              asOf,
              writes.getOrDefault(markOf(job).key(), 0L),
              job.erased));
    }
    return Lists.reverse(restored);
  }

  /**
   * Sets the SQL definitions, and waits until the nodes know them. It fits them to the cluster
   * again, because SQL may have changed the cluster meanwhile. Indexes and types come first,
   * because their table takes no writes without them.
   */
  private void define(List<Job> jobs)
      throws RefusedException, InterruptedException, BackupException {
    Directory directory = client.refreshDirectory();
    for (Job job : jobs) {
      requireCreated(job, directory);
    }
    List<TableName> defined = new ArrayList<>();
    for (Selection.Part part :
        fit(erasurePlan.schema(), directory, notes::add).stream()
            .sorted(Comparator.comparing(each -> !each.attributes().links().isInternal()))
            .toList()) {
      if (part.attributes().hasDefinition()) {
        if (!isDefined(directory, part.name())) {
          client.backups().define(part.name(), keepable(part, directory));
        }
        defined.add(part.name());
      }
    }
    if (!defined.isEmpty()) {
      awaitDefinitions(defined);
    }
  }

  /**
   * The part's attributes, without the survival of a region's loss if the table has no heir. That
   * can happen in a smaller cluster, and the table would then refuse every commit.
   */
  private TableAttributes keepable(Selection.Part part, Directory directory) {
    Optional<Refusal> noHeir =
        directory
            .table(part.name())
            .filter(any -> part.attributes().survivesRegion())
            .flatMap(new Standbys(directory)::checkHeirs);
    if (noHeir.isEmpty()) {
      return part.attributes();
    }
    notes.add(
        "%s has survive = 'zone' now, because no other region may inherit its rows"
            .formatted(part.name()));
    return part.attributes().withSurvival(false);
  }

  /**
   * Moves restored child rows to the homes of their parents. That concerns the tables whose foreign
   * key for {@code home_of} was valid in the backup, and is not valid now, for example because the
   * parent was not restored. Such a parent may have moved to another home since the moment.
   */
  private void gatherRows(List<Job> jobs, Schema live) {
    Schema saved = selection.schema();
    List<TableName> untied =
        jobs.stream()
            .map(Job::part)
            .filter(part ->
                !part.isCopy()
                    && hasValidHomeKey(saved, part.table().spec().name())
                    && !hasValidHomeKey(live, part.name()))
            .map(Selection.Part::name)
            .distinct()
            .toList();
    for (TableName table : untied) {
      try {
        notes.addAll(client.schema().gatherRows(table));
      } catch (RefusedException e) {
        notes.add(
            "rows of %s may be away from their parents (%s); run ALTER TABLE ... VALIDATE CONSTRAINT, which moves them"
                .formatted(table, e.refusal().message()));
      }
    }
  }

  private static boolean hasValidHomeKey(Schema schema, TableName table) {
    return schema
        .table(table)
        .flatMap(found -> Reference.homeKey(schema, found))
        .filter(key -> key.key().isValid())
        .isPresent();
  }

  /**
   * Refuses to go on if the job's name no longer belongs to the table that the restore has created.
   * Calls find a table by its name, so they would reach another table.
   */
  private void requireCreated(Job job, Directory directory) throws BackupException {
    if (directory.table(job.part.name()).filter(markOf(job)::isOf).isEmpty()) {
      throw new BackupException(
          "the table %s was dropped or replaced during the restore; run the restore again"
              .formatted(job.part.name()));
    }
  }

  /**
   * Waits until the nodes have the definitions, because a node enforces only those that it knows.
   */
  private void awaitDefinitions(List<TableName> tables) throws InterruptedException {
    Predicate<Directory> hasAll =
        directory -> tables.stream().allMatch(table -> isDefined(directory, table));
    Set<NodeId> behind = client.schema().awaitPropagation(hasAll);
    if (!behind.isEmpty()) {
      notes.add(
          "the nodes %s may not know the constraints yet; don't write through them while 'isochrone status' names them"
              .formatted(behind));
    }
  }

  private static boolean isDefined(Directory directory, TableName name) {
    return directory.table(name).filter(table -> table.attributes().hasDefinition()).isPresent();
  }

  private RestoreMark markOf(Job job) {
    return marks.find(job.part.mark(moment())).orElseThrow();
  }

  private boolean isSameCluster() {
    return backups.get(0).manifest().source().cluster().equals(cluster.directory().cluster().id());
  }
}
