package dev.isochrone.zone.sql;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import java.util.List;

/** The changes of the directory that DDL needs. Calls block, and throw {@code SqlException}. */
public interface DirectoryChanges {
  /**
   * A load that has begun. It is renewed until it ends, or until its connection has been idle for
   * five minutes.
   */
  interface Load {
    /** The hidden tables, in the order of their successors. */
    List<TableSpec> hidden();

    /** Fails if the load was rolled back because its connection was idle. */
    void checkNotExpired();

    void commit();

    /** Does nothing if the load has ended. */
    void rollBack();
  }

  /** Returns when the change is fenced, and this node knows it. */
  void change(TableChange change, Waiter waiter);

  /** Begins a load. Each successor has the id and the name of the table that it replaces. */
  Load load(StoredTables basis, List<TableSpec> successors, Waiter waiter);
}
