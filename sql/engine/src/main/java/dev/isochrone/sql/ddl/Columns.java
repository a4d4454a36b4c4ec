package dev.isochrone.sql.ddl;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.Generation;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.Defaults;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Adds and changes columns, for {@code CREATE TABLE} and {@code ALTER TABLE}.
 *
 * <p>A row is stored as a document, in which each column has a named <b>field</b>. A column without
 * a field shows the whole document. A {@code Table} is immutable, so after a change the methods get
 * its new version with {@code edit.current}. If the rows need new values, they only plan a rewrite,
 * which runs afterwards.
 */
final class Columns {
  /** PostgreSQL's limit, which counts dropped columns too. */
  private static final int COLUMNS_MAX = 1_600;

  private Columns() {}

  static SqlColumn get(Table table, String name) {
    return table.column(name).orElseThrow(() -> undefined(table, name));
  }

  static List<Integer> numbers(Table table, List<String> names) {
    return names.stream().map(name -> get(table, name).number()).toList();
  }

  static SqlException undefined(Relation relation, String name) {
    return SqlState.UNDEFINED_COLUMN.error(
        "column \"%s\" of relation \"%s\" does not exist", name, relation.name());
  }

  static String label(Table table, SqlColumn column) {
    return "column \"%s\" of relation \"%s\"".formatted(column.name(), table.name());
  }

  static SqlException repeated(String name) {
    return SqlState.DUPLICATE_COLUMN.error("column \"%s\" specified more than once", name);
  }

  static SqlException exists(Relation relation, String name) {
    return SqlState.DUPLICATE_COLUMN.error(
        "column \"%s\" of relation \"%s\" already exists", name, relation.name());
  }

  /**
   * Returns the table's next column, without default or constraints. It gets a stored field that is
   * not in use.
   */
  static SqlColumn next(
      TableDefinition table, String name, Type type, Predicate<String> isFieldUsed) {
    if (table.lastNumber() >= COLUMNS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error("tables can have at most %s columns", COLUMNS_MAX);
    }
    checkStorable(name, type);
    return SqlColumn.of(name, type, table.lastNumber() + 1, StoredNames.field(name, isFieldUsed));
  }

  /**
   * Refuses pseudo-types such as {@code record} (PostgreSQL's category P), and {@code unknown} (X).
   */
  static void checkConcrete(String column, Type type) {
    type.rules().checkDetermined();
    if (type.category() == 'P' || type.category() == 'X') {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "column \"%s\" has pseudo-type %s", column, type);
    }
  }

  static void checkStorable(String column, Type type) {
    checkConcrete(column, type);
    if (type.storedAs().isEmpty() || type.is(Types.INT2VECTOR) || type.is(Types.OIDVECTOR)) {
      throw SqlException.notSupported("columns of type " + type);
    }
  }

  /**
   * Gives a column that has only a name and a type so far its default, generation expression or
   * sequence. In a new table it also sets {@code NOT NULL}.
   */
  static void describe(Edit edit, Table before, Definition.Column written) {
    Table table = edit.current(before);
    SqlColumn column = get(table, written.name());
    if (written.generation() == Generation.STORED) {
      column =
          GeneratedColumns.define(edit, table, column, written.defaultValue().orElseThrow().expr());
    } else if (written.generation() != Generation.NONE) {
      String sequence = SequenceSettings.createFor(edit, table, column, written.sequence());
      column =
          Identities.filledBy(table, column, sequence)
              .withIdentity(Identities.of(written.generation()));
    } else if (written.defaultValue().isPresent()) {
      column =
          column.withDefault(
              StoredTexts.ofDefault(edit, table, column, written.defaultValue().get().expr()));
    }
    SqlColumn described =
        column.withNotNull(
            column.isNotNull() || (written.isNotNull() && edit.draft().isNew(table.spec())));
    if (!described.equals(get(table, written.name()))) {
      edit.change(table, each -> each.with(described));
    }
  }

  /**
   * Adds a column without writing any row. If its default is not volatile, the value is stored in
   * the definition, as the column's {@code missing} value, and rows that lack the field show it.
   * For other defaults, see {@link #fill}. {@code NOT NULL} is set here only if that value is not
   * null, because only then are all existing rows known to satisfy it.
   */
  static void add(Edit edit, Table table, Definition.Column written) {
    addPlain(edit, table, written.name(), edit.resolver().type(written.type()));
    describe(edit, table, written);
    SqlColumn column = get(edit.current(table), written.name());
    Object missing =
        constantDefault(edit, table, column)
            .map(each -> each.evaluate(new Object[0], edit.context()))
            .orElse(null);
    edit.change(
        table,
        each ->
            each.with(
                column
                    .withMissing(StoredValues.encode(missing))
                    .withNotNull(written.isNotNull() && missing != null)));
  }

  @CanIgnoreReturnValue
  static SqlColumn addPlain(Edit edit, Table table, String name, Type type) {
    if (table.column(name).isPresent()) {
      throw exists(table, name);
    } else if (table.columns().stream().anyMatch(column -> column.field().isEmpty())) {
      throw SqlException.notSupported("adding a column to a table that stores whole documents");
    }
    SqlColumn plain =
        next(table.definition(), name, type, field -> Layouts.isFieldUsed(table, field));
    TableSpec spec = Layouts.withField(table.spec(), plain);
    edit.put(
        spec,
        table
            .object()
            .definition()
            .with(table.definition().with(plain).withKnownFields(spec.columns().size())));
    return plain;
  }

  private static Optional<RowExpression> constantDefault(Edit edit, Table table, SqlColumn column) {
    return column
        .effectiveDefault()
        .map(text -> Defaults.bind(edit.library(), edit.context(), table, column))
        .filter(each -> !each.isVolatile() && !column.isGenerated());
  }

  /**
   * Plans a rewrite that gives each existing row its value of a new column, if {@code add} could
   * not store one value for all. That is so for a volatile default or a generated column. It is
   * also so for a domain that refuses nulls, whose check must fail if there are rows.
   */
  static void fill(Edit edit, Table table, String name) {
    SqlColumn column = get(table, name);
    if (column.effectiveDefault().isPresent()
        ? constantDefault(edit, table, column).isEmpty()
        : Domains.refusesNull(edit, column.type())) {
      Context context = edit.context();
      RowExpression value = Defaults.bind(edit.library(), context, table, column);
      int at = table.position(column.number());
      Rewrite.plan(
          edit,
          table,
          table.definition(),
          Set.of(column.field()),
          at,
          new Rewrite.Conversion(value, /* isForNulls= */ true));
    }
  }

  static void setDefault(Edit edit, Table table, Alteration.SetDefault set) {
    SqlColumn column = get(table, set.column());
    if (column.isGenerated()) {
      throw SqlState.SYNTAX_ERROR.error("%s is a generated column", label(table, column));
    }
    checkNoIdentity(table, column);
    Optional<String> text =
        set.value().flatMap(value -> StoredTexts.ofDefault(edit, table, column, value.expr()));
    edit.change(table, each -> each.with(column.withDefault(text)));
  }

  private static void checkNoIdentity(Table table, SqlColumn column) {
    if (column.isIdentity()) {
      throw SqlState.SYNTAX_ERROR.error(
          "column \"%s\" of relation \"%s\" is an identity column", column.name(), table.name());
    }
  }

  /**
   * Runs {@code SET NOT NULL}. A temporary check keeps new nulls out while the existing rows are
   * validated. The validation then replaces the check by the column's flag.
   */
  static void setNotNull(Edit edit, Table table, String name) {
    SqlColumn column = get(table, name);
    if (!column.isNotNull()) {
      Part check =
          new Part.Check(
              table.definition().freePartNumber(),
              DefaultNames.ofConstraint(edit.schema(), table, List.of(name), "not_null"),
              List.of(column.number()),
              /* isValid= */ false,
              (column.type().isRow() ? "(ROW(%s) IS NOT NULL)" : "(%s IS NOT NULL)")
                  .formatted(Names.quote(name)));
      edit.then(
          new Validation(edit.change(table, each -> each.with(check)), check, Optional.of(column)));
    }
  }

  static void dropNotNull(Edit edit, Table table, String name) {
    SqlColumn column = get(table, name);
    checkNoIdentity(table, column);
    // The column must be neither in the declared primary key nor in the key under which the rows
    // are stored.
    if (table
            .definition()
            .primaryKey()
            .filter(key -> key.columns().contains(column.number()))
            .isPresent()
        || table.codec().keyColumns().contains(table.position(column.number()))) {
      throw SqlState.INVALID_TABLE_DEFINITION.error("column \"%s\" is in a primary key", name);
    }
    edit.change(table, each -> each.with(column.withNotNull(false)));
  }

  /**
   * Changes a column's type, and plans a rewrite unless the stored values can stay.
   *
   * @param before the table before the statement changed any type, which is what {@code USING}
   *     reads
   */
  static void setType(Edit edit, Table before, Alteration.SetType set) {
    Table table = edit.current(before);
    SqlColumn old = get(table, set.column());
    if (!old.type().equals(get(before, set.column()).type())) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot alter type of column \"%s\" twice", old.name());
    } else if (old.isGenerated() && set.using().isPresent()) {
      throw SqlState.INVALID_COLUMN_DEFINITION.error(
          "the generated column \"%s\" takes no USING", old.name());
    }
    Type type = edit.resolver().type(set.type());
    checkStorable(old.name(), type);
    Optional<Cast> cast = Casts.find(old.type(), type, Casts.Use.ASSIGNMENT);
    if (set.using().isEmpty() && cast.isEmpty()) {
      throw SqlState.DATATYPE_MISMATCH
          .error("column \"%s\" cannot be cast automatically to type %s", old.name(), type)
          .withHint(
              "You might need to specify \"USING "
                  + Names.quote(old.name())
                  + "::"
                  + type.displayName()
                  + "\".");
    }
    Context context = edit.context();
    Expr source =
        set.using()
            .map(Definition.Source::expr)
            .orElse(new Expr.Name(set.type().name().at(), List.of(old.name())));
    RowExpression value =
        Expressions.over(
            edit.library(),
            context,
            table.name(),
            before.fields(),
            source,
            type,
            "transform expressions");
    boolean isKept = keepsValues(edit, old, set);
    checkRetypable(edit, table, old, type, isKept);
    SqlColumn column = old.withType(type);
    // The definition alone changes if the stored values stay, and the indexes stay too. An
    // expression or predicate of an index may give other results for the same value in another
    // type. So if one of them reads the column, the table is rewritten, unless only the type's
    // modifier changes, as from varchar(10) to varchar(20).
    if (isKept && (old.type().is(type) || !IndexShapes.isRead(edit, table, old))) {
      edit.change(table, each -> each.with(column));
    } else {
      int at = table.position(old.number());
      // A restore of a backup from before the rewrite must leave out the rows that were erased
      // after it, and so must find them by their new values. It can derive those from the old
      // values, by way of their text, if `isDerivable`. Otherwise the rewrite records that the
      // field has computed values, by which a restore can't find rows.
      boolean isDerivable =
          isSameValue(source, old, edit, type)
              && convertsAsText(old.type())
              && convertsAsText(type);
      Rewrite.plan(
          edit,
          table,
          table.definition().with(column),
          isDerivable ? Set.of() : Set.of(old.field()),
          at,
          new Rewrite.Conversion(value, /* isForNulls= */ false));
    }
    StoredTexts.rebind(edit, edit.current(table), column);
    IndexShapes.rebind(edit, edit.current(table), column);
  }

  /** Whether a cast between such types prints a value and parses the text, as a restore can. */
  private static boolean convertsAsText(Type type) {
    return Stream.of(Types.INT2, Types.INT4, Types.INT8, Types.TEXT, Types.VARCHAR, Types.UUID)
        .anyMatch(type::is);
  }

  /** Whether {@code USING} only names the column, perhaps with a cast that cuts nothing. */
  private static boolean isSameValue(Expr source, SqlColumn column, Edit edit, Type type) {
    Expr operand =
        source instanceof Expr.Cast cast && edit.resolver().type(cast.type()).equals(type)
            ? cast.operand()
            : source;
    return operand instanceof Expr.Name name && name.parts().equals(List.of(column.name()));
  }

  /**
   * The foreign keys whose rows may match no more after a change of type. There are none if the
   * stored values stay, and the old and the new type are compared and stored alike, such as {@code
   * varchar} and {@code text}. Otherwise they are all foreign keys of the column.
   */
  static List<Reference> keysAtRisk(Edit edit, Table table, Alteration.SetType set) {
    SqlColumn old = get(table, set.column());
    return keepsValues(edit, old, set)
            && Reference.canCompare(old.type(), edit.resolver().type(set.type()))
        ? List.of()
        : foreignKeysOf(edit.schema(), table, old);
  }

  /** The error for a change of type that a foreign key of the column does not allow. */
  static SqlException inForeignKey() {
    return SqlException.notSupported("converting the values of a column in this foreign key")
        .withHint("Drop the foreign key, change the types, and add it again.");
  }

  /**
   * Whether a change of type needs no new values: {@code USING} computes nothing, no new domain
   * must be checked, and the cast changes no value.
   */
  private static boolean keepsValues(Edit edit, SqlColumn old, Alteration.SetType set) {
    Type type = edit.resolver().type(set.type());
    return set.using().stream().allMatch(using -> isSameValue(using.expr(), old, edit, type))
        && (!type.hasDomains() || type.equals(old.type()))
        && Casts.find(old.type(), type, Casts.Use.ASSIGNMENT)
            .filter(cast -> keepsValues(old.type(), type, cast))
            .isPresent();
  }

  /**
   * Whether every stored value, key and index entry stays as it is. The collation must stay,
   * because it orders the keys. Then that holds for the same type, for a {@code varchar(n)} whose
   * limit does not shrink, and for a cast that only relabels the value. Casts from and to {@code
   * char(n)} ({@code BPCHAR}), whose values are padded with spaces, never count as that.
   */
  private static boolean keepsValues(Type from, Type to, Cast cast) {
    if (!from.collation().equals(to.collation())) {
      return false;
    }
    boolean isLonger =
        from.is(Types.VARCHAR)
            && to.is(Types.VARCHAR)
            && from.modifier() >= 0
            && to.modifier() >= from.modifier();
    return from.equals(to)
        || isLonger
        || (cast.isRelabel() && !from.is(Types.BPCHAR) && !to.is(Types.BPCHAR));
  }

  static void checkRetypable(Edit edit, Table table, SqlColumn column, Type type, boolean isKept) {
    if (!GeneratedColumns.using(table.definition(), column).isEmpty()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot alter type of a column used by a generated column");
    }
    List<View> views = Views.using(edit, table, column);
    if (!views.isEmpty()) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error("cannot alter type of a column used by a view or rule")
          .withDetail(
              "rule _RETURN on view "
                  + views.get(0).name()
                  + " depends on column \""
                  + column.name()
                  + "\"");
    }
    checkConvertible(edit, table, column, type, isKept);
  }

  /**
   * Refuses a new type that the column's triggers, indexes or special role don't allow.
   *
   * @param isKept whether the stored values stay as they are
   */
  static void checkConvertible(
      Edit edit, Table table, SqlColumn column, Type type, boolean isKept) {
    int number = column.number();
    if (table.triggers().stream().anyMatch(trigger -> trigger.columns().contains(number))) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot alter type of a column used in a trigger definition");
    }
    if (!isKept && table.locality().filter(own -> own.column() == number).isPresent()) {
      throw SqlException.notSupported("converting the values of a home column");
    } else if (!isKept && table.spec().mergeTypeOf(column.field()).isPresent()) {
      throw SqlException.notSupported("converting the values of a counter or set");
    } else if (column.field().isEmpty()) {
      throw SqlException.notSupported("changing the type of a whole document");
    } else if (column.isIdentity()) {
      SequenceSettings.checkType(type, "identity column");
    }
    if (table.parts(Part.Indexed.class).stream()
        .anyMatch(index ->
            !index.shape().method().isInverted() && index.shape().plainKeys().contains(number))) {
      Indexes.checkIndexable(edit, type);
    }
  }

  /** The foreign keys that have a column on either side. */
  static List<Reference> foreignKeysOf(Schema schema, Table table, SqlColumn column) {
    return Stream.concat(
            schema.referencesFrom(table).stream()
                .filter(each -> each.key().columns().contains(column.number())),
            schema.referencesTo(table).stream()
                .filter(each -> each.key().parentColumns().contains(column.number())))
        .distinct()
        .toList();
  }
}
