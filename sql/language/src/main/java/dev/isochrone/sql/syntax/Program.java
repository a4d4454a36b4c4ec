package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parsed body of a function. The positions in its errors don't refer to the client's statement.
 *
 * @param block empty for a function in SQL
 * @param statements all SQL in the source
 * @param usesTables false if only the functions that it calls can use tables
 * @param calls the names of those functions
 */
public record Program(
    Optional<Pl.Block> block,
    List<EmbeddedSql> statements,
    NameConflict onConflict,
    boolean usesTables,
    Set<QualifiedName> calls) {
  /** What a name means if both a column and a variable have it. */
  public enum NameConflict {
    ERROR,
    USE_COLUMN,
    USE_VARIABLE
  }

  public static Program parse(String source, boolean isSql) {
    try {
      return isSql
          ? of(
              source,
              Optional.empty(),
              Parser.split(new Tokens(source)).stream()
                  .map(each -> new EmbeddedSql(each, /* isComputed= */ false))
                  .toList(),
              NameConflict.USE_COLUMN,
              /* isDynamic= */ false)
          : new PlParser(source).program();
    } catch (SqlException e) {
      throw e.withoutPosition();
    }
  }

  static Program of(
      String source,
      Optional<Pl.Block> block,
      List<EmbeddedSql> statements,
      NameConflict onConflict,
      boolean isDynamic) {
    return new Program(
        block,
        statements,
        onConflict,
        isDynamic || statements.stream().anyMatch(EmbeddedSql::mayUseTables),
        Mention.in(source).stream()
            .filter(each -> each.kind() == Mention.Kind.FUNCTION)
            .map(each -> new QualifiedName(0, each.name().schema(), each.name().name()))
            .collect(Collectors.toSet()));
  }
}
