package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import java.util.List;

/** Parses PostgreSQL 15's SQL. */
public final class Parser {
  private Parser() {}

  public static List<Statement> parse(String text) {
    throw SqlException.notSupported("statements");
  }

  public static Expr expression(String text) {
    throw SqlException.notSupported("expressions");
  }

  public static TypeName typeName(String text) {
    throw SqlException.notSupported("types");
  }

  public static QualifiedName name(String text) {
    throw SqlException.notSupported("names");
  }
}
