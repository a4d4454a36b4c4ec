package dev.isochrone.sql.ddl;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sets or removes the {@link Locality} of a table, as in {@code ALTER TABLE orders SET (home_of =
 * 'customer_id')}.
 *
 * <p>The homes of rows are the values of one column: a visible one that {@code home_column} names,
 * or else the hidden {@code sql_home}. With {@code home_of}, a row gets the home of the parent row
 * that this column refers to; the locality is then <b>inherited</b>. The home is a part of the
 * stored key, so each change rewrites the table. To <b>spread</b> a table gives it a locality, and
 * to <b>pin</b> it takes the locality away, which the option {@code home} asks for.
 *
 * <p>An {@code Edit} is one attempt of a DDL statement, with its draft of the schema. Each change
 * replaces the table's object, so {@code edit.current} finds its newest form.
 */
record Localities(TableOptions options) {
  /** The options that change nothing but the homes of rows. */
  static final Set<String> OPTIONS =
      Set.of("locality", "home", "home_of", "home_column", "arbiter", "random_ids");

  /**
   * Whether {@code ALTER} needs this class: the options set a locality, change the homes of a table
   * that has one, or name a home column outside the primary key. Only a locality can have such a
   * home column. The last case does not apply to a table whose stored key ends with a hidden random
   * UUID ({@code hasHiddenKey}).
   */
  boolean concerns(Table table) {
    return options.hasLocality()
        || (table.locality().isPresent()
            && (options.has("home") || options.has("home_column") || options.has("partition_key")))
        || options
            .homeColumn(table)
            .filter(home ->
                !table.codec().hasHiddenKey()
                    && !table.primary().definition().columns().contains(home.number()))
            .isPresent();
  }

  /**
   * Returns the steps of the change. A rewrite can't add or drop columns, so the hidden home column
   * is added in a step before it, or dropped in a step afterwards. The table needs that column if
   * it is spread, and has no visible home column: neither one that the options name, nor one that
   * names its homes already.
   */
  List<Consumer<Edit>> steps(Edit view, Table table) {
    check(view, table);
    Optional<SqlColumn> hidden = table.columns().stream().filter(table::isHidden).findAny();
    Optional<SqlColumn> visible =
        options
            .homeColumn(table)
            .or(() -> presentColumn(table))
            .filter(column -> !table.isHidden(column));
    boolean needsHidden = visible.isEmpty() && !options.has("home");
    String name = visible.or(() -> hidden).map(SqlColumn::name).orElse(Locality.HIDDEN_COLUMN);
    List<Consumer<Edit>> steps = new ArrayList<>();
    if (needsHidden && hidden.isEmpty()) {
      steps.add(edit -> addHidden(edit, edit.current(table)));
    }
    steps.add(
        options.has("home")
            ? edit -> pin(edit, edit.current(table))
            : edit -> spread(edit, edit.adopt(edit.current(table)), name, needsHidden));
    if (!needsHidden && hidden.isPresent()) {
      steps.add(edit ->
          new Removal(edit, /* isCascade= */ false)
              .dropColumn(edit.current(table), hidden.get().name()));
    }
    return steps;
  }

  private void check(Edit view, Table table) {
    Edit.checkTransactional(table.spec());
    checkIsOn(view);
    if (Temporary.has(table.spec())
        || table.columns().stream().anyMatch(column -> column.field().isEmpty())) {
      throw SqlException.notSupported(
          "a locality for a table that is temporary, or stores whole documents");
    } else if (options.isGlobal() && table.spec().placement().isResidentByHome()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "a global table has each row in all its regions, so it can't have residency by home");
    } else if (options.has("partition_key") || (options.has("home") && options.hasLocality())) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "a table with a locality has neither home nor partition_key");
    } else if (options.has("homes")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "parameter \"homes\" needs a table without a locality, whose primary key has the home column");
    } else if (options.isGlobal() && (options.has("home_of") || options.has("home_column"))) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "a global table has neither home_of nor home_column");
    }
  }

  static void checkIsOn(Edit edit) {
    FormatChecks.require(edit.store(), FormatFeature.LOCALITIES, "a locality");
  }

  /** The column that names the homes of the rows already. */
  private Optional<SqlColumn> presentColumn(Table table) {
    HomeRule rule = table.spec().placement().rule();
    if (options.isGlobal()) {
      return Optional.empty();
    }
    return table.locality().isPresent()
        ? Optional.of(table.columns().get(table.homePosition()))
        : table.columns().stream()
            .filter(column -> rule.equals(new HomeRule.ByRegionColumn(column.field())))
            .findAny();
  }

  /**
   * Returns the table's anchor, the home that arbitrates its unique values other than ids. For a
   * table without a locality, it is a region of the present placement.
   */
  private static String anchorOf(Edit edit, Table table) {
    return table
        .locality()
        .map(Locality::anchor)
        .orElseGet(() ->
            Layouts.anchor(table.spec().placement(), edit.store().region())
                .rule()
                .homes()
                .first()
                .name());
  }

  /**
   * Adds the hidden home column. The existing rows show the table's anchor in it, so those of a
   * table with one home stay in their region.
   */
  private static void addHidden(Edit edit, Table table) {
    SqlColumn column = Columns.addPlain(edit, table, Locality.HIDDEN_COLUMN, Types.TEXT);
    edit.change(
        table, each -> each.with(column.withMissing(StoredValues.encode(anchorOf(edit, table)))));
  }

  private void pin(Edit edit, Table table) {
    checkNoChildren(edit, table);
    Rewrite.planKey(
        edit,
        table,
        table.definition().withLocality(Optional.empty()),
        options.placementOf(table),
        0);
  }

  /**
   * Plans the rewrite that gives a table its locality. The anchor is the {@code arbiter} of the
   * options, or else the present anchor; if that is no longer among the homes, it is the first
   * home. If rows may get other homes, the table must have no children that take their homes from
   * it.
   *
   * @param name the home column
   */
  private void spread(Edit edit, Table table, String name, boolean isHidden) {
    SqlColumn column = Columns.get(table, name);
    if (!column.type().is(Types.TEXT) && !column.type().is(Types.VARCHAR)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "home column \"%s\" must be of type text or varchar", name);
    }
    Placement placement =
        options.placementOf(table, Optional.of(new HomeRule.ByRegionColumn(column.field())));
    Residencies.checkKnown(edit, table, placement);
    int parentColumn = options.parentColumn(table).map(SqlColumn::number).orElse(0);
    HomeNames names =
        options.isGlobal()
            ? HomeNames.global(edit.store(), table, placement)
            : HomeNames.byRow(
                edit.store(), table, placement, homesOfParents(edit, table, parentColumn));
    List<String> homes = names.homes();
    Optional<String> anchor =
        names.find(options.names("arbiter").stream().findFirst().orElse(anchorOf(edit, table)));
    if (options.has("arbiter") && anchor.isEmpty()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("the arbiter must be one of %s", homes);
    }
    Locality locality =
        new Locality(
            options.isGlobal(),
            column.number(),
            isHidden,
            parentColumn,
            homes,
            anchor.orElse(homes.get(0)),
            options.flag("random_ids").orElse(false),
            HlcTimestamp.MIN);
    if (table.locality().filter(old -> keepsHomes(old, locality)).isEmpty()) {
      checkNoChildren(edit, table);
    }
    Rewrite.planKey(
        edit,
        table,
        table.definition().with(column.withNotNull(true)).withLocality(Optional.of(locality)),
        names.applyTo(placement),
        0);
    if (locality.isInherited()) {
      Table parent = parentOf(edit, edit.current(table));
      // A writer of the parents that does not know of these children would move a parent without
      // them. The new revision stops such writers.
      edit.change(parent, TableDefinition::revised);
    }
  }

  private static List<HomeNames> homesOfParents(Edit edit, Table table, int column) {
    return edit.schema().referencesFrom(table).stream()
        .filter(key -> key.key().columns().equals(List.of(column)) && key.parent().isByRow())
        .map(key -> HomeNames.of(key.parent()))
        .toList();
  }

  /**
   * Whether no row needs another home under the next locality. The kind and the home column must
   * stay. Giving up {@code home_of} moves no row, but taking homes from another parent column does.
   */
  private static boolean keepsHomes(Locality old, Locality next) {
    return old.isGlobal() == next.isGlobal()
        && old.column() == next.column()
        && (!next.isInherited() || old.parentColumn() == next.parentColumn());
  }

  /**
   * The table from which this one takes its homes: the parent of a valid foreign key of the {@code
   * home_of} column, to another table with homes by row. Throws if there is none.
   */
  private static Table parentOf(Edit edit, Table table) {
    return Reference.ofHomes(edit.schema(), table)
        .or(() -> Reference.homeKey(edit.schema(), table).filter(first -> first.key().isValid()))
        .map(Reference::parent)
        .filter(parent -> parent.oid() != table.oid())
        .orElseThrow(() ->
            SqlState.INVALID_TABLE_DEFINITION
                .error(
                    "home_of must name the only column of a valid foreign key to another table with homes by row")
                .withHint("Give the parent table locality = 'by-row', or home_of, first."));
  }

  /**
   * Refuses a table from which others take their homes. A rewrite gives rows other homes without
   * taking their children along.
   */
  private static void checkNoChildren(Edit edit, Table table) {
    for (Reference reference : edit.schema().referencesTo(table)) {
      Table child = reference.child();
      if (child.parentPosition().stream().boxed().toList().equals(reference.childColumns())) {
        throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
            .error("the rows of \"%s\" take their homes from \"%s\"", child.name(), table.name())
            .withHint("Give that table locality = 'by-row' first, and home_of again afterwards.");
      }
    }
  }

  /**
   * Creates or drops the hidden table of the primary key's entries, as the next layout of a table
   * needs. Normally the primary key is the stored key of the rows, and has no entries ({@code
   * isKey}). It needs entries if it can't be the stored key, or if it needs claims to stay unique
   * across homes.
   *
   * <p>If it needs entries and has none, they are created. If it needs none, the entries that it
   * has so far are dropped, and it becomes the stored key again.
   */
  static TableDefinition fitKey(Edit edit, Table table, TableDefinition next, Placement placement) {
    Optional<Part.Indexed> key = next.primaryKey();
    Optional<Part.Indexed> stored =
        key.filter(part ->
            !Layouts.canBeKey(next, placement, part.columns())
                || next.locality().filter(own -> own.needsClaims(next, part)).isPresent());
    if (stored.isPresent()) {
      return stored
          .filter(Part.Indexed::isKey)
          .map(part ->
              next.with(Indexes.withEntries(edit, table, part, placement, /* isFilled= */ true)))
          .orElse(next);
    }
    table
        .definition()
        .primaryKey()
        .filter(old -> !old.isKey())
        .flatMap(old -> edit.schema().object(old.entries()))
        .ifPresent(entries -> edit.draft().drop(entries.spec()));
    return key.map(part -> next.with(part.withEntries(0, Optional.empty()))).orElse(next);
  }
}
