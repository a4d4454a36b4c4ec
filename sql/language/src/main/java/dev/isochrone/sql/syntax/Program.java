package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parsed body of a function in SQL or PL/pgSQL. The positions in its errors don't refer to the
 * client's statement.
 *
 * @param block the outermost block of PL/pgSQL; empty for a function in SQL
 * @param statements all SQL in the source
 * @param usesTables whether the body itself may use tables. If false, the functions that it calls
 *     still can
 * @param calls the names of the functions that the source calls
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

  /**
   * Creates the program from its parsed parts.
   *
   * @param isDynamic whether the source has an {@code EXECUTE}, whose text is only known at run
   *     time and so may use any table
   */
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
