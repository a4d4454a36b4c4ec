package dev.isochrone.sql.bind;

import com.google.common.base.Ascii;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimap;
import com.google.common.collect.Sets;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.From;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints a view for {@code pg_get_viewdef}: amends its stored text, so that running the text today
 * would define the same view. It binds the query, and replaces names as the binder reports them. An
 * instance serves one call of {@code print}.
 *
 * <p>It adds the schemas that the reader's search path lacks, and keeps out the columns that the
 * view's tables have gained. For example, if {@code t} had only the column {@code a} when the view
 * was created and has more now, {@code SELECT * FROM t} becomes {@code SELECT t.a FROM t}.
 */
public final class ViewText implements NameListener {
  private record Replacement(int end, String text) {}

  private final View view;
  private final Schema schema;
  private final Predicate<Relation> isOnPath;

  /** The names of the columns that the view does not see, by the OIDs of their relations. */
  private final Multimap<Integer, String> gained = ArrayListMultimap.create();

  /** By their start in the text. */
  private final NavigableMap<Integer, Replacement> replacements = new TreeMap<>();

  /**
   * Prepares to print a view for a reader, such as the session that restores a dump.
   *
   * @param isOnPath whether the reader finds a relation without its schema
   * @param showsHome whether the reader takes a table's hidden home column for an ordinary one
   */
  public ViewText(
      View view, Schema schema, Predicate<Relation> isOnPath, Predicate<Table> showsHome) {
    this.view = view;
    this.schema = schema;
    this.isOnPath = isOnPath;
    view.widths()
        .forEach((oid, width) -> {
          Relation used = schema.relation(oid).orElse(null); // A view also uses functions.
          List<SqlColumn> columns = used == null ? List.of() : columnsOf(used);
          for (int i = 0; i < columns.size(); i++) {
            // A view's width of a relation is the number of columns that the relation had at the
            // view's creation, so later positions are gained. A hidden home column is the
            // exception: the view does not see it at any position, so it counts as gained exactly
            // if the reader sees it.
            if ((used instanceof Table table && table.isHidden(columns.get(i)))
                ? showsHome.test(table)
                : i >= width) {
              gained.put(oid, columns.get(i).name());
            }
          }
        });
  }

  static List<SqlColumn> columnsOf(Relation relation) {
    return relation instanceof Table table
        ? table.columns()
        : relation instanceof View other ? other.columns() : List.of();
  }

  /**
   * Returns the amended text. If the view's columns have other names than those of its query, an
   * outer {@code SELECT} renames them.
   */
  public String print(Library library, Context context) {
    Binding binding = new Binding(new Resolver(library, context), List.of(), Set.of());
    binding.report(this);
    List<String> found =
        Lists.transform(
            context.authority().unchecked(() -> Queries.nodes(binding, view)).outputs(),
            ValueSlot::name);
    List<String> wanted =
        Lists.transform(columnsOf(schema.relation(view.oid()).orElseThrow()), SqlColumn::name);
    StringBuilder text = new StringBuilder(view.text());
    replacements.descendingMap().forEach((at, next) -> text.replace(at, next.end(), next.text()));
    return found.equals(wanted)
        ? text.toString()
        : "SELECT * FROM (%s) AS %s (%s)"
            .formatted(
                text,
                Names.quote(view.name()),
                String.join(", ", Lists.transform(wanted, Names::quote)));
  }

  @Override
  public View view() {
    return view;
  }

  @Override
  public void onRelation(From.Named named, Relation relation) {
    QualifiedName name = named.name();
    if (name.schema().isEmpty() && !isOnPath.test(relation)) {
      replacements.put(name.at(), new Replacement(name.at(), Names.quote(relation.schema()) + "."));
    }
  }

  /**
   * Qualifies a bare column name if one of the view's relations has gained a column of that name.
   * The bare name could otherwise be ambiguous today, or mean the new column.
   */
  @Override
  public void onColumn(Expr.Name name, NamedValue column, Scope scope) {
    if (name.parts().size() == 1 && gained.containsValue(column.name())) {
      replacements.put(name.at(), new Replacement(name.at(), qualifier(column, scope)));
    }
  }

  /**
   * Replaces a star by the columns that the view sees, if one of their relations has gained
   * columns.
   */
  @Override
  public void onStar(Expr.Star star, List<NamedValue> columns, Scope scope) {
    if (columns.stream().noneMatch(column -> gained.containsKey(column.tableOid()))) {
      return;
    }
    String list =
        columns.stream()
            .map(column -> qualifier(column, scope) + Names.quote(column.name()))
            .collect(Collectors.joining(", "));
    if (star.qualifier().isEmpty() && view.text().charAt(star.at()) != '*') {
      // The text has no star: it is `TABLE t`, the short form of `SELECT * FROM t`.
      int keyword = Ascii.toUpperCase(view.text()).lastIndexOf("TABLE", star.at() - 1);
      replacements.put(keyword, new Replacement(star.at(), "SELECT " + list + " FROM "));
    } else {
      int end = view.text().indexOf('*', star.at()) + 1;
      replacements.put(star.at(), new Replacement(end, gap(star.at() - 1) + list + gap(end)));
    }
  }

  /**
   * Returns a space if the text has a letter at this position. A star can touch a keyword, as in
   * {@code SELECT*FROM}, but the names that replace it can't.
   */
  private String gap(int at) {
    return (at < view.text().length() && Character.isLetter(view.text().charAt(at))) ? " " : "";
  }

  /** Refuses a join that would compare further columns. */
  @Override
  public void onNaturalJoin(Scope left, Scope right, List<String> compared) {
    if (!compared.containsAll(Sets.intersection(namesToday(left), namesToday(right)))) {
      throw SqlException.notSupported(
              "printing view \"%s\", whose NATURAL JOIN would compare further columns"
                  .formatted(view.name()))
          .withHint("Replace the view by one with JOIN ... USING.");
    }
  }

  private Set<String> namesToday(Scope scope) {
    return scope.ownColumns().stream()
        .flatMap(column ->
            Stream.concat(Stream.of(column.name()), gained.get(column.tableOid()).stream()))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the prefix {@code range.} for a column. Empty for a column that {@code USING} has
   * merged.
   */
  static String qualifier(NamedValue column, Scope scope) {
    return scope.rangeOf(column).map(range -> Names.quote(range.name()) + ".").orElse("");
  }
}
