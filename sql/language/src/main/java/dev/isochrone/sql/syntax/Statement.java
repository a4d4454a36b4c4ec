package dev.isochrone.sql.syntax;

/** A parsed statement. */
public sealed interface Statement permits Query, Write, Definition, Control, Statement.Explain {
  record Explain(Statement statement, boolean isAnalyze, boolean isJson) implements Statement {}
}
