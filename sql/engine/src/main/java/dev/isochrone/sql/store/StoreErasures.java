package dev.isochrone.sql.store;

import com.google.common.collect.SetMultimap;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.List;

/**
 * Lets SQL erase rows and subjects, with the rights of the session's user. Calls block, and a
 * rollback does not undo them.
 */
public interface StoreErasures {
  /**
   * Erases the rows with these first values of the primary key, and the rows that depend on them.
   * Returns what that does to each table and materialized view.
   *
   * @param isPreview whether to return the effects without erasing anything
   */
  List<ErasureEffect> erase(TableSpec table, Key values, boolean isPreview);

  /**
   * Creates a subject, and returns once all nodes know it. Each range is either all rows of its
   * table, or a prefix of stored keys.
   */
  void createSubject(String name, String wrappingKey, SetMultimap<TableSpec, ScanRange> rows);

  void eraseSubject(String name);
}
