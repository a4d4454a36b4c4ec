package dev.isochrone.backup.restore;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.restore.RestoreOrder.Waiver;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.syntax.Constraint.Action;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Works out what erasures change in a restore, so that erased data does not come back. The restore
 * brings back the rows as of one <b>moment</b>, and the backup still has the rows that were erased
 * later. Call {@code make} once, and then read the backup's files through {@code read}. Used by one
 * thread.
 *
 * <p>The restore leaves out erased rows and their index entries. Materialized views of their tables
 * come back without rows.
 *
 * <p>An erasure that has followed foreign keys also takes the children along, even those that were
 * deleted before it. Other children of an erased row are <b>detached</b> if their foreign key says
 * so: the key is set to null. Otherwise they stop the restore. For example, erasing a customer
 * leaves out the customer's orders, and detaches the users whom the customer has invited.
 *
 * <p>An <b>orphan</b> is a saved child of an erased row. It is <b>living</b> if it exists at the
 * moment, and <b>adopted</b> if it got another parent afterwards, so that no erasure has taken it.
 */
final class ErasurePlan {
  private final Erasures erasures;
  private final Schema schema;
  private final HlcTimestamp moment;

  /**
   * The earliest moment as of which any row is restored. It is before {@code moment} if a home was
   * away. An erasure after it may concern rows that the restore brings back.
   */
  private final HlcTimestamp oldest;

  /** The saved rows to restore, by table id. A table has one part for each residency domain. */
  private final ListMultimap<Integer, Selection.Part> parts;

  private final List<Backup> backups;
  private final PartReader reader;
  private final RestoreOrder order;
  private final Draft definitions;
  private final DetachedRows detached = new DetachedRows();
  private final Map<Integer, ErasedRows> rows = new HashMap<>();

  /** The tables whose erased rows take their children along. */
  private final Set<Table> cascading = new HashSet<>();

  /** The tables in which the plan removes or changes rows that no erasure record names. */
  private final Set<Table> shortened = new HashSet<>();

  /** Messages for the operator about what the restore has left out or changed. */
  private final Set<String> notes = new LinkedHashSet<>();

  /** Creates an empty plan. */
  ErasurePlan(
      Erasures erasures,
      List<Backup> backups,
      Selection selection,
      OlderRows older,
      PartReader reader,
      RestoreOrder order) {
    this.erasures = erasures;
    this.backups = backups;
    this.schema = selection.schema();
    this.moment = selection.moment();
    this.oldest = older.moment();
    this.parts = Multimaps.index(selection.parts(), part -> part.table().spec().id());
    this.reader = reader;
    this.order = order;
    this.definitions = new Draft(schema);
  }

  /**
   * Reads the files that the plan needs, and refuses a restore that can't be right.
   *
   * <p>It first finds the erased rows of the restored tables and of their parents, direct or not.
   * Then it follows the foreign keys down to the children, and checks the children that remain.
   * Views and index entries come last, because they depend on all that.
   */
  void make() throws IOException, FormatException {
    List<Table> restored =
        schema.tables().stream()
            .filter(table -> table.specs().stream().anyMatch(spec -> !partsOf(spec).isEmpty()))
            .toList();
    Set<Table> withAncestors =
        ImmutableSet.copyOf(
            Traverser.<Table>forGraph(
                    child -> Lists.transform(schema.referencesFrom(child), Reference::parent))
                .depthFirstPostOrder(restored));
    for (Table table : withAncestors) {
      // Parents come before their children here. Only a restored table needs the search by later
      // keys, and a materialized view does not, because it is emptied as a whole.
      if (restored.contains(table) && table.materialization().isEmpty()) {
        findByLaterKeys(table.spec());
      }
      if (erasures.of(table.spec(), oldest, note -> {}).stream()
          .anyMatch(ErasedPrefixes::cascades)) {
        cascading.add(table);
      }
      // The rows of erased subjects are left out anyway when they are read. Their keys are needed
      // only if indexes, children or views depend on the table.
      if (new SqlTables(schema.stored().all()).hasDependents(table.spec())) {
        findSubjects(table);
      }
    }
    followForeignKeys(withAncestors);
    for (Table table : schema.tables()) {
      for (Reference reference : schema.referencesFrom(table)) {
        checkParents(reference);
      }
    }
    for (Table table : restored) {
      if (table.materialization().isPresent() && showsErasedRows(table)) {
        emptyView(table);
      } else {
        findEntries(table);
      }
    }
  }

  /** Reads a file without its erased rows, and with the changes of detached rows. */
  PartReader.Batch read(Selection.Part part, String file) throws IOException, FormatException {
    PartReader.Batch batch = reader.read(part, file, rowsOf(part.table().spec()));
    detached.apply(part, file, batch.rows());
    return batch;
  }

  /** What to leave out of a table of the backup. */
  private ErasedRows rowsOf(TableSpec table) {
    return rows.computeIfAbsent(
        table.id(),
        any ->
            new ErasedRows(
                moment,
                erasures.of(table, oldest, notes::add).stream()
                    .flatMap(each -> each.byKeyOf(table).stream())
                    .toList()));
  }

  /** The schema in which emptied views are not populated, and broken foreign keys not valid. */
  Schema schema() {
    return definitions.schema();
  }

  List<String> notes() {
    return List.copyOf(notes);
  }

  private List<Selection.Part> partsOf(TableSpec table) {
    return parts.get(table.id());
  }

  /** The groups of erasures for a table that have any erasure after {@code oldest}. */
  private List<ErasedPrefixes> erasedLater(TableSpec table) {
    return erasures.of(table, oldest, notes::add).stream()
        .filter(each -> each.hasAnyAfter(oldest))
        .toList();
  }

  /**
   * Whether a materialized view may show erased rows of its sources, direct or not. A view may show
   * rows that were deleted long before the moment, so any later erasure counts, even if it matches
   * no restored row.
   */
  private boolean showsErasedRows(Table table) {
    Traverser<Table> sources =
        Traverser.forGraph(each ->
            each.materialization()
                .map(view -> schema.dependencies().sourcesOf(view.query()))
                .orElse(Set.of()));
    return Streams.stream(sources.breadthFirst(table))
        .anyMatch(source -> !erasedLater(source.spec()).isEmpty() || shortened.contains(source));
  }

  /**
   * Leaves out all rows of a materialized view. An ordinary view is marked as not populated. The
   * nodes fill a continuous view by themselves once they find no record of its progress.
   */
  private void emptyView(Table table) {
    table.specs().forEach(spec -> rowsOf(spec).addAll());
    Materialization view = table.materialization().orElseThrow();
    if (!view.isContinuous()) {
      definitions.put(view.state(), view.definition().populated(false));
    }
    boolean isCopy = partsOf(table.spec()).stream().allMatch(Selection.Part::isCopy);
    notes.add(
        "the materialized view %s has no rows, because rows of its sources were erased; %s"
            .formatted(
                table.spec().name(),
                isCopy
                    ? "restore these instead"
                    : view.isContinuous()
                        ? "it fills itself shortly"
                        : "run REFRESH MATERIALIZED VIEW"));
  }

  /**
   * Handles the erasures that name other key columns than the saved table has, because a rewrite
   * changed its key after the moment. Refuses the restore if their rows can't be found.
   */
  private void findByLaterKeys(TableSpec table) throws IOException, FormatException {
    for (ErasedPrefixes prefixes : erasedLater(table)) {
      if (prefixes.byKeyOf(table).isPresent() || findByLaterKey(table, prefixes)) {
        continue;
      }
      String cause =
          "rows of %s were erased by the key %s, whose values are unknown for the rows of this moment"
              .formatted(table.name(), Lists.transform(prefixes.key(), ErasureScope.Field::name));
      if (!order.waives(Waiver.CHANGED_KEYS)) {
        throw new BackupException(
            cause
                + "; restore to a moment after the change of the key, or add --waive changed-keys and erase the rows again");
      }
      notes.add(cause + "; they may be back, so erase them again");
    }
  }

  /**
   * Computes the later key of each saved row, and leaves out the rows that were erased by it.
   * Returns false if that is not possible for all rows. It uses the table's last definition in the
   * backup, because the columns of the later key may have been added or filled after the moment.
   */
  private boolean findByLaterKey(TableSpec table, ErasedPrefixes prefixes)
      throws IOException, FormatException {
    boolean hasAll = !partsOf(table).isEmpty();
    for (Selection.Part part : partsOf(table)) {
      TableSpec last =
          part.backup().manifest().tables().getOrDefault(table.id(), part.table()).spec();
      Optional<LaterKey> key =
          Schema.of(new StoredTables(0, List.of(last)))
              .table(last.name())
              .map(defined -> new LaterKey(defined, prefixes.key()))
              .filter(LaterKey::isDerivable);
      hasAll &= key.isPresent() && rowsOf(table).addByLaterKey(reader, part, key.get(), prefixes);
    }
    return hasAll;
  }

  /**
   * Leaves out the index entries of a table's erased and detached rows, and computes the new
   * entries of the detached ones.
   */
  private void findEntries(Table table) throws IOException, FormatException {
    ErasedRows erased = rowsOf(table.spec());
    for (Index index : table.allIndexes()) {
      Set<Key> changed = detached.changedIn(index);
      if (index.hasEntries() && !(erased.isEmpty() && changed.isEmpty())) {
        TableSpec entries = index.entries().spec();
        for (Selection.Part part : partsOf(entries)) {
          rowsOf(entries)
              .addEntries(
                  reader, part, (row, time) -> changed.contains(row) || erased.contains(row, time));
        }
      }
    }
    for (Selection.Part part : partsOf(table.spec())) {
      detached.computeEntries(reader, table, part);
    }
  }

  /**
   * Leaves out the rows of erased subjects, and marks their table so that the children follow. It
   * searches the rows, because the backup may lack the records of a subject's erasure.
   */
  private void findSubjects(Table table) throws IOException, FormatException {
    for (Selection.Part part : savedParts(table.spec())) {
      // A row maps to true if it exists at the moment.
      Map<Key, Boolean> found = reader.rowsOfErasedSubjects(part);
      if (rowsOf(table.spec()).addRows(found.keySet())) {
        cascading.add(table);
      }
      if (found.containsValue(true)) {
        shortened.add(table);
      }
    }
  }

  /** Leaves out the children of erased rows, and their children, until no further row is found. */
  private void followForeignKeys(Set<Table> tables) throws IOException, FormatException {
    Set<Table> due = new LinkedHashSet<>(Sets.intersection(tables, cascading));
    while (!due.isEmpty()) {
      Table parent = due.iterator().next();
      due.remove(parent);
      for (Reference reference : schema.referencesTo(parent)) {
        if (tables.contains(reference.child())
            && actionOf(reference) == Action.CASCADE
            && eraseChildren(reference)) {
          due.add(reference.child());
        }
      }
    }
  }

  /**
   * What an erasure of the parent does to the children. The records don't tell which table an
   * erasure has named, so this assumes that it named the parent. A row that refers to its own table
   * thus counts as another person, and is not erased by default.
   */
  private static Action actionOf(Reference reference) {
    return reference.onErase(reference.parent());
  }

  /**
   * Leaves out the children of erased parents. Returns whether any of them was not left out yet.
   */
  private boolean eraseChildren(Reference reference) throws IOException, FormatException {
    Table child = reference.child();
    boolean hasFound = false;
    for (Selection.Part part : savedParts(child.spec())) {
      Orphans orphans = orphansIn(part, reference, /* countsUnsaved= */ false);
      orphans.removeAdopted();
      hasFound |= rowsOf(child.spec()).addRows(orphans.keys());
      if (!orphans.living().isEmpty()) {
        shortened.add(child);
        notes.add(
            "rows of %s are left out, because they referred to erased rows of %s"
                .formatted(child.name(), reference.parent().name()));
      }
    }
    return hasFound;
  }

  /**
   * Finds the rows of one part whose parents are erased. With residency by home, a foreign key
   * holds within each domain, so only the parents of the children's domain count.
   *
   * @param countsUnsaved whether a parent that the backup lacks counts as erased
   */
  private Orphans orphansIn(Selection.Part children, Reference reference, boolean countsUnsaved)
      throws IOException, FormatException {
    TableSpec parent = reference.parent().spec();
    Orphans orphans = new Orphans(reader, reference, children, moment);
    List<Selection.Part> parents = savedParts(parent);
    parents.removeIf(
        part -> parent.placement().isResidentByHome() && !part.domain().equals(children.domain()));
    if (countsUnsaved && !parents.isEmpty()) {
      orphans.findUnsavedParents(parents);
    }
    for (Selection.Part part : parents) {
      orphans.readParents(part, rowsOf(parent));
    }
    orphans.readChildren(rowsOf(reference.child().spec()));
    return orphans;
  }

  /**
   * The parts of a table, even if it is not restored. For such a table, it makes a part from each
   * backup that has the table's rows of the moment. Those parts are only searched.
   */
  private List<Selection.Part> savedParts(TableSpec table) {
    List<Selection.Part> saved = new ArrayList<>(partsOf(table));
    for (Backup backup : saved.isEmpty() ? backups : List.<Backup>of()) {
      SavedTable found = backup.manifest().tables().get(table.id());
      if (found != null) {
        found
            .chainAt(moment)
            .ifPresent(chain ->
                saved.add(
                    new Selection.Part(
                        backup,
                        found,
                        chain,
                        /* isCopy= */ true,
                        table.name(),
                        table.attributes())));
      }
    }
    return saved;
  }

  /**
   * Handles the restored children that still refer to erased parents. It detaches them if it can.
   * Otherwise it refuses the restore or, with a waiver, marks the foreign key as not valid.
   *
   * <p>An erasure can remove a parent from the history before the backup has read it. So for a
   * valid key, a parent that the backup lacks counts as erased too. But nothing proves that it was
   * erased, so the children are detached only if a second search, without those parents, finds the
   * same ones.
   */
  private void checkParents(Reference reference) throws IOException, FormatException {
    Set<Key> orphans = findOrphans(reference, /* countsUnsaved= */ reference.key().isValid());
    if (orphans.isEmpty()) {
      return;
    }
    Part.ForeignKey key = reference.key();
    TableName name = reference.child().spec().name();
    String cause =
        "the foreign key %s of %s refers to erased rows of %s in %s of its rows"
            .formatted(key.name(), name, reference.parent().spec().name(), orphans.size());
    Optional<String> obstacle =
        actionOf(reference) == Action.SET_NULL
            ? DetachedRows.findObstacle(schema, reference)
            : Optional.of("the key of that moment does not say to set them to null");
    if (!orphans.equals(findOrphans(reference, /* countsUnsaved= */ false))) {
      obstacle =
          Optional.of(
              "the backup lacks some of these parents, which may also be missing for another reason");
    }
    if (obstacle.isEmpty()) {
      detached.add(reference, orphans);
      shortened.add(reference.child());
      notes.add(cause + ", so it is null there");
      return;
    } else if (!order.waives(Waiver.FOREIGN_KEYS)) {
      throw new BackupException(
          cause
              + "; add --waive foreign-keys to restore these rows without their parents, or restore to a later moment. The restore can't detach them, because "
              + obstacle.get());
    }
    Table child = definitions.schema().table(name).orElseThrow();
    definitions.put(
        child.object(), child.definition().with(key.with(key.name(), /* isValid= */ false)));
    notes.add(
        cause
            + ", so it is not valid; delete or change these rows, then run ALTER TABLE with VALIDATE CONSTRAINT");
  }

  /**
   * The restored children whose parents are erased. There are none to find if the child is restored
   * only as a copy, which has no foreign keys, if the parent is not restored, or if the parent has
   * lost no rows.
   */
  private Set<Key> findOrphans(Reference reference, boolean countsUnsaved)
      throws IOException, FormatException {
    Table parent = reference.parent();
    Table child = reference.child();
    if (partsOf(child.spec()).stream().allMatch(Selection.Part::isCopy)
        || partsOf(parent.spec()).isEmpty()
        || (erasedLater(parent.spec()).isEmpty() && !shortened.contains(parent))) {
      return Set.of();
    }
    Set<Key> orphans = new HashSet<>();
    for (Selection.Part part : partsOf(child.spec())) {
      orphans.addAll(orphansIn(part, reference, countsUnsaved).living());
    }
    return orphans;
  }
}
