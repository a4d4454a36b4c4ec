package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses what follows {@code CREATE}, {@code ALTER} and {@code DROP DATABASE}. */
final class DatabaseParser {
  private DatabaseParser() {}

  static Definition create(Tokens in) {
    return new Definition.CreateDatabase(in.name(), options(in));
  }

  static Definition alter(Tokens in) {
    String name = in.name();
    for (String word : List.of("rename", "refresh")) {
      in.refuse("ALTER DATABASE with " + Ascii.toUpperCase(word), word);
    }
    if (in.is("set") || in.is("reset")) {
      return new Definition.SetInDatabase(name, ControlParser.defaultSetting(in));
    }
    return new Definition.AlterDatabase(name, options(in));
  }

  static Definition drop(Tokens in) {
    boolean ifExists = in.accept("if", "exists");
    String name = in.name();
    boolean isForced = in.accept("with") || in.is("(");
    if (isForced) {
      in.expect("(", "force", ")");
    }
    return new Definition.DropDatabase(name, ifExists, isForced);
  }

  /** Leaves out the options whose value is {@code DEFAULT}. */
  private static List<Option> options(Tokens in) {
    in.accept("with");
    List<Option> options = new ArrayList<>();
    Set<String> names = new HashSet<>();
    while (!in.isAtEndOfStatement()) {
      int at = in.at();
      String name = in.accept("connection", "limit") ? "connection_limit" : in.name();
      in.accept("=");
      if (!names.add(name)) {
        throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(at);
      } else if (!in.accept("default")) {
        options.add(new Option(at, name, in.value()));
      }
    }
    return options;
  }
}
