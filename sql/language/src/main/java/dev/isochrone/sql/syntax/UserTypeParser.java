package dev.isochrone.sql.syntax;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses {@code CREATE TYPE} and {@code CREATE DOMAIN}. */
final class UserTypeParser {
  private UserTypeParser() {}

  static Definition createType(Tokens in) {
    QualifiedName name = in.qualifiedName();
    if (in.accept("as", "enum")) {
      return new Definition.CreateEnum(
          name, in.accept("(", ")") ? List.of() : in.listInParentheses(Tokens::string));
    } else if (!in.accept("as") || !in.is("(")) {
      throw in.notSupported("range, base and shell types");
    }
    return new Definition.CreateComposite(name, in.accept("(", ")") ? List.of() : attributes(in));
  }

  static List<Definition.Attribute> attributes(Tokens in) {
    Set<String> names = new HashSet<>();
    return in.listInParentheses(list -> {
      String name = list.name();
      if (!names.add(name)) {
        throw SqlState.DUPLICATE_COLUMN
            .error("column \"%s\" specified more than once", name)
            .at(list.at());
      }
      return new Definition.Attribute(
          name, TypeParser.type(list).collated(TableParser.collation(list)));
    });
  }

  static Definition createDomain(Tokens in) {
    QualifiedName name = in.qualifiedName();
    in.accept("as");
    List<Constraint> constraints = new ArrayList<>();
    Definition.Column value = TableParser.column(in, in.at(), name.name(), constraints);
    List<Constraint.Check> checks =
        ImmutableList.copyOf(Iterables.filter(constraints, Constraint.Check.class));
    if (checks.size() < constraints.size() || value.generation() != Definition.Generation.NONE) {
      throw SqlState.SYNTAX_ERROR
          .error("a domain can only have a default, NOT NULL and checks")
          .at(value.at());
    }
    return new Definition.CreateDomain(name, value, checks);
  }
}
