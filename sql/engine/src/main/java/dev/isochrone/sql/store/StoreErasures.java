package dev.isochrone.sql.store;

import com.google.common.collect.SetMultimap;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.List;

/** Erasures with the rights of a store's caller. Calls block, and no transaction undoes them. */
public interface StoreErasures {
  /** Erases the rows with these first values of the primary key, and what depends on them. */
  List<ErasureEffect> erase(TableSpec table, Key values, boolean isPreview);

  /**
   * Creates a subject, and returns once all nodes know it. Each range is either all rows of its
   * table, or a prefix of stored keys.
   */
  void createSubject(String name, String wrappingKey, SetMultimap<TableSpec, ScanRange> rows);

  void eraseSubject(String name);
}
