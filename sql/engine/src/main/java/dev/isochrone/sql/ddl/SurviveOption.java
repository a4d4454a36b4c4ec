package dev.isochrone.sql.ddl;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Table;

/** The option {@code survive} of a table. */
final class SurviveOption {
  private SurviveOption() {}

  /** Sets the option, after the other ones have placed the table. */
  static void set(Edit edit, Table table, TableOptions options) {
    boolean had = table.spec().attributes().survivesRegion();
    boolean survives = options.survivesRegion().orElse(had);
    if (survives && (!had || options.hasPlacement())) {
      check(edit, table.spec());
    }
    if (survives != had) {
      Table adopted = edit.adopt(table);
      TableSpec spec = adopted.spec();
      edit.put(spec.with(spec.attributes().withSurvival(survives)), adopted.object().definition());
    }
  }

  /** Refuses a new placement with which the table can't keep its promise. */
  static void checkKept(Edit edit, Table table) {
    TableSpec placed = edit.current(table).spec();
    if (placed.attributes().survivesRegion()) {
      check(edit, placed);
    }
  }

  private static void check(Edit edit, TableSpec table) {
    if (!edit.store().isOn(FormatFeature.SURVIVAL)) {
      throw SqlException.notSupported("survive = 'region' during an upgrade")
          .withHint("Run 'isochrone upgrade finalize'.");
    } else if (table.isMultiMaster()) {
      throw SqlException.notSupported("survive = 'region' for a table with a policy")
          .withHint("Set isochrone.write_concern to 'regions=2'.");
    }
    edit.store().checkHeirs(table);
  }
}
