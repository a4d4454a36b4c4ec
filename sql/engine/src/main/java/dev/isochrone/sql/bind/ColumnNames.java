package dev.isochrone.sql.bind;

import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Query;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/** The names that PostgreSQL gives to columns without an alias. */
public final class ColumnNames {
  private ColumnNames() {}

  static String of(Expr expr) {
    return strong(expr).or(() -> weak(expr)).orElse("?column?");
  }

  /** The distinct names of the columns of an index with these keys and included columns. */
  public static List<String> ofIndex(Table table, IndexShape shape) {
    IntFunction<String> column = number -> table.columns().get(table.position(number)).name();
    List<String> wanted = new ArrayList<>();
    for (IndexShape.Term key : shape.keys()) {
      wanted.add(
          key.expression()
              .map(Parser::expression)
              .map(expr -> strong(expr).or(() -> weak(expr)).orElse("expr"))
              .orElseGet(() -> column.apply(key.column())));
    }
    shape.included().forEach(number -> wanted.add(column.apply(number)));
    Set<String> names = new LinkedHashSet<>();
    for (String name : wanted) {
      String free = name;
      for (int n = 1; !names.add(free); n++) {
        free = name + n;
      }
    }
    return List.copyOf(names);
  }

  /**
   * The name that an expression gives its column even inside a cast, as {@code a} in {@code
   * a::int}.
   */
  private static Optional<String> strong(Expr expr) {
    return switch (expr) {
      case Expr.Name name -> Optional.of(name.parts().get(name.parts().size() - 1));
      case Expr.Star star when !star.qualifier().isEmpty() ->
          Optional.of(star.qualifier().get(star.qualifier().size() - 1));
      case Expr.Field field -> Optional.of(field.name());
      case Expr.Call call -> Optional.of(call.name().name());
      case Expr.Subquery subquery ->
          Optional.of(
              subquery.kind() == Expr.Subquery.Kind.SCALAR
                  ? first(subquery.query())
                  : subquery.kind().name().toLowerCase(Locale.ROOT));
      case Expr.ArrayOf _, Expr.Row _ -> Optional.of(expr instanceof Expr.Row ? "row" : "array");
      case Expr.Case cases -> cases.otherwise().flatMap(ColumnNames::strong);
      default ->
          expr instanceof Expr.Cast cast
              ? strong(cast.operand())
              : wrapped(expr).flatMap(ColumnNames::strong);
    };
  }

  /** The name for an expression without a strong one: the type of a cast, or {@code case}. */
  private static Optional<String> weak(Expr expr) {
    if (expr instanceof Expr.Cast cast) {
      // The parser turns a literal such as B'1' into a cast whose type has the position of its
      // operand. Such a cast gives no name.
      return Optional.of(cast.type().name())
          .filter(type -> type.at() != cast.operand().at())
          .map(QualifiedName::name);
    }
    return expr instanceof Expr.Case
        ? Optional.of("case")
        : wrapped(expr).flatMap(ColumnNames::weak);
  }

  private static Optional<Expr> wrapped(Expr expr) {
    if (expr instanceof Expr.Subscript subscript) {
      return Optional.of(subscript.operand());
    } else if (expr instanceof Expr.Slice slice) {
      return Optional.of(slice.operand());
    }
    return expr instanceof Expr.Collate collate ? Optional.of(collate.operand()) : Optional.empty();
  }

  private static String first(Query query) {
    if (query.body() instanceof Query.Select select) {
      return select.items().get(0).alias().orElseGet(() -> of(select.items().get(0).expr()));
    }
    return query.body() instanceof Query.SetOperation operation
        ? first(operation.left())
        : "column1";
  }
}
