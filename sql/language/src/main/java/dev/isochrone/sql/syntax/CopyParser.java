package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Parses {@code COPY}, with its options in parentheses or in the older syntax without. */
final class CopyParser {
  private CopyParser() {}

  static Control copy(Tokens in) {
    if (in.accept("(")) {
      if (QueryParser.isWrite(in)) {
        throw in.notSupported("COPY of the rows that a write returns");
      }
      Query query = QueryParser.query(in);
      in.expect(")", "to");
      return new Control.CopyOut(query, Optional.empty(), options(in));
    }
    in.refuse("COPY BINARY before the table", "binary");
    QualifiedName table = in.qualifiedName();
    List<Write.Target> columns = in.optionalList(WriteParser::target);
    if (in.accept("from")) {
      return new Control.CopyIn(table, columns, options(in));
    }
    in.expect("to");
    return new Control.CopyOut(
        QueryParser.columnsOf(table, columns),
        Optional.of(table).filter(any -> columns.isEmpty()),
        options(in));
  }

  private static Control.CopyOptions options(Tokens in) {
    if (in.is(Kind.STRING) || in.is("program")) {
      throw in.notSupported("COPY with a file or program on the server")
          .withHint("Use STDIN or STDOUT, or \\copy in psql.");
    }
    in.require(in.acceptAny("stdin", "stdout"));
    in.accept("with");
    Control.CopyOptions options = new Control.CopyOptions(new ArrayList<>(), new LinkedHashMap<>());
    if (in.accept("(")) {
      do {
        option(in, options);
      } while (in.accept(","));
      in.expect(")");
    } else {
      while (!in.isAtEndOfStatement() && !in.is("where")) {
        olderOption(in, options);
      }
    }
    in.refuse("COPY with WHERE", "where");
    return options;
  }

  private static void option(Tokens in, Control.CopyOptions options) {
    if (in.peek(1).is("(") || in.peek(1).is("*")) {
      addColumns(
          options, in.at(), in.label(), in.accept("*") ? List.of() : in.optionalList(Tokens::name));
    } else {
      options.values().add(ControlParser.option(in));
    }
  }

  private static void olderOption(Tokens in, Control.CopyOptions options) {
    Token word = in.next();
    int at = word.at();
    switch (word.key()) {
      case "binary", "csv" -> options.values().add(new Option(at, "format", word.text()));
      case "header", "freeze" -> options.values().add(new Option(at, word.text(), "true"));
      case "delimiter", "null", "quote", "escape", "encoding" -> {
        in.accept("as");
        options.values().add(new Option(at, word.text(), in.string()));
      }
      case "force" -> {
        boolean isNot = in.accept("not");
        in.require(in.is("null") || (!isNot && in.is("quote")));
        String name = isNot ? "force_not_" : "force_";
        addColumns(
            options, at, name + in.label(), in.accept("*") ? List.of() : in.list(Tokens::name));
      }
      default -> throw in.unexpected(word);
    }
  }

  private static void addColumns(
      Control.CopyOptions options, int at, String name, List<String> columns) {
    if (options.columns().put(name, columns) != null) {
      throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(at);
    }
  }
}
