package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the statements of {@link Definition}. */
final class DefinitionParser {

  private static final Set<String> KINDS =
      Set.of(
          "table",
          "index",
          "view",
          "sequence",
          "type",
          "domain",
          "schema",
          "collation",
          "extension");

  /** PostgreSQL's other kinds of objects, by their first word. */
  private static final Set<String> OTHER_KINDS =
      Set.copyOf(
          Keywords.words(
              """
              access aggregate cast constraint conversion database default event
              foreign function group language large operator owned policy
              procedural procedure publication recursive role routine rule server statistics
              subscription system tablespace text transform trigger trusted unlogged user
              """));

  /** The first words whose kind has a longer name. */
  private static final Map<String, String> LONGER_NAMES =
      Map.of(
          "recursive", "recursive view",
          "foreign", "foreign table or data wrapper",
          "constraint", "constraint trigger",
          "event", "event trigger",
          "text", "text search");

  private DefinitionParser() {}

  static Definition definition(Tokens in) {
    if (FunctionParser.isNext(in)) {
      return FunctionParser.definition(in);
    } else if (TriggerParser.isStatement(in)) {
      return TriggerParser.statement(in);
    }
    return switch (in.next().text()) {
      case "create" -> in.accept("database") ? DatabaseParser.create(in) : create(in);
      case "alter" ->
          in.accept("database")
              ? DatabaseParser.alter(in)
              : AlterParser.alter(in, kind(in, "ALTER"));
      case "drop" -> in.accept("database") ? DatabaseParser.drop(in) : drop(in);
      case "truncate" -> truncate(in);
      case "refresh" -> refresh(in);
      default -> comment(in);
    };
  }

  private static Definition.Kind kind(Tokens in, String verb) {
    String word = in.peek().key();
    if (in.accept("materialized", "view")) {
      return Definition.Kind.MATERIALIZED_VIEW;
    } else if (OTHER_KINDS.contains(word)) {
      throw in.notSupported(verb + " " + Ascii.toUpperCase(LONGER_NAMES.getOrDefault(word, word)));
    }
    in.require(KINDS.contains(word));
    return Definition.Kind.valueOf(Ascii.toUpperCase(in.label()));
  }

  private static Definition create(Tokens in) {
    boolean orReplace = in.accept("or", "replace");
    boolean hasScope = in.acceptAny("local", "global");
    boolean isTemporary = in.acceptAny("temp", "temporary");
    in.require(
        isTemporary
            ? (in.is("table") || in.is("view") || in.is("recursive") || in.is("sequence"))
            : !hasScope);

    boolean isUnlogged =
        (in.peek(1).is("table") || in.peek(1).is("sequence")) && in.accept("unlogged");
    boolean isUnique = in.accept("unique");
    Token word = in.peek();
    Definition.Kind kind = kind(in, "CREATE");
    if ((orReplace && kind != Definition.Kind.VIEW)
        || (isUnique && kind != Definition.Kind.INDEX)) {
      throw in.unexpected(word);
    }
    return switch (kind) {
      case TABLE ->
          TableParser.create(
              in,
              isTemporary,
              isUnlogged ? TableParser.unlogged(in, /* isUnlogged= */ true) : List.of());
      case INDEX -> index(in, isUnique);
      case VIEW -> view(in, newName(in, isTemporary), orReplace);
      case MATERIALIZED_VIEW -> TableParser.createMaterializedView(in);
      case TYPE -> UserTypeParser.createType(in);
      case DOMAIN -> UserTypeParser.createDomain(in);
      case SCHEMA -> schema(in);
      case COLLATION -> AddOnParser.collation(in);
      case EXTENSION -> AddOnParser.extension(in);
      case SEQUENCE -> {
        boolean ifNotExists = in.accept("if", "not", "exists");
        yield new Definition.CreateSequence(
            newName(in, isTemporary), ifNotExists, SequenceParser.options(in));
      }
    };
  }

  /** Reads the name of a new relation. {@code TEMPORARY} only chooses its schema. */
  static QualifiedName newName(Tokens in, boolean isTemporary) {
    QualifiedName name = in.qualifiedName();
    if (!isTemporary || name.isTemporary()) {
      return name;
    } else if (name.schema().isPresent()) {
      throw SqlState.INVALID_TABLE_DEFINITION
          .error("cannot create temporary relation in non-temporary schema")
          .at(name.at());
    }
    return name.in(QualifiedName.TEMPORARY);
  }

  private static Definition index(Tokens in, boolean isUnique) {
    boolean isConcurrent = in.accept("concurrently");
    boolean ifNotExists = in.accept("if", "not", "exists");
    Optional<String> name = !ifNotExists && in.is("on") ? Optional.empty() : Optional.of(in.name());
    in.expect("on");
    QualifiedName table = FromParser.table(in);
    String method = in.after("using", Tokens::name).orElse("btree");
    List<Definition.IndexKey> keys = in.listInParentheses(DefinitionParser::indexKey);
    List<String> included = in.accept("include") ? in.listInParentheses(Tokens::name) : List.of();
    boolean areNullsEqual = TableParser.areNullsEqual(in);
    List<Option> options = TableParser.options(in);
    Optional<Expr> predicate = in.after("where", ExprParser::expression);
    return new Definition.CreateIndex(
        name,
        ifNotExists,
        isUnique,
        isConcurrent,
        table,
        method,
        keys,
        included,
        areNullsEqual,
        options,
        predicate);
  }

  static Definition.IndexKey indexKey(Tokens in) {
    Expr expr;
    if (in.is("(")) {
      expr = in.inParentheses(ExprParser::expression);
    } else if (in.peek(1).is("(") || in.peek(1).is(".")) {
      expr = OperandParser.operand(in);
    } else {
      expr = new Expr.Name(in.at(), List.of(in.name()));
    }
    if (in.is("collate")) {
      expr = new Expr.Collate(in.next().at(), expr, in.qualifiedName());
    }
    if (in.peek(1).is(".")) { // The names of operator classes are unique among all schemas.
      in.next();
      in.next();
    }
    Optional<String> operatorClass =
        (in.peek().isName() && !in.is("nulls")) ? Optional.of(in.name()) : Optional.empty();
    if (operatorClass.isPresent()) {
      var unusedOptions = in.optionalList(TableParser::option);
    }
    Query.SortKey key = QueryParser.direction(in, expr);
    return new Definition.IndexKey(expr, operatorClass, key.isDescending(), key.areNullsFirst());
  }

  static Definition reindex(Tokens in) {
    in.expect("reindex");
    in.refuse("options of REINDEX", "(");
    in.refuse("REINDEX SYSTEM", "system");
    in.refuse("REINDEX DATABASE", "database");
    in.require(in.is("index") || in.is("table") || in.is("schema"));
    return new Definition.Reindex(
        kind(in, "REINDEX"), in.accept("concurrently"), in.qualifiedName());
  }

  private static Definition view(Tokens in, QualifiedName name, boolean orReplace) {
    List<String> columns = in.optionalList(Tokens::name);
    List<Option> options = TableParser.options(in);
    in.expect("as");
    int at = in.at();
    Query query = QueryParser.query(in);
    in.refuse("WITH CHECK OPTION", "with");
    return new Definition.CreateView(name, orReplace, columns, options, query, in.textFrom(at));
  }

  /** Readers never wait for a refresh, so {@code CONCURRENTLY} changes nothing. */
  private static Definition refresh(Tokens in) {
    in.expect("materialized", "view");
    in.accept("concurrently");
    QualifiedName name = in.qualifiedName();
    in.refuse("REFRESH with NO DATA", "with", "no", "data");
    in.accept("with", "data");
    return new Definition.Refresh(name);
  }

  private static Definition schema(Tokens in) {
    boolean ifNotExists = in.accept("if", "not", "exists");
    Optional<String> name = in.is("authorization") ? Optional.empty() : Optional.of(in.name());
    Optional<RoleSpec> owner = in.after("authorization", AccessParser::role);
    in.refuse("statements inside CREATE SCHEMA", "create");
    return new Definition.CreateSchema(name, ifNotExists, owner);
  }

  private static Definition drop(Tokens in) {
    Definition.Kind kind = kind(in, "DROP");
    boolean isConcurrent = kind == Definition.Kind.INDEX && in.accept("concurrently");
    boolean ifExists = in.accept("if", "exists");
    return new Definition.Drop(
        kind, in.list(list -> name(list, kind)), ifExists, isCascade(in), isConcurrent);
  }

  static QualifiedName name(Tokens in, Definition.Kind kind) {
    return switch (kind) {
      case SCHEMA, EXTENSION -> QualifiedName.of(in.at(), in.name());
      case TABLE -> FromParser.table(in);
      default -> in.qualifiedName();
    };
  }

  static boolean isCascade(Tokens in) {
    return !in.accept("restrict") && in.accept("cascade");
  }

  private static Definition truncate(Tokens in) {
    in.accept("table");
    List<QualifiedName> tables = in.list(FromParser::table);
    boolean restarts = !in.accept("continue", "identity") && in.accept("restart", "identity");
    return new Definition.Truncate(tables, restarts, isCascade(in));
  }

  private static Definition comment(Tokens in) {
    in.expect("on");
    Definition.Kind kind = Definition.Kind.TABLE;
    Optional<String> column = Optional.empty();
    Optional<String> constraint = in.after("constraint", Tokens::name);
    QualifiedName name;
    if (constraint.isPresent()) {
      in.expect("on");
      if (!in.peek(1).is("is") && !in.peek(1).is(".") && in.accept("domain")) {
        kind = Definition.Kind.DOMAIN;
      }
      name = in.qualifiedName();
    } else if (in.accept("column")) {
      int at = in.at();
      List<String> parts = in.dotted(in.name());
      if (parts.size() == 1) {
        throw SqlState.SYNTAX_ERROR.error("column name must be qualified").at(at);
      }
      name = in.qualifiedName(at, parts.subList(0, parts.size() - 1));
      column = Optional.of(parts.get(parts.size() - 1));
    } else {
      kind = kind(in, "COMMENT ON");
      name = name(in, kind);
    }
    in.expect("is");
    String text = in.accept("null") ? "" : in.string();
    return new Definition.Comment(
        kind, name, column, constraint, text.isEmpty() ? Optional.empty() : Optional.of(text));
  }
}
