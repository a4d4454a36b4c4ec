package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.Like.Aspect;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Copies what a {@code LIKE} in {@code CREATE TABLE} includes from its source, a table or view. The
 * placement is never copied. The caller first takes the columns and keys for the new table from
 * {@code addFields} and {@code keys}. Once the table exists, it calls {@code describeColumns}, and
 * then {@code addParts}.
 *
 * @param edit the change of the schema that creates the table
 * @param columns those of the source
 */
record Likeness(Edit edit, Definition.Like like, SqlObject source, List<SqlColumn> columns) {
  static Likeness of(Edit edit, Definition.Like like) {
    Relation source = edit.resolver().relation(like.source());
    if (!edit.authority().canSee(source.spec())) {
      edit.store().recordDenial(source.spec());
      throw SqlState.INSUFFICIENT_PRIVILEGE.error("permission denied for table %s", source.name());
    } else if (source instanceof Table table) {
      return new Likeness(edit, like, table.object(), table.visibleColumns());
    } else if (source instanceof View view) {
      return new Likeness(edit, like, view.object(), view.columns());
    }
    throw SqlState.WRONG_OBJECT_TYPE.error(
        "relation \"%s\" is invalid in LIKE clause", source.name());
  }

  private boolean has(Aspect aspect) {
    return like.aspects().contains(aspect);
  }

  /** The source, if it is a table and the {@code LIKE} includes this aspect; otherwise nothing. */
  private Stream<Table> tableFor(Aspect aspect) {
    return edit.schema().asTable(source).filter(any -> has(aspect)).stream();
  }

  void addFields(List<Type.Field> fields) {
    fields.addAll(
        like.position(),
        Lists.transform(columns, column -> new Type.Field(column.name(), column.type())));
  }

  private Stream<Index> indexes() {
    return tableFor(Aspect.INDEXES).flatMap(table -> table.allIndexes().stream());
  }

  /** The primary key and the unique constraints, if the {@code LIKE} includes indexes. */
  Stream<Constraint.Key> keys() {
    return indexes()
        .filter(Index::isStandardKey)
        .map(index ->
            new Constraint.Key(
                like.source().at(),
                Optional.empty(),
                index.kind() == Index.Kind.PRIMARY,
                names(index.definition()),
                index.definition().deferral(),
                index.shape().areNullsEqual()));
  }

  private List<String> names(Part part) {
    TableDefinition table = (TableDefinition) source.definition().body();
    return Lists.transform(part.columns(), number -> table.column(number).orElseThrow().name());
  }

  /**
   * Copies {@code NOT NULL} to the new columns, and their defaults, identities and comments as far
   * as those are included.
   */
  void describeColumns(Table target) {
    for (SqlColumn original : columns) {
      SqlColumn copy = describe(edit.current(target), original);
      edit.change(target, each -> each.with(copy));
      copyComment(target, original.number(), copy.number());
    }
  }

  private SqlColumn describe(Table target, SqlColumn original) {
    SqlColumn plain = Columns.get(target, original.name());
    SqlColumn copy = plain.withNotNull(plain.isNotNull() || original.isNotNull());
    if (!has(
        original.isIdentity()
            ? Aspect.IDENTITY
            : original.isGenerated() ? Aspect.GENERATED : Aspect.DEFAULTS)) {
      return copy;
    } else if (!original.isIdentity()) {
      return copy.withDefault(original.defaultText()).withIdentity(original.identity());
    }
    SequenceDefinition old =
        Identities.sequenceOf(edit.schema(), edit.schema().asTable(source).orElseThrow(), original)
            .definition();
    var options =
        new Definition.SequenceOptions(
            Optional.empty(),
            Optional.of(old.increment()),
            Optional.of(OptionalLong.of(old.min())),
            Optional.of(OptionalLong.of(old.max())),
            Optional.of(old.start()),
            Optional.empty(),
            Optional.of(old.isCycle()),
            Optional.of(old.cache()),
            Optional.empty(),
            Optional.empty());
    return Identities.filledBy(
            target, copy, SequenceSettings.createFor(edit, target, copy, options))
        .withIdentity(original.identity());
  }

  /** Adds the checks, and the indexes other than those of {@code keys}. */
  void addParts(Table target) {
    tableFor(Aspect.CONSTRAINTS)
        .flatMap(table -> table.parts(Part.Check.class).stream())
        .forEach(check -> addCheck(edit.current(target), check));
    indexes()
        .filter(index -> !index.isStandardKey())
        .forEach(index -> addIndex(edit.current(target), index));
  }

  private void addCheck(Table target, Part.Check check) {
    int number = target.definition().freePartNumber();
    Constraints.checkFree(target, check.name());
    edit.add(
        target,
        new Part.Check(
            number,
            check.name(),
            Columns.numbers(target, names(check)),
            /* isValid= */ true,
            check.text()));
    copyComment(target, -check.number(), -number);
  }

  private void addIndex(Table target, Index index) {
    var create =
        (Definition.CreateIndex) Parser.parse(Catalog.definitionOf(edit.context(), index)).get(0);
    Indexes.create(edit, target, Optional.empty(), create, index.kind());
    // The target is as it was before the index was added, so its free number is that of the new
    // index.
    copyComment(target, -index.definition().number(), -target.definition().freePartNumber());
  }

  /**
   * Copies a comment, if comments are included. A positive number names a column, and a negated one
   * a check or an index.
   */
  private void copyComment(Table target, int from, int to) {
    if (has(Aspect.COMMENTS) && source.comment(from).isPresent()) {
      SqlObject object = edit.current(target).object();
      edit.put(object.spec(), object.definition().withComment(to, source.comment(from)));
    }
  }
}
