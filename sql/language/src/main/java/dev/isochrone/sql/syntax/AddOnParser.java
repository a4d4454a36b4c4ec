package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Optional;

/** Parses what follows {@code CREATE COLLATION} and {@code CREATE EXTENSION}. */
final class AddOnParser {
  private AddOnParser() {}

  static Definition collation(Tokens in) {
    boolean ifNotExists = in.accept("if", "not", "exists");
    QualifiedName name = in.qualifiedName();
    Optional<QualifiedName> from = in.after("from", Tokens::qualifiedName);
    return new Definition.CreateCollation(
        name,
        ifNotExists,
        from,
        from.isPresent() ? List.of() : in.listInParentheses(TableParser::option));
  }

  static Definition extension(Tokens in) {
    boolean ifNotExists = in.accept("if", "not", "exists");
    QualifiedName name = QualifiedName.of(in.at(), in.name());
    Optional<String> version = Optional.empty();
    in.accept("with");
    while (!in.isAtEndOfStatement()) {
      if (name.schema().isEmpty() && in.accept("schema")) {
        name = name.in(in.name());
      } else if (version.isEmpty() && in.accept("version")) {
        version = Optional.of(in.value());
      } else {
        in.expect("cascade"); // No extension needs another one.
      }
    }
    return new Definition.CreateExtension(name, ifNotExists, version);
  }
}
