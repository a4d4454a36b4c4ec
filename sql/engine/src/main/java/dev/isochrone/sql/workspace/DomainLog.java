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
 * The edits and tasks of a transaction, which other residency domains repeat at its commit. It has
 * the tasks of all tables, because a later statement may give them a residency. Not thread-safe.
 */
public final class DomainLog {
  /** A step, with the domains that divide its table at that time. */
  private record Entry(Step step, Set<DomainName> domains) {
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

  // What statements have done besides the tasks. No other domain repeats that.
  private final Set<Integer> writtenIds = new HashSet<>();
  private final Map<Integer, Entry> scannedByOid = new HashMap<>();

  private boolean isInTask;

  DomainLog(Store store, Workspace workspace) {
    this.store = store;
    this.workspace = workspace;
  }

  /** Nodes of earlier releases take no such work. */
  public static void checkIsOn(Store store) {
    FormatChecks.require(
        store, FormatFeature.STAGED_COMMITS, "this change of a table with a residency");
  }

  void onEdit(TableChange change) {
    entries.add(
        new Entry(
            new DomainWork.Edited(change.created(), change.changed(), change.dropped()), Set.of()));
  }

  /** Notes tasks, and does this domain's share of them. The table must be closed by the commit. */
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

  /** Whether the table has changes that only this node knows. */
  public boolean isWritten(Table table) {
    return writtenIds.contains(table.spec().id());
  }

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
   * The work for each set of domains. A migration that copies or fills rows reaches only this
   * domain, and its DDL could then destroy the sources in the others. So those must have none.
   */
  List<DomainWork> toWork() {
    boolean isMigration = entries.stream().anyMatch(Entry::changesDividedTable);
    List<Entry> all = new ArrayList<>(isMigration ? scannedByOid.values() : List.of());
    all.addAll(entries);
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
