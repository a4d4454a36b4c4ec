package dev.isochrone.sql.ddl;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.bind.ColumnNames;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexMethod;
import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Adds indexes, primary keys and unique constraints.
 *
 * <p>A primary key is usually the <b>stored key</b> of its table's rows. Any other index keeps its
 * entries in a hidden table, except in a multi-master table, where each replica indexes its own
 * copy.
 */
final class Indexes {
  private static final int COLUMNS_MAX = 32;

  private Indexes() {}

  static void create(Edit edit, Definition.CreateIndex create) {
    create(
        edit,
        tableOrView(edit, create.table()),
        create.name(),
        create,
        create.isUnique() ? Index.Kind.UNIQUE : Index.Kind.PLAIN);
  }

  /** Runs {@code CREATE INDEX} with this table, name and kind in place of the statement's. */
  static void create(
      Edit edit,
      Table table,
      Optional<String> givenName,
      Definition.CreateIndex create,
      Index.Kind kind) {
    boolean allowsPlainKeys =
        TableOptions.ofIndex(create.options(), edit.context()).allowsPlainKeys();
    IndexShape shape = IndexShapes.of(edit, table, create);
    checkWidth(shape.keys().size() + shape.included().size());
    List<String> names = ColumnNames.ofIndex(table, shape);
    String name =
        givenName.orElseGet(() ->
            DefaultNames.ofRelation(
                edit.schema(), table, names, kind == Index.Kind.EXCLUSION ? "excl" : "idx"));
    if (edit.isFreeAmongRelations(table.schema(), name, create.ifNotExists())) {
      List<Integer> orders =
          create.keys().stream()
              .map(each ->
                  (each.isDescending() ? Part.Indexed.DESCENDING : 0)
                      | (each.areNullsFirst() ? Part.Indexed.NULLS_FIRST : 0))
              .toList();
      Part.Indexed part =
          part(table, name, IndexShapes.columnsOf(edit, table, shape), kind, orders)
              .withEntries(0, Optional.of(shape));
      add(edit, table, part, allowsPlainKeys);
      Tuning.ofIndex(edit, table, part, create.options());
    }
  }

  static void addExclusion(Edit edit, Table table, Constraint.Exclusion written) {
    FormatChecks.require(edit.store(), FormatFeature.MORE_EXTENSIONS, "an exclusion constraint");
    written.name().ifPresent(name -> Constraints.checkFree(table, name));
    var index =
        new Definition.CreateIndex(
            written.name(),
            /* ifNotExists= */ false,
            /* isUnique= */ true,
            /* isConcurrent= */ false,
            new QualifiedName(written.at(), Optional.of(table.schema()), table.name()),
            IndexMethod.BTREE.toString(),
            written.keys(),
            List.of(),
            /* areNullsEqual= */ false,
            List.of(),
            written.predicate());
    create(edit, table, written.name(), index, Index.Kind.EXCLUSION);
  }

  /** A table or materialized view. */
  static Table tableOrView(Edit edit, QualifiedName name) {
    return edit.resolver().relation(name) instanceof Table found ? found : edit.table(name);
  }

  static SqlException secondPrimaryKey(String table) {
    return SqlState.INVALID_TABLE_DEFINITION.error(
        "multiple primary keys for table \"%s\" are not allowed", table);
  }

  static List<Integer> columnsOf(Table table, Constraint.Key key) {
    Set<Integer> numbers = new LinkedHashSet<>();
    for (String name : key.columns()) {
      if (!numbers.add(number(table, name, " named in key"))) {
        throw SqlState.DUPLICATE_COLUMN.error(
            "column \"%s\" appears twice in %s constraint",
            name, key.isPrimary() ? "primary key" : "unique");
      }
    }
    return List.copyOf(numbers);
  }

  /**
   * Returns the number of the column with this name.
   *
   * @param where follows the column's name in the error message, such as " named in key"
   */
  static int number(Table table, String name, String where) {
    return table
        .column(name)
        .orElseThrow(
            () -> SqlState.UNDEFINED_COLUMN.error("column \"%s\"%s does not exist", name, where))
        .number();
  }

  /**
   * Adds a primary key or unique constraint.
   *
   * <p>A unique constraint becomes an ordinary index, and so does a primary key whose columns can't
   * be the stored key. In an existing table, the columns of such a primary key must be {@code NOT
   * NULL} already. Any other primary key becomes the stored key: at once in a table that this
   * transaction has created, and otherwise by a rewrite.
   */
  static void addKey(
      Edit edit,
      Table table,
      Constraint.Key key,
      int partitionKeyColumns,
      boolean allowsPlainKeys) {
    List<Integer> columns = columnsOf(table, key);
    checkWidth(columns.size());
    if (key.isPrimary() && table.definition().primaryKey().isPresent()) {
      throw secondPrimaryKey(table.name());
    } else if (key.isPrimary() && key.deferral().isDeferrable()) {
      throw SqlException.notSupported("a deferrable primary key")
          .withHint("Use UNIQUE DEFERRABLE and NOT NULL.")
          .at(key.at());
    }
    String name =
        key.name()
            .orElseGet(() ->
                key.isPrimary()
                    ? DefaultNames.ofKey(edit.schema(), table, List.of(), "pkey")
                    : DefaultNames.ofKey(edit.schema(), table, key.columns(), "key"));
    edit.checkFreeAmongRelations(table.schema(), name);
    Constraints.checkFree(table, name);
    Index.Kind kind = key.isPrimary() ? Index.Kind.PRIMARY : Index.Kind.UNIQUE_CONSTRAINT;
    Part.Indexed part =
        part(table, name, columns, kind, Collections.nCopies(columns.size(), 0))
            .withDeferral(Constraints.allowed(edit, key.deferral()));
    if (key.areNullsEqual()) {
      part =
          part.withEntries(
              0, Optional.of(IndexShapes.allowed(edit, part.shape().withEqualNulls())));
    }
    TableDefinition definition = table.definition();
    // The columns of a primary key become NOT NULL. The first branch below stores that only for a
    // new table.
    for (int at : key.isPrimary() ? table.positions(columns) : List.<Integer>of()) {
      definition = definition.with(table.columns().get(at).withNotNull(true));
    }
    if (!key.isPrimary() || !Layouts.canBeKey(table, columns)) {
      if (edit.draft().isNew(table.spec())) {
        edit.put(table.object(), definition);
      }
      add(edit, edit.current(table), part, allowsPlainKeys);
    } else if (edit.draft().isNew(table.spec())) {
      Layouts.apply(
          edit, table, definition.with(part), table.spec().placement(), partitionKeyColumns);
    } else {
      Rewrite.planKey(edit, table, definition.with(part), table.spec().placement(), 0);
    }
  }

  private static void checkWidth(int columns) {
    if (columns > COLUMNS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error(
          "cannot use more than %s columns in an index", COLUMNS_MAX);
    }
  }

  /** Returns the definition of a new, valid index that has no hidden table yet. */
  static Part.Indexed part(
      Table table, String name, List<Integer> columns, Index.Kind kind, List<Integer> orders) {
    return new Part.Indexed(
        table.definition().freePartNumber(), name, columns, true, kind, orders, 0);
  }

  static void checkIndexable(Edit edit, Type type) {
    boolean hasKeys =
        KeyValues.canIndex(type)
            || (KeyValues.isContainer(type) && edit.store().isOn(FormatFeature.SQL_OBJECTS));
    if (!type.isOrdered()) {
      throw SqlState.UNDEFINED_OBJECT.error(
          "data type %s has no default operator class for access method \"btree\"", type);
    } else if (!hasKeys || type.storedAs().isEmpty()) {
      throw SqlException.notSupported("indexes on columns of type " + type);
    } else if (KeyValues.needsMoreExtensions(type)) {
      FormatChecks.require(edit.store(), FormatFeature.MORE_EXTENSIONS, "a B-tree on " + type);
    }
    checkComposites(edit, type);
  }

  /**
   * Checks composite types in a key. The row type of a table or view is refused, because it can
   * change, and the stored keys would not follow.
   */
  static void checkComposites(Edit edit, Type type) {
    if (type.contains(
        part -> part.isComposite() && edit.schema().relation(part.oid()).isPresent())) {
      throw SqlException.notSupported("indexes on the row type of a table or view");
    } else if (type.contains(Type::isComposite)) {
      FormatChecks.require(
          edit.store(), FormatFeature.MORE_EXTENSIONS, "an index on a composite value");
    }
  }

  /**
   * Refuses to put values into the keys of an encrypted cluster while keys are stored unencrypted,
   * unless the user accepts that. Encryption covers keys only in the format of runs.
   */
  static void checkPlainKeys(Edit edit, boolean hasOption, String what) {
    if (edit.store().isEncrypted()
        && !edit.store().isOn(FormatFeature.RUNS)
        && !hasOption
        && !edit.context().setting("isochrone.plain_keys").equals(Optional.of("on"))) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error("%s unencrypted", what)
          .withHint(
              "Run 'isochrone upgrade finalize' first. Or accept it: add WITH (plain_keys), or SET isochrone.plain_keys = on.");
    }
  }

  /** Adds an index with its hidden table, in the newest format that all nodes know. */
  static void add(Edit edit, Table before, Part.Indexed part, boolean allowsPlainKeys) {
    List<Integer> positions = before.positions(part.columns());
    if (!part.shape().method().isInverted()) {
      before
          .positions(part.shape().plainKeys())
          .forEach(at -> checkIndexable(edit, before.columns().get(at).type()));
    }
    if (before.spec().isMultiMaster()) {
      putPerCopy(edit, before, part);
      return;
    }
    // An index puts its values into the keys of its entries. That exposes nothing new if all these
    // columns are in the table's own key.
    if (!before.codec().keyColumns().containsAll(positions)) {
      checkPlainKeys(edit, allowsPlainKeys, "index \"" + part.name() + "\" would store its values");
    }
    Table table = edit.adopt(before);
    edit.add(
        table,
        withEntries(
            edit, table, part, placement(edit, table, part), edit.draft().isNew(table.spec())));
  }

  /**
   * Adds or renews an index of a multi-master table, which each replica builds for its own copy.
   * The index is valid at once, because replicas scan until they have filled it. It has no hidden
   * table; a new random number takes the place of that table's id.
   */
  static void putPerCopy(Edit edit, Table table, Part.Indexed part) {
    if (part.shape().method().isInverted()) {
      throw SqlException.notSupported(
              "the inverted index \"" + part.name() + "\" in a multi-master table")
          .withDetail(
              "The index of a region's copy has one entry for each row, and an inverted index needs many.")
          .withHint("Its operators also work without an index.");
    }
    Part renewed = part.withEntries(edit.context().random() | 1, Optional.of(part.shape()));
    edit.change(edit.adopt(table), each -> each.with(renewed));
  }

  /**
   * Creates the hidden table of an index, and returns the index's definition with that table's id.
   *
   * @param isFilled whether the index is complete from the start, as in a new table
   */
  static Part.Indexed withEntries(
      Edit edit, Table table, Part.Indexed part, Placement placement, boolean isFilled) {
    TableName stored =
        edit.storedName(
            table.schema(),
            Names.truncate(
                StoredNames.INDEX_PREFIX + table.spec().name().table(), Names.BYTES_MAX));
    TableAttributes attributes =
        TableAttributes.DEFAULT.transactional().withHistory(table.spec().attributes().history());
    TableSpec spec =
        EntryCodec.newSpec(edit.draft().newTableId(stored), stored, placement, attributes);
    // In a new table, the index has been complete at all times, so it counts as filled since MIN.
    SqlObject entries =
        edit.create(
            spec,
            stored.table(),
            entriesOf(edit, table, Optional.of(HlcTimestamp.MIN).filter(any -> isFilled)));
    // Without a stored shape, the entries have the first format, which all nodes know.
    return part.withEntries(
        entries.definition().id(),
        Optional.of(part.shape()).filter(any -> edit.store().isOn(FormatFeature.INDEX_SHAPES)));
  }

  /**
   * Returns the definition of an index's hidden table.
   *
   * @param filledAt since when the index has the entries of all rows; empty if it lacks some. The
   *     time itself is stored only if the format level allows it
   */
  static ObjectDefinition.Entries entriesOf(
      Edit edit, Table table, Optional<HlcTimestamp> filledAt) {
    return new ObjectDefinition.Entries(
        table.id(),
        filledAt.isPresent(),
        filledAt.filter(any -> edit.store().isOn(FormatFeature.WEAK_READS)));
  }

  /**
   * Returns the placement of an index's entries. They share the homes of their rows if the table
   * has a locality, or if the indexed columns decide the home. Otherwise all entries of a residency
   * domain are in one of its regions.
   */
  static Placement placement(Edit edit, Table table, Part.Indexed index) {
    Placement rows = table.spec().placement();
    if (table.locality().isPresent() || Layouts.decidesHome(table, index.shape().plainKeys())) {
      return rows.with(FollowUsers.OFF);
    } else if (rows.isResidentByHome()) {
      return Residencies.ofIndex(edit, table, index);
    }
    Placement anchor = Layouts.anchor(rows, edit.store().region());
    edit.notice(
        "index \"%s\" lacks the home column, so it is kept in %s, and writes in other regions cross regions"
            .formatted(index.name(), anchor.rule().homes().first()));
    return anchor;
  }
}
