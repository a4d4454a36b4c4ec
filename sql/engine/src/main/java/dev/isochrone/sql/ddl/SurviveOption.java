package dev.isochrone.sql.ddl;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.FormatChecks;

/**
 * The option {@code survive} of a table, and the setting by which a database gives that option to
 * its tables. With {@code survive = 'region'}, a table promises to keep its writes if a region
 * fails, so each of its homes needs another region that may inherit the rows.
 */
final class SurviveOption {
  private SurviveOption() {}

  /**
   * Sets the option from a statement's options. Call it after the statement's other options have
   * given the table its placement.
   */
  static void set(Edit edit, Table table, TableOptions options) {
    boolean had = table.spec().attributes().survivesRegion();
    boolean survives = options.survivesRegion().orElse(had);
    if (survives && (!had || options.hasPlacement())) {
      check(edit, table.spec());
    }
    put(edit, table, survives);
  }

  /** Gives the present tables of a database the value of its setting. */
  static void setInDatabase(Edit edit, String name) {
    SqlObject holder = Owners.holderOf(edit, Guarded.ofDatabase(edit.schema(), name));
    Schema schema = edit.schema().around(holder.spec().name());
    checkIsOn(edit);
    schema.tables().forEach(table -> inherit(edit, table, schema.database().survivesRegion()));
  }

  /** Gives a table the value of its database, if it can have the option. */
  static void inherit(Edit edit, Table table, boolean survives) {
    TableSpec spec = table.spec();
    if (Temporary.has(spec) || table.materialization().isPresent()) {
      return;
    } else if (!spec.attributes().hasDefinition() || spec.isMultiMaster()) {
      if (survives && edit.authority().canSee(spec)) {
        edit.notice(
            "%s keeps survive = 'zone', because it has a policy or was not created in SQL"
                .formatted(spec.label()));
      }
      return;
    } else if (survives) {
      check(edit, spec);
    }
    put(edit, table, survives);
  }

  private static void put(Edit edit, Table table, boolean survives) {
    if (survives != table.spec().attributes().survivesRegion()) {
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

  private static void checkIsOn(Edit edit) {
    FormatChecks.require(edit.store(), FormatFeature.SURVIVAL, "survive = 'region'");
  }

  private static void check(Edit edit, TableSpec table) {
    checkIsOn(edit);
    if (table.isMultiMaster()) {
      throw SqlException.notSupported("survive = 'region' for a table with a policy")
          .withHint("Set isochrone.write_concern to 'regions=2'.");
    }
    edit.store().checkHeirs(table);
  }
}
