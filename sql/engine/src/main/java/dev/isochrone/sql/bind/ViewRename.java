package dev.isochrone.sql.bind;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QueryText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Amends the stored text of a view for new names of its relations, or for the new name of one
 * column. It binds the view's query, and replaces each affected name that the binder reports.
 *
 * <p>Aliases keep the old names for the rest of the text. For example, if the table {@code a}
 * becomes {@code b}, then {@code FROM a} becomes {@code FROM public.b AS a}. The caller must check
 * that the result can be bound.
 *
 * @param text receives the replacements
 * @param relations gives the new qualified name of a relation, if it gets one
 * @param renamed the column that gets a new name, if any
 */
public record ViewRename(
    View view,
    QueryText text,
    Function<Relation, Optional<String>> relations,
    Optional<Column> renamed)
    implements NameListener {
  /** A column of the relation with this OID. */
  public record Column(int relation, SqlColumn old, String newName) {}

  /**
   * Collects the replacements in {@code text}. The context must have the schema before the rename.
   */
  public void amend(Library library, Context context) {
    Binding binding = new Binding(new Resolver(library, context), List.of(), Set.of());
    binding.report(this);
    var _ = binding.resolver().context().authority().unchecked(() -> Queries.nodes(binding, view));
    // A result column that took its name from the renamed column keeps that name by an alias.
    renamed
        .map(column -> column.old().name())
        .ifPresent(old -> text.label(item -> ColumnNames.of(item).equals(old), old));
  }

  public static SqlException refusal(View view) {
    return SqlException.notSupported(
            "this rename, because the text of view " + view.name() + " can't follow it")
        .withHint("Drop the view, and create it again afterwards.");
  }

  @Override
  public void onRelation(From.Named named, Relation relation) {
    String alias = named.alias().isPresent() ? "" : " AS " + Names.quote(relation.name());
    relations.apply(relation).ifPresent(name -> text.replace(named.name().at(), name + alias));
  }

  /**
   * Rewrites a column's name as {@code range.column} in three cases. The name has a schema, which
   * an alias would make invalid. Or it equals the new name, so the renamed column could capture it.
   * Or it means the renamed column, and could otherwise come to mean a column of an outer query.
   */
  @Override
  public void onColumn(Expr.Name name, NamedValue column, Scope scope) {
    if (name.parts().size() > 2
        || isNewName(column.name())
        || (comesFromRenamed(column) && scope.rangeOf(column).isPresent())) {
      Range range = scope.rangeOf(column).orElseThrow(() -> refusal(view));
      // The range's name must not be hidden by a nearer item of FROM with the same name.
      require(scope.range(List.of(range.name())).equals(range));
      text.replace(name.at(), spell(column, scope));
    }
  }

  @Override
  public void onStar(Expr.Star star, List<NamedValue> columns, Scope scope) {
    if (columns.stream().anyMatch(column -> isRenamed(column, scope))) {
      text.replace(
          star.at(),
          columns.stream()
              .map(column ->
                  spell(column, scope)
                      + (isRenamed(column, scope) ? " AS " + Names.quote(column.name()) : ""))
              .collect(Collectors.joining(", ")));
    }
  }

  /** Refuses a rename that could change which columns a {@code NATURAL JOIN} compares. */
  @Override
  public void onNaturalJoin(Scope left, Scope right, List<String> compared) {
    require(renamed.filter(column -> compared.contains(column.old().name())).isEmpty());
    require(
        Stream.concat(left.ownColumns().stream(), right.ownColumns().stream())
            .noneMatch(column -> isNewName(column.name())));
  }

  /**
   * Refuses the rename if {@code GROUP BY} refers to a result column by the new name, because the
   * renamed column of the input would take precedence.
   */
  @Override
  public void onGroupedResult(Expr.Name name) {
    require(name.parts().size() > 1 || !isNewName(name.parts().get(0)));
  }

  private String spell(NamedValue column, Scope scope) {
    return ViewText.qualifier(column, scope)
        + Names.quote(isRenamed(column, scope) ? renamed.orElseThrow().newName() : column.name());
  }

  private boolean isNewName(String name) {
    return renamed.filter(column -> column.newName().equals(name)).isPresent();
  }

  /**
   * Whether the text must use the new name for this column. False if the column has come through a
   * subquery, which keeps its old name.
   */
  private boolean isRenamed(NamedValue column, Scope scope) {
    return comesFromRenamed(column)
        && scope
            .rangeOf(column)
            .filter(range -> range.scan().isPresent() || range.row().isPresent())
            .isPresent();
  }

  private boolean comesFromRenamed(NamedValue column) {
    return renamed
        .filter(own ->
            own.relation() == column.tableOid()
                && own.old().number() == column.columnNumber()
                && own.old().name().equals(column.name()))
        .isPresent();
  }

  private void require(boolean condition) {
    if (!condition) {
      throw refusal(view);
    }
  }
}
