package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses {@code CREATE TABLE}, and the columns and constraints that {@code ALTER} shares. */
final class TableParser {
  private static final Map<String, String> SERIALS =
      Map.of(
          "smallserial", "int2",
          "serial2", "int2",
          "serial", "int4",
          "serial4", "int4",
          "bigserial", "int8",
          "serial8", "int8");

  private static final Set<String> CONSTRAINTS =
      Set.of("constraint", "primary", "unique", "check", "foreign");

  private TableParser() {}

  /**
   * Reads {@code CREATE TABLE} after those two words.
   *
   * @param implied the options that earlier words imply, such as {@code UNLOGGED}
   */
  static Definition create(Tokens in, boolean isTemporary, List<Option> implied) {
    boolean ifNotExists = in.accept("if", "not", "exists");
    QualifiedName name = DefinitionParser.newName(in, isTemporary);
    in.refuse("typed tables", "of");
    if (in.accept("partition", "of")) {
      return PartitionParser.createOf(in, name, ifNotExists, implied);
    }
    // Without a list in parentheses, or with a list of bare names, it is CREATE TABLE AS.
    if (!in.is("(") || in.peek(2).is(",") || in.peek(2).is(")")) {
      return createAs(in, name, ifNotExists, implied).table();
    }
    List<Definition.Column> columns = new ArrayList<>();
    List<Constraint> constraints = new ArrayList<>();
    List<Definition.Like> likes = new ArrayList<>();
    List<Option> options = new ArrayList<>();
    if (!in.accept("(", ")")) {
      in.expect("(");
      do {
        if (in.accept("like")) {
          likes.add(like(in, columns.size()));
        } else if (isConstraint(in)) {
          constraints.add(constraint(in).constraint()); // A new table has no rows to validate.
          options.addAll(in.placement());
        } else {
          columns.add(column(in, constraints));
        }
      } while (in.accept(","));
      in.expect(")");
    }
    in.refuse("INHERITS", "inherits");
    Optional<PartitionClause> partitioning = PartitionParser.by(in);
    in.accept("using", "heap");
    in.accept("without", "oids");
    if (!options.isEmpty()) {
      removeCarriers(columns, constraints, options);
    }
    options.addAll(options(in));
    options.addAll(implied);
    return new Definition.CreateTable(
        name, ifNotExists, columns, likes, constraints, options, onCommit(in, name), partitioning);
  }

  private static Definition.Like like(Tokens in, int position) {
    QualifiedName source = in.qualifiedName();
    Set<Definition.Like.Aspect> aspects = EnumSet.noneOf(Definition.Like.Aspect.class);
    while (in.is("including") || in.is("excluding")) {
      boolean isIncluded = in.next().is("including");
      List<Definition.Like.Aspect> named =
          Stream.of(Definition.Like.Aspect.values())
              .filter(each -> in.is("all") || in.is(Ascii.toLowerCase(each.name())))
              .toList();
      in.require(!named.isEmpty());
      in.next();
      named.forEach(isIncluded ? aspects::add : aspects::remove);
    }
    return new Definition.Like(position, source, aspects);
  }

  /** {@code UNLOGGED} and {@code LOGGED} become an option of the table. */
  static List<Option> unlogged(Tokens in, boolean isUnlogged) {
    return List.of(new Option(in.at(), "unlogged", String.valueOf(isUnlogged)));
  }

  /**
   * Removes what a dump of Isochrone declares only so that PostgreSQL can restore it too. A dump
   * writes a table's placement options into an SQL comment after a constraint. A table without a
   * primary key gets a dummy check, the <b>carrier</b>, for that comment to follow. A dump also
   * declares the hidden column with each row's home, which the table's locality adds by itself
   * here.
   *
   * @param placement the options from such comments
   */
  private static void removeCarriers(
      List<Definition.Column> columns, List<Constraint> constraints, List<Option> placement) {
    constraints.removeIf(each ->
        each instanceof Constraint.Check check
            && check.name().equals(Optional.of(PlacementComment.CARRIER)));
    List<String> names = Lists.transform(placement, Option::name);
    if (names.contains("locality") && !names.contains("home_column")) {
      columns.removeIf(column -> column.name().equals(PlacementComment.HOME_COLUMN));
    }
  }

  private static Definition.OnCommit onCommit(Tokens in, QualifiedName table) {
    if (!in.accept("on", "commit")) {
      return Definition.OnCommit.PRESERVE_ROWS;
    } else if (!table.isTemporary()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "ON COMMIT can only be used on temporary tables");
    } else if (in.accept("drop")) {
      return Definition.OnCommit.DROP;
    } else if (in.accept("delete", "rows")) {
      return Definition.OnCommit.DELETE_ROWS;
    }
    in.expect("preserve", "rows");
    return Definition.OnCommit.PRESERVE_ROWS;
  }

  static Definition createMaterializedView(Tokens in) {
    boolean ifNotExists = in.accept("if", "not", "exists");
    return createAs(in, in.qualifiedName(), ifNotExists, List.of());
  }

  /**
   * Reads what {@code CREATE TABLE AS} and {@code CREATE MATERIALIZED VIEW} share. For a table, the
   * caller takes only the {@code table} of the result.
   */
  private static Definition.CreateMaterializedView createAs(
      Tokens in, QualifiedName name, boolean ifNotExists, List<Option> implied) {
    List<String> columns = in.optionalList(Tokens::name);
    List<Option> options = new ArrayList<>(options(in));
    options.addAll(implied);
    Definition.OnCommit onCommit = onCommit(in, name);
    in.expect("as");
    options.addAll(in.placement());
    in.refuse("CREATE TABLE AS EXECUTE", "execute");
    int at = in.at();
    Query query = QueryParser.query(in);
    String text = in.textFrom(at);
    boolean hasData = in.accept("with", "data") || !in.accept("with", "no", "data");
    return new Definition.CreateMaterializedView(
        new Definition.CreateTableAs(name, ifNotExists, columns, options, onCommit, query, hasData),
        text);
  }

  /** The options after {@code WITH}, if any. */
  static List<Option> options(Tokens in) {
    List<Option> options =
        in.accept("with") ? in.listInParentheses(TableParser::option) : List.of();
    in.refuse("tablespaces", "tablespace");
    return options;
  }

  static Option option(Tokens in) {
    return new Option(
        in.at(), String.join(".", in.dotted(in.label())), in.accept("=") ? in.value() : "true");
  }

  /** Reads a column, and adds its constraints to the list. */
  static Definition.Column column(Tokens in, List<Constraint> constraints) {
    return column(in, in.at(), in.name(), constraints);
  }

  /** Reads the rest of a column after its name, and adds its constraints to the list. */
  static Definition.Column column(Tokens in, int at, String name, List<Constraint> constraints) {
    TypeName type = TypeParser.type(in);
    ColumnClauses clauses = new ColumnClauses(name);
    String integer = type.name().schema().isEmpty() ? SERIALS.get(type.name().name()) : null;
    if (integer != null) {
      if (type.isArray()) {
        throw SqlException.notSupported("arrays of serial").at(type.name().at());
      }
      type = TypeParser.named(type.name().at(), integer, type.modifiers());
      clauses.generate(at, Definition.Generation.SERIAL);
    }
    while (in.peek().isLabel()) {
      Optional<String> constraintName = in.after("constraint", Tokens::name);
      if (!clauses.accept(in)) {
        constraints.add(constraint(in, constraintName, Optional.of(name)));
      }
    }
    return new Definition.Column(
        at,
        name,
        type.collated(clauses.collation),
        clauses.isNotNull.orElse(false),
        clauses.defaultValue,
        clauses.generation,
        clauses.sequence);
  }

  /** What the clauses after a column's type have said so far, apart from constraints. */
  private static final class ColumnClauses {
    private final String column;
    private Optional<QualifiedName> collation = Optional.empty();
    private Optional<Boolean> isNotNull = Optional.empty();
    private Optional<Definition.Source> defaultValue = Optional.empty();
    private Definition.Generation generation = Definition.Generation.NONE;
    private Definition.SequenceOptions sequence = Definition.SequenceOptions.NONE;

    ColumnClauses(String column) {
      this.column = column;
    }

    /** Reads the next clause, unless it is a constraint. */
    boolean accept(Tokens in) {
      int at = in.at();
      if (in.accept("compression")) {
        in.require(Stream.of("pglz", "lz4", "default").anyMatch(in::accept));
      } else if (in.is("not") || in.is("null")) {
        setNotNull(at, in.accept("not"));
        in.expect("null");
      } else if (in.accept("default")) {
        requireNoDefault(at);
        defaultValue = Optional.of(source(in, ExprParser::restricted));
      } else if (in.accept("generated")) {
        generated(in, at);
      } else if (in.is("collate") && collation.isEmpty()) {
        collation = collation(in);
      } else {
        return false;
      }
      return true;
    }

    private void generated(Tokens in, int at) {
      if (in.accept("always", "as", "(")) {
        requireNoDefault(at);
        generation = Definition.Generation.STORED;
        defaultValue = Optional.of(source(in, ExprParser::expression));
        in.expect(")");
        in.acceptAny("stored", "virtual"); // A virtual column has the same values as a stored one.
      } else {
        generate(at, SequenceParser.generation(in));
        sequence = SequenceParser.identity(in);
      }
    }

    void generate(int at, Definition.Generation how) {
      requireNoDefault(at);
      setNotNull(at, true);
      generation = how;
    }

    private void requireNoDefault(int at) {
      if (defaultValue.isPresent() || generation != Definition.Generation.NONE) {
        throw SqlState.SYNTAX_ERROR
            .error("multiple default values specified for column \"%s\"", column)
            .at(at);
      }
    }

    private void setNotNull(int at, boolean value) {
      if (isNotNull.orElse(value) != value) {
        throw SqlState.SYNTAX_ERROR
            .error("conflicting NULL/NOT NULL declarations for column \"%s\"", column)
            .at(at);
      }
      isNotNull = Optional.of(value);
    }
  }

  static Optional<QualifiedName> collation(Tokens in) {
    return in.after("collate", Tokens::qualifiedName);
  }

  static Definition.Source source(Tokens in, Function<Tokens, Expr> expression) {
    int at = in.at();
    return new Definition.Source(expression.apply(in), in.textFrom(at));
  }

  static boolean isConstraint(Tokens in) {
    return CONSTRAINTS.contains(in.peek().key())
        || in.is("exclude", "(")
        || in.is("exclude", "using");
  }

  /** A constraint that lists its columns. */
  static Alteration.AddConstraint constraint(Tokens in) {
    Constraint constraint = constraint(in, in.after("constraint", Tokens::name), Optional.empty());
    if (constraint instanceof Constraint.Key) {
      in.refuse("NOT VALID for a primary key or unique constraint", "not", "valid");
    }
    return new Alteration.AddConstraint(constraint, !in.accept("not", "valid"));
  }

  /**
   * Reads a constraint after its name.
   *
   * @param column present if the constraint stands in that column's definition, and so lists no
   *     columns
   */
  private static Constraint constraint(Tokens in, Optional<String> name, Optional<String> column) {
    int at = in.at();
    Constraint constraint;
    if (in.accept("exclude")) {
      constraint = exclusion(in, at, name);
    } else if (in.accept("check")) {
      constraint =
          new Constraint.Check(
              at, name, in.inParentheses(rest -> source(rest, ExprParser::expression)));
      in.refuse("NO INHERIT", "no", "inherit");
      if (deferral(in).isDeferrable()) {
        throw (column.isPresent() ? SqlState.SYNTAX_ERROR : SqlState.FEATURE_NOT_SUPPORTED)
            .error("CHECK constraints cannot be marked DEFERRABLE")
            .at(at);
      }
    } else if (in.is("primary") || in.is("unique")) {
      boolean isPrimary = in.next().is("primary");
      in.require(!isPrimary || in.accept("key"));
      boolean areNullsEqual = !isPrimary && areNullsEqual(in);
      List<String> columns = columns(in, column);
      skipIndexOptions(in);
      constraint = new Constraint.Key(at, name, isPrimary, columns, deferral(in), areNullsEqual);
    } else {
      if (column.isEmpty()) {
        in.expect("foreign", "key");
      }
      constraint = foreignKey(in, at, name, columns(in, column));
    }

    return constraint;
  }

  private static Constraint exclusion(Tokens in, int at, Optional<String> name) {
    var unusedMethod = in.after("using", Tokens::name);
    List<Definition.IndexKey> keys = in.listInParentheses(TableParser::excludedKey);
    skipIndexOptions(in);
    Optional<Expr> predicate =
        in.after("where", rest -> rest.inParentheses(ExprParser::expression));
    if (deferral(in).isDeferrable()) {
      throw SqlException.notSupported("a deferrable exclusion constraint").at(at);
    }
    return new Constraint.Exclusion(at, name, keys, predicate);
  }

  private static Definition.IndexKey excludedKey(Tokens in) {
    Definition.IndexKey key = DefinitionParser.indexKey(in);
    in.expect("with");
    if (!in.accept("=")) {
      throw in.notSupported("an exclusion constraint with another operator than =");
    }
    return key;
  }

  /** Skips the options of a constraint's index, which affect only PostgreSQL's files. */
  private static void skipIndexOptions(Tokens in) {
    in.refuse("INCLUDE", "include");
    if (in.accept("with")) {
      var _ = in.listInParentheses(TableParser::option);
    }
    in.accept("using", "index", "tablespace", "pg_default");
    in.refuse("USING INDEX", "using");
  }

  /** Reads {@code DEFERRABLE} and {@code INITIALLY}, which are optional, in either order. */
  static Deferral deferral(Tokens in) {
    int at = in.at();
    Optional<Boolean> first = isDeferrable(in);
    boolean isDeferred = !in.accept("initially", "immediate") && in.accept("initially", "deferred");
    if (first.or(() -> isDeferrable(in)).orElse(isDeferred)) {
      return isDeferred ? Deferral.INITIALLY_DEFERRED : Deferral.INITIALLY_IMMEDIATE;
    } else if (isDeferred) {
      throw SqlState.SYNTAX_ERROR
          .error("constraint declared INITIALLY DEFERRED must be DEFERRABLE")
          .at(at);
    }
    return Deferral.NOT_DEFERRABLE;
  }

  private static Optional<Boolean> isDeferrable(Tokens in) {
    boolean isDeferrable = in.accept("deferrable");
    return (isDeferrable || in.accept("not", "deferrable"))
        ? Optional.of(isDeferrable)
        : Optional.empty();
  }

  private static List<String> columns(Tokens in, Optional<String> column) {
    return column.isPresent() ? List.of(column.get()) : in.listInParentheses(Tokens::name);
  }

  static boolean areNullsEqual(Tokens in) {
    return !in.accept("nulls", "distinct") && in.accept("nulls", "not", "distinct");
  }

  private static Constraint foreignKey(
      Tokens in, int at, Optional<String> name, List<String> columns) {
    in.expect("references");
    QualifiedName parent = in.qualifiedName();
    List<String> parentColumns = in.optionalList(Tokens::name);
    in.refuse("MATCH PARTIAL", "match", "partial");
    boolean isMatchFull = !in.accept("match", "simple") && in.accept("match", "full");
    // The two actions may come in either order, so ON UPDATE is tried again below.
    Optional<Constraint.Action> onUpdate = action(in, "update");
    Optional<Constraint.Action> onDelete = action(in, "delete");
    return new Constraint.ForeignKey(
        at,
        name,
        columns,
        parent,
        parentColumns,
        isMatchFull,
        onDelete.orElse(Constraint.Action.NO_ACTION),
        onUpdate.or(() -> action(in, "update")).orElse(Constraint.Action.NO_ACTION),
        deferral(in));
  }

  private static Optional<Constraint.Action> action(Tokens in, String event) {
    if (!in.accept("on", event)) {
      return Optional.empty();
    }
    for (Constraint.Action action : Constraint.Action.values()) {
      if (in.accept(Ascii.toLowerCase(action.name()).split("_", -1))) {
        in.refuse("an action on some columns of a foreign key", "(");
        return Optional.of(action);
      }
    }
    throw in.unexpected();
  }
}
