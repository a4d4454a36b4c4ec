package dev.isochrone.sql.schema;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoredTables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds the schema in which the definition of a dropped table is read. The cluster keeps dropped
 * tables for a while, and such a table may refer to objects that are live, or are dropped too.
 *
 * <p>Each load replaces the stored table of an object, so the object can be kept in several
 * <b>forms</b>. This schema has one form of each object: the form that was dropped with the table,
 * or else the live form, or else the newest kept form. Names in this schema need not be unique.
 */
public final class KeptSchema {
  private final List<TableSpec> chosen = new ArrayList<>();
  private final Set<Long> ids = new HashSet<>();

  private final Set<TableName> names = new HashSet<>();

  /** Whether the dropped table knows its sequences only by name, as those of 0.3.0 do. */
  private final boolean goesByName;

  private KeptSchema(TableSpec dropped) {
    goesByName = !DefinitionCodec.hasNamedIds(dropped.attributes().definition());
  }

  /**
   * Returns the schema for a dropped table.
   *
   * @param kept the dropped tables that the cluster keeps
   */
  public static Schema around(TableSpec dropped, List<TableSpec> kept, Schema live) {
    ListMultimap<HlcTimestamp, TableSpec> drops = Multimaps.index(kept, KeptSchema::timeOf);
    KeptSchema all = new KeptSchema(dropped);
    all.add(drops.get(timeOf(dropped)));
    all.add(live.stored().all());
    drops.keySet().stream()
        .filter(time -> !time.equals(timeOf(dropped)))
        .sorted(Comparator.reverseOrder())
        .forEach(time -> all.add(drops.get(time)));
    return Schema.of(new StoredTables(0, all.chosen));
  }

  /** Equal for all tables of one drop, and for no others. */
  public static HlcTimestamp timeOf(TableSpec kept) {
    return kept.dropped().orElseThrow().at();
  }

  /**
   * Adds the tables of one drop, or the live tables, except for the objects that have a form
   * already. An index comes only together with its table, because its entries fit only the rows of
   * the same drop.
   */
  private void add(List<TableSpec> together) {
    List<TableSpec> tables = Lists.transform(together, TableSpec::undropped);
    Set<TableName> added = new HashSet<>();
    for (TableSpec table : tables) {
      long id = DefinitionCodec.idOf(table);
      boolean isNamesake = !names.add(table.name());
      // A table that knows its sequence only by name must not find a second sequence with that
      // name.
      boolean isMisleading =
          goesByName && isNamesake && table.attributes().links().kind() == Links.Kind.SEQUENCE;
      // An object is known by the id in its definition, or without one by its table's first id,
      // which loads don't change.
      if (!isIndex(table) && !isMisleading && ids.add(id == 0 ? table.firstId() : id)) {
        chosen.add(table);
        added.add(table.name());
      }
    }
    tables.stream()
        .filter(table -> isIndex(table) && added.contains(table.visibleName()))
        .forEach(chosen::add);
  }

  private static boolean isIndex(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.INDEX;
  }
}
