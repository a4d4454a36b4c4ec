package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Parses PL/pgSQL. As in PostgreSQL, it first only finds where embedded SQL ends: at a word such as
 * {@code LOOP} outside parentheses. {@link EmbeddedSql} then parses that text separately. An
 * expression is kept as the query {@code SELECT expression}.
 *
 * <p>Of the methods of {@code in}, {@code is} looks at the next tokens, and {@code accept} consumes
 * them if they match. {@code expect} and {@code require} fail with a syntax error, and {@code
 * refuse} fails if the tokens of an unsupported feature come next. {@code in.label()} reads any
 * name, even a keyword, whereas {@code label()} of this class reads PL/pgSQL's label before a block
 * or loop.
 */
final class PlParser {
  /** The keywords that end a list of statements. */
  private static final Set<String> ENDS =
      Set.of("end", "else", "elsif", "elseif", "when", "exception");

  private static final Set<String> LEVELS =
      Set.of("debug", "log", "info", "notice", "warning", "exception");
  private static final Set<String> RAISE_OPTIONS =
      Set.of("message", "detail", "hint", "errcode", "column", "constraint", "table", "schema");
  private static final Set<String> DIAGNOSTICS = Set.of("row_count", "pg_context");
  private static final Set<String> STACKED_DIAGNOSTICS =
      Set.of(
          "returned_sqlstate",
          "message_text",
          "pg_exception_detail",
          "pg_exception_hint",
          "pg_exception_context",
          "column_name",
          "constraint_name",
          "table_name",
          "schema_name");

  /** The name of the hidden variable that holds the operand of a {@code CASE}. */
  private static final String CASE_VARIABLE = "value of CASE";

  private final String source;
  private final Tokens in;
  private final List<EmbeddedSql> statements = new ArrayList<>();

  /**
   * The cursors declared with a query so far. {@code FOR x IN name} needs them to tell a cursor
   * from an expression.
   */
  private final Set<String> cursors = new HashSet<>();

  /**
   * The {@code EXIT} and {@code CONTINUE} statements that are valid here, given the enclosing
   * blocks and loops.
   */
  private final List<Pl.Exit> exits = new ArrayList<>();

  /** Whether the source has an {@code EXECUTE}. */
  private boolean isDynamic;

  private int line = 1;

  /** The index in the source up to which {@code line} has counted the line feeds. */
  private int linesCountedTo;

  PlParser(String source) {
    this.source = source;
    this.in = new Tokens(source);
  }

  Program program() {
    Program.NameConflict onConflict = Program.NameConflict.ERROR;
    if (in.accept("#", "variable_conflict")) {
      onConflict =
          Program.NameConflict.valueOf(
              Ascii.toUpperCase(oneOf(Set.of("error", "use_column", "use_variable"))));
    }
    in.refuse("this option of PL/pgSQL", "#");
    Pl.Block block = block(label());
    in.accept(";");
    in.require(in.is(Kind.END));
    return Program.of(source, Optional.of(block), statements, onConflict, isDynamic);
  }

  private String label() {
    if (!in.accept("<<")) {
      return "";
    }
    String label = in.label();
    in.expect(">>");
    return label;
  }

  private Pl.Block block(String label) {
    List<Pl.Line> declarations = new ArrayList<>();
    in.require(in.is("declare") || in.is("begin"));
    while (!in.accept("begin")) {
      if (!in.accept("declare")) {
        declarations.add(line(this::declaration));
      }
    }
    int outerExits = exits.size();
    if (!label.isEmpty()) {
      exits.add(new Pl.Exit(/* continues= */ false, label));
    }
    List<Pl.Line> body = lines();
    List<Pl.Handler> handlers = new ArrayList<>();
    if (in.accept("exception")) {
      do {
        handlers.add(handler());
      } while (in.is("when"));
    }
    in.expect("end");
    endScope(label, outerExits);
    return new Pl.Block(label, declarations, body, handlers);
  }

  /**
   * Ends a block or loop: forgets its exits, and skips its label if that is repeated after {@code
   * END}.
   */
  private void endScope(String label, int outerExits) {
    exits.subList(outerExits, exits.size()).clear();
    if (in.peek().isLabel() && in.peek().text().equals(label)) {
      in.next();
    }
  }

  private Pl.Handler handler() {
    in.expect("when");
    List<String> conditions = new ArrayList<>();
    do {
      conditions.add(in.is("others") ? in.label() : SqlState.codeOf(condition()));
    } while (in.accept("or"));
    in.expect("then");
    return new Pl.Handler(conditions, lines());
  }

  private String condition() {
    return in.accept("sqlstate") ? in.string() : in.label();
  }

  private Pl declaration() {
    String name = in.label();
    if (in.accept("alias", "for")) {
      return new Pl.Alias(name, variable());
    } else if (in.accept("refcursor")) {
      return new Pl.DeclareCursor(name, List.of(), Optional.empty());
    } else if (in.accept("cursor")
        || in.accept("no", "scroll", "cursor")
        || in.accept("scroll", "cursor")) {
      List<Pl.Declare> parameters =
          in.optionalList(list ->
              plainVariable(in.label(), Optional.of(FunctionParser.type(in)), Optional.empty()));
      in.require(in.acceptAny("for", "is"));
      cursors.add(name);
      return new Pl.DeclareCursor(name, parameters, Optional.of(sql(textUntil())));
    }
    boolean isConstant = in.accept("constant");
    DeclaredType type = FunctionParser.type(in);
    in.refuse("COLLATE for a variable", "collate");
    return new Pl.Declare(
        name,
        isConstant,
        Optional.of(type),
        in.accept("not", "null"),
        (in.accept("default") || in.acceptAny(":=", "="))
            ? Optional.of(expression())
            : Optional.empty());
  }

  private static Pl.Declare plainVariable(
      String name, Optional<DeclaredType> type, Optional<EmbeddedSql> value) {
    return new Pl.Declare(name, /* isConstant= */ false, type, /* isNotNull= */ false, value);
  }

  private List<Pl.Line> lines() {
    int outer = in.descend();
    List<Pl.Line> lines = new ArrayList<>();
    while (!ENDS.contains(in.peek().key())) {
      if (!in.accept("null", ";")) {
        lines.add(line(this::statement));
      }
    }
    in.ascend(outer);
    return lines;
  }

  private Pl.Line line(Supplier<Pl> statement) {
    for (; linesCountedTo < in.at(); linesCountedTo++) {
      line += source.charAt(linesCountedTo) == '\n' ? 1 : 0;
    }
    Pl.Line parsed = new Pl.Line(line, statement.get());
    in.expect(";");
    return parsed;
  }

  private List<Pl.Line> only(Pl statement) {
    return List.of(new Pl.Line(line, statement));
  }

  private Pl statement() {
    String label = label();
    if (isAssignment()) {
      Pl.Target target = target();
      in.require(in.acceptAny(":=", "="));
      return new Pl.Assign(target, expression());
    } else if (in.accept("perform")) {
      return new Pl.Run(expression(), List.of(), /* isStrict= */ false, /* mayDiscard= */ true);
    } else if (in.accept("close")) {
      return new Pl.Close(in.label());
    }
    return switch (in.peek().key()) {
      case "declare", "begin" -> block(label);
      case "loop", "while", "for", "foreach" -> loop(label);
      case "if" -> conditional();
      case "case" -> cases();
      case "exit", "continue" -> exit();
      case "return" -> returning();
      case "raise" -> raise();
      case "assert" -> assertion();
      case "get" -> diagnostics();
      case "execute" -> execute();
      case "open" -> open();
      case "fetch", "move" -> fetch();
      default -> plainSql();
    };
  }

  private boolean isAssignment() {
    Token second = in.peek(1);
    return second.is(":=") || second.is("=") || second.is(".") || second.is("[");
  }

  private List<String> variable() {
    return in.dotted(in.is(Kind.PARAMETER) ? "$" + in.next().text() : in.label());
  }

  private Pl.Target target() {
    Pl.Target target = new Pl.Target(variable(), in.after("[", rest -> expression("]")));
    in.require(target.index().isEmpty() || in.accept("]"));
    if (in.is("[") || in.is(".")) {
      throw in.notSupported("assigning to a part of an element");
    }
    return target;
  }

  private List<Pl.Target> targets() {
    return in.list(list -> target());
  }

  private Pl conditional() {
    in.expect("if");
    List<Pl.Branch> branches = new ArrayList<>();
    do {
      branches.add(branch(expression("then")));
    } while (in.acceptAny("elsif", "elseif"));
    Pl statement = new Pl.If(branches, in.accept("else") ? lines() : List.of());
    in.expect("end", "if");
    return statement;
  }

  private Pl.Branch branch(EmbeddedSql condition) {
    in.expect("then");
    return new Pl.Branch(condition, lines());
  }

  /**
   * Turns {@code CASE} into a block with an {@code IF}. An operand is computed once into a hidden
   * variable, and each {@code WHEN} tests that variable with {@code IN}.
   */
  private Pl cases() {
    in.expect("case");
    List<Pl.Line> operand =
        in.is("when")
            ? List.of()
            : only(plainVariable(CASE_VARIABLE, Optional.empty(), Optional.of(expression("when"))));
    List<Pl.Branch> branches = new ArrayList<>();
    do {
      in.expect("when");
      branches.add(
          branch(
              operand.isEmpty()
                  ? expression("then")
                  : sql(
                      "SELECT " + Names.quote(CASE_VARIABLE) + " IN (" + textUntil("then") + ")")));
    } while (in.is("when"));
    Pl choice =
        new Pl.If(
            branches,
            in.accept("else")
                ? lines()
                : failure(SqlState.CASE_NOT_FOUND, constant("case not found")));
    in.expect("end", "case");
    return new Pl.Block("", operand, only(choice), List.of());
  }

  private List<Pl.Line> failure(SqlState state, EmbeddedSql message) {
    return only(
        new Pl.Raise(
            "exception",
            List.of(),
            List.of(),
            Map.of("errcode", constant(state.code()), "message", message)));
  }

  /** Turns {@code ASSERT} into an {@code IF} whose {@code ELSE} raises the error. */
  private Pl assertion() {
    in.expect("assert");
    return new Pl.If(
        List.of(new Pl.Branch(expression(","), List.of())),
        failure(
            SqlState.ASSERT_FAILURE, in.accept(",") ? expression() : constant("assertion failed")));
  }

  private Pl loop(String label) {
    Pl.Iteration iteration =
        in.accept("for")
            ? forLoop()
            : in.accept("foreach")
                ? forEach()
                : new Pl.While(in.after("while", rest -> expression("loop")));
    in.expect("loop");
    int outerExits = exits.size();
    for (String name : List.of("", label)) {
      exits.add(new Pl.Exit(/* continues= */ false, name));
      exits.add(new Pl.Exit(/* continues= */ true, name));
    }
    Pl loop = new Pl.Loop(label, iteration, lines());
    in.expect("end", "loop");
    endScope(label, outerExits);
    return loop;
  }

  private Pl.Iteration forLoop() {
    List<Pl.Target> targets = targets();
    in.expect("in");
    if (in.is("execute")) {
      return new Pl.EachRow(targets, query("loop"));
    } else if (in.peek().isLabel() && cursors.contains(in.peek().text())) {
      return new Pl.EachRow(targets, bound(in.label()));
    }
    boolean isReverse = in.accept("reverse");
    String first = textUntil("..", "loop");
    if (!isReverse && in.is("loop")) {
      return new Pl.EachRow(targets, sql(first));
    }
    in.require(targets.size() == 1 && in.accept(".."));
    return new Pl.Count(
        targets.get(0).parts().get(0),
        isReverse,
        sql("SELECT " + first),
        expression("by", "loop"),
        in.accept("by") ? expression("loop") : constant("1"));
  }

  private Pl.Iteration forEach() {
    List<Pl.Target> targets = targets();
    in.refuse("FOREACH with SLICE", "slice");
    in.expect("in", "array");
    return new Pl.EachElement(targets, expression("loop"));
  }

  private Pl exit() {
    Pl.Exit exit =
        new Pl.Exit(in.next().is("continue"), (in.is("when") || in.is(";")) ? "" : in.label());
    if (!exits.contains(exit)) {
      throw SqlState.SYNTAX_ERROR.error(
          "%s has no enclosing loop or label", exit.continues() ? "CONTINUE" : "EXIT");
    }
    return in.accept("when")
        ? new Pl.If(List.of(new Pl.Branch(expression(), only(exit))), List.of())
        : exit;
  }

  private Pl returning() {
    in.expect("return");
    if (!in.is("query", ";") && in.accept("query")) {
      return new Pl.ReturnQuery(query(";"));
    }
    return new Pl.Return(
        in.accept("next"), in.is(";") ? Optional.empty() : Optional.of(expression()));
  }

  private Pl raise() {
    in.expect("raise");
    String level = LEVELS.contains(in.peek().key()) ? in.label() : "exception";
    List<String> message = List.of();
    List<EmbeddedSql> arguments = new ArrayList<>();
    Map<String, EmbeddedSql> options = new LinkedHashMap<>();
    if (in.is(Kind.STRING)) {
      // Split the message at each %. No text has the character 0, so that can stand in for %%.
      message =
          Splitter.on('%')
              .splitToStream(in.string().replace("%%", "\0"))
              .map(part -> part.replace('\0', '%'))
              .toList();
      while (in.accept(",")) {
        arguments.add(expression(",", "using"));
      }
      if (arguments.size() != message.size() - 1) {
        throw SqlState.SYNTAX_ERROR.error(
            "too %s parameters specified for RAISE",
            arguments.size() < message.size() ? "few" : "many");
      }
    } else if (!in.is("using") && !in.is(";")) {
      options.put("errcode", constant(condition()));
    }
    for (String separator = "using"; in.accept(separator); separator = ",") {
      in.refuse("RAISE with DATATYPE", "datatype");
      String name = oneOf(RAISE_OPTIONS);
      in.require(in.acceptAny("=", ":="));
      if (options.put(name, expression(",")) != null
          || (name.equals("message") && !message.isEmpty())) {
        throw SqlState.SYNTAX_ERROR.error(
            "RAISE option already specified: %s", Ascii.toUpperCase(name));
      }
    }
    return new Pl.Raise(level, message, arguments, options);
  }

  private Pl diagnostics() {
    in.expect("get");
    Set<String> items =
        (!in.accept("current") && in.accept("stacked")) ? STACKED_DIAGNOSTICS : DIAGNOSTICS;
    in.expect("diagnostics");
    return new Pl.Diagnose(
        in.list(list -> {
          Pl.Target target = target();
          in.require(in.acceptAny("=", ":="));
          in.refuse("PG_DATATYPE_NAME", "pg_datatype_name");
          return Map.entry(target, oneOf(items));
        }));
  }

  private Pl execute() {
    Pl.Dynamic dynamic = dynamic("into");
    boolean hasInto = in.accept("into");
    boolean isStrict = hasInto && in.accept("strict");
    List<Pl.Target> into = hasInto ? targets() : List.of();
    // USING may come before INTO or after it.
    return new Pl.Run(
        dynamic.arguments().isEmpty() ? new Pl.Dynamic(dynamic.text(), using(";")) : dynamic,
        into,
        isStrict,
        /* mayDiscard= */ true);
  }

  private Pl.Source query(String end) {
    return in.is("execute") ? dynamic(end) : sql(textUntil(end));
  }

  private Pl.Dynamic dynamic(String end) {
    in.expect("execute");
    isDynamic = true;
    return new Pl.Dynamic(expression("using", end), using(end));
  }

  private List<EmbeddedSql> using(String end) {
    return in.accept("using") ? in.list(list -> expression(",", end)) : List.of();
  }

  private Pl open() {
    in.expect("open");
    String cursor = in.label();
    boolean hasQuery =
        in.accept("for") || in.accept("no", "scroll", "for") || in.accept("scroll", "for");
    return new Pl.Open(cursor, hasQuery ? query(";") : bound(cursor));
  }

  /** Reads the arguments for a cursor that was declared with its query, a "bound" cursor. */
  private Pl.Source bound(String cursor) {
    return new Pl.Bound(cursor, in.optionalList(list -> expression(",", ")")));
  }

  private Pl fetch() {
    boolean isMove = in.next().is("move");
    in.acceptAny("next", "forward");
    in.acceptAny("from", "in");
    if (!in.peek(1).is("into") && !in.peek(1).is(";")) {
      throw in.notSupported("moving a cursor other than to its next row");
    }
    String cursor = in.label();
    in.require(isMove || in.accept("into"));
    return new Pl.Fetch(cursor, isMove ? List.of() : targets());
  }

  /**
   * Reads a statement of SQL, and cuts out its {@code INTO} clause, which may stand anywhere in it.
   */
  private Pl plainSql() {
    String text = textUntil("into");
    if (!in.accept("into")) {
      return new Pl.Run(sql(text), List.of(), /* isStrict= */ false, /* mayDiscard= */ false);
    }
    boolean isStrict = in.accept("strict");
    List<Pl.Target> into = targets();
    return new Pl.Run(
        sql(in.is(";") ? text : text + " " + textUntil()), into, isStrict, /* mayDiscard= */ false);
  }

  private String oneOf(Set<String> words) {
    in.require(words.contains(in.peek().key()));
    return in.label();
  }

  private EmbeddedSql constant(String text) {
    return sql("SELECT " + Names.literal(text));
  }

  private EmbeddedSql expression(String... ends) {
    return sql("SELECT " + textUntil(ends));
  }

  private EmbeddedSql sql(String text) {
    EmbeddedSql sql = new EmbeddedSql(text);
    statements.add(sql);
    return sql;
  }

  /** Reads at least one token, up to a semicolon or to one of these keys outside parentheses. */
  private String textUntil(String... ends) {
    List<String> keys = List.of(ends);
    int at = in.at();
    for (int depth = 0; !in.is(";") && (depth > 0 || !keys.contains(in.peek().key())); ) {
      switch (in.next().key()) {
        case "(", "[" -> depth++;
        case ")", "]" -> depth--;
        // The INTO of INSERT INTO and MERGE INTO does not end the text.
        case "insert", "merge" -> in.accept("into");
        default -> {}
      }
    }
    in.require(in.at() > at);
    return in.textFrom(at);
  }
}
