package dev.isochrone.sql.workspace;

import com.google.common.collect.Iterables;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.DomainWork.Kind;
import dev.isochrone.sql.store.DomainWork.Step;
import dev.isochrone.sql.store.DomainWork.Task;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.TableChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the DDL of a transaction, so that other residency domains can repeat it at the commit.
 * With residency by home, a table is <b>divided</b>: this node may read only the rows of its own
 * domain. So one node in each other domain must do the same work on the rows there.
 *
 * <p>The log has two kinds of steps. An <b>edit</b> changes the schema. A <b>task</b> works on the
 * rows of one table, for example to validate a new index. The log has the tasks of all tables,
 * divided or not, because a later statement may give a table a residency. Not thread-safe.
 */
public final class DomainLog {
  /** A step, with the domains that divide its table at that time. */
  private record Entry(Step step, Set<DomainName> domains) {
    /** Whether the step creates, changes, drops or truncates a divided table. */
    boolean changesDividedTable() {
      return step instanceof DomainWork.Edited edit
          ? Iterables.any(
              Iterables.concat(edit.created(), edit.changed(), edit.dropped()), Border::divides)
          : (((Task) step).kind() == Kind.TRUNCATE && !domains.isEmpty());
    }
  }

  private final Store store;
  private final Workspace workspace;
  private final List<Entry> entries = new ArrayList<>();

  // The tables that statements have written or scanned outside of tasks. No other domain repeats
  // that work.
  private final Set<Integer> writtenIds = new HashSet<>();

  /**
   * For each divided table that a statement has scanned, a task that requires it to be empty in the
   * other domains; see {@code toWork}.
   */
  private final Map<Integer, Entry> scannedByOid = new HashMap<>();

  private boolean isInTask;

  DomainLog(Store store, Workspace workspace) {
    this.store = store;
    this.workspace = workspace;
  }

  /**
   * Throws unless the format level lets other domains repeat work. Nodes of earlier releases can't.
   */
  public static void checkIsOn(Store store) {
    FormatChecks.require(
        store, FormatFeature.STAGED_COMMITS, "this change of a table with a residency");
  }

  void onEdit(TableChange change) {
    entries.add(
        new Entry(
            new DomainWork.Edited(change.created(), change.changed(), change.dropped()), Set.of()));
  }

  /**
   * Records tasks for the other domains, and runs {@code here}, which does the same work in this
   * domain. The table must be closed to other writers before the commit. Nothing is recorded for a
   * private table: a temporary or new one, which no other session knows.
   */
  public void run(Table table, List<Task> tasks, Runnable here) {
    if (!workspace.isPrivate(table.spec())) {
      if (Border.divides(table.spec())) {
        checkIsOn(store);
      }
      tasks.forEach(task -> entries.add(entryOf(table, task)));
    }
    isInTask = true;
    try {
      here.run();
    } finally {
      isInTask = false;
    }
  }

  private static Entry entryOf(Table table, Task task) {
    return new Entry(
        task, Border.divides(table.spec()) ? table.spec().placement().domains() : Set.of());
  }

  public void onWrite(TableSpec table) {
    if (!isInTask) {
      writtenIds.add(table.id());
    }
  }

  /**
   * Whether statements have written the table outside of tasks, so that only this node knows the
   * changes.
   */
  public boolean isWritten(Table table) {
    return writtenIds.contains(table.spec().id());
  }

  /** Notes a scan of a divided table outside of a task; see {@code toWork}. */
  public void onScan(TableSpec rowsOrEntries) {
    if (!isInTask && Border.divides(rowsOrEntries)) {
      workspace
          .schema()
          .table(rowsOrEntries.visibleName())
          .filter(table -> !workspace.isPrivate(table.spec()))
          .ifPresent(table ->
              scannedByOid.put(
                  table.oid(),
                  entryOf(table, new Task(Kind.REQUIRE_EMPTY, table.oid(), List.of()))));
    }
  }

  /**
   * Returns the work for each set of domains: all edits, and the tasks of the tables that these
   * domains divide.
   *
   * <p>A migration's own statements, such as {@code INSERT ... SELECT}, copy only the rows of this
   * domain. Its DDL could then destroy the sources in the other domains. So if the transaction
   * changes a divided table, each table that it has scanned must be empty in the other domains.
   */
  List<DomainWork> toWork() {
    boolean isMigration = entries.stream().anyMatch(Entry::changesDividedTable);
    List<Entry> all = new ArrayList<>(isMigration ? scannedByOid.values() : List.of());
    all.addAll(entries);
    // A table's domains can change within the transaction. All its tasks go to the domains that
    // divided it at the last of its tasks that has any. A table that was divided at none of its
    // tasks gets no entry here, so its tasks are sent nowhere.
    Map<Integer, Set<DomainName>> lastDomains = new HashMap<>();
    for (Entry entry : all) {
      if (entry.step() instanceof Task task && !entry.domains().isEmpty()) {
        checkIsOn(store);
        lastDomains.put(task.tableOid(), entry.domains());
      }
    }
    List<DomainWork> work = new ArrayList<>();
    for (Set<DomainName> domains : Set.copyOf(lastDomains.values())) {
      List<Step> steps =
          all.stream()
              .map(Entry::step)
              .filter(step ->
                  !(step instanceof Task task) || domains.equals(lastDomains.get(task.tableOid())))
              .toList();
      work.add(new DomainWork(domains, workspace.schema().database().name(), steps));
    }
    return work;
  }

  boolean isInTask() {
    return isInTask;
  }

  int mark() {
    return entries.size();
  }

  void rollBackTo(int mark) {
    entries.subList(Math.min(mark, entries.size()), entries.size()).clear();
  }

  void clear() {
    entries.clear();
    writtenIds.clear();
    scannedByOid.clear();
  }
}
