package dev.isochrone.sql.syntax;

import com.google.common.primitives.Longs;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * The tokens of a text and the parser's place among them. The place only moves forward, so parsing
 * takes linear time. A <b>key</b> is a keyword in lower case or a sign. {@code is} tests for a key,
 * {@code accept} skips it if it comes next, and {@code expect} throws if it does not.
 *
 * <p>This class also measures the depth and size of the tree that is being built, and refuses a
 * tree that is too complex, because later passes recurse over it. The parsers are static, so it
 * holds their other shared state too, such as listeners and the statement's {@code AS OF} time.
 */
final class Tokens {
  private static final int QUOTED_CHARACTERS_MAX = 200;
  private static final int SHAPE_CHARACTERS_MAX = 2_000;
  private static final int REPEATS_FREE = 10_000;

  private final String text;
  private final List<Token> tokens;

  /** Whether the first of three parts of a name may be this database. */
  private final Predicate<String> isDatabase;

  private int next;

  /** The level in the tree of the node that is being parsed. */
  private int depth;

  /** The level of the deepest node below the node that is being parsed. */
  private int deepest;

  /**
   * How many tokens the tree has more than once. For example, the left side of {@code BETWEEN}
   * appears in two comparisons.
   */
  private int repeats;

  /** The string of the statement's {@code AS OF SYSTEM TIME}. */
  private Optional<Token> asOf = Optional.empty();

  /** Takes the table of {@code SELECT INTO}, while that is allowed. */
  private Optional<Consumer<QualifiedName>> onInto = Optional.empty();

  /** Learns of each item of a select list that has no alias, and of the index after it. */
  private ObjIntConsumer<Expr> bareItems = (item, end) -> {};

  /** Learns of conditions and column values, to find the literals that parameters could replace. */
  private Optional<PlainValues> values = Optional.empty();

  /**
   * Reads a text that may qualify names with any database, because the text may have been copied
   * from a template.
   */
  Tokens(String text) {
    this(text, any -> true);
  }

  Tokens(String text, Predicate<String> isDatabase) {
    this.isDatabase = isDatabase;
    this.text = text;
    this.tokens = Lexer.split(text);
  }

  Token peek() {
    return tokens.get(next);
  }

  Token peek(int ahead) {
    return tokens.get(Math.min(next + ahead, tokens.size() - 1));
  }

  /** The index of the next token in the text. */
  int at() {
    return peek().at();
  }

  @CanIgnoreReturnValue
  Token next() {
    if (is(Kind.END)) {
      throw unexpected();
    }
    return tokens.get(next++);
  }

  boolean is(Kind kind) {
    return peek().kind() == kind;
  }

  boolean is(String key) {
    return peek().is(key);
  }

  /** Whether these keywords or signs come next, in this order. */
  boolean is(String... keys) {
    for (int i = 0; i < keys.length; i++) {
      if (!peek(i).is(keys[i])) {
        return false;
      }
    }
    return true;
  }

  boolean isAtEndOfStatement() {
    return is(Kind.END) || is(";");
  }

  @CanIgnoreReturnValue
  boolean accept(String key) {
    boolean isFound = is(key);
    next += isFound ? 1 : 0;
    return isFound;
  }

  /** Skips all of the keys, or none. */
  @CanIgnoreReturnValue
  boolean accept(String... keys) {
    boolean isFound = is(keys);
    next += isFound ? keys.length : 0;
    return isFound;
  }

  /** Skips one of the keys, if it comes next. */
  @CanIgnoreReturnValue
  boolean acceptAny(String first, String second) {
    return accept(first) || accept(second);
  }

  void expect(String... keys) {
    for (String key : keys) {
      require(accept(key));
    }
  }

  String expect(Kind kind) {
    require(is(kind));
    return next().text();
  }

  /** Fails at the next token, unless the condition holds. */
  void require(boolean condition) {
    if (!condition) {
      throw unexpected();
    }
  }

  /** What follows the keyword, if the keyword comes next. */
  <T> Optional<T> after(String key, Function<Tokens, T> part) {
    return accept(key) ? Optional.of(part.apply(this)) : Optional.empty();
  }

  /** One or more items with commas between them. */
  <T> List<T> list(Function<Tokens, T> item) {
    List<T> items = new ArrayList<>();
    do {
      items.add(item.apply(this));
    } while (accept(","));
    return items;
  }

  <T> T inParentheses(Function<Tokens, T> part) {
    expect("(");
    T result = part.apply(this);
    expect(")");
    return result;
  }

  <T> List<T> listInParentheses(Function<Tokens, T> item) {
    expect("(");
    List<T> items = list(item);
    expect(")");
    return items;
  }

  /** A list in parentheses, or nothing. */
  <T> List<T> optionalList(Function<Tokens, T> item) {
    return is("(") ? listInParentheses(item) : List.of();
  }

  String name() {
    require(peek().isName());
    return next().text();
  }

  /** A name where keywords of all categories count as names. */
  String label() {
    require(peek().isLabel());
    return next().text();
  }

  /** The given first part of a name, and all that follow after dots, up to a star. */
  List<String> dotted(String first) {
    if (!is(".")) {
      return List.of(first);
    }
    List<String> parts = new ArrayList<>(List.of(first));
    while (!peek(1).is("*") && accept(".")) {
      parts.add(label());
    }
    return parts;
  }

  QualifiedName qualifiedName() {
    return qualifiedName(at(), dotted(name()));
  }

  /** The name that was written as these parts, of which the first may be the database. */
  QualifiedName qualifiedName(int at, List<String> parts) {
    int count = parts.size();
    if (count > 3) {
      throw SqlState.SYNTAX_ERROR.error("improper qualified name (too many dotted names)").at(at);
    } else if (count == 3 && !isDatabase.test(parts.get(0))) {
      throw SqlException.notSupported("cross-database references").at(at);
    }
    Optional<String> schema = count == 1 ? Optional.empty() : Optional.of(parts.get(count - 2));
    return new QualifiedName(at, schema, parts.get(count - 1));
  }

  String string() {
    return expect(Kind.STRING);
  }

  /** A whole number with an optional sign. */
  long integer() {
    int at = at();
    String digits = sign() + expect(Kind.INTEGER);
    Long value = Longs.tryParse(digits);
    if (value == null) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE
          .error("value is out of range for type bigint")
          .at(at);
    }
    return value;
  }

  /** The value of an option or setting: a string, word or number. */
  String value() {
    if (is(Kind.STRING) || peek().isLabel()) {
      return next().text();
    }
    return sign() + expect(is(Kind.DECIMAL) ? Kind.DECIMAL : Kind.INTEGER);
  }

  private String sign() {
    return !accept("+") && accept("-") ? "-" : "";
  }

  /** The text from that index to the end of the last token that was read. */
  String textFrom(int at) {
    return text.substring(at, tokens.get(next - 1).end());
  }

  /**
   * The options of a {@link PlacementComment} that directly follows the last token that was read.
   */
  List<Option> placement() {
    String gap = text.substring(tokens.get(next - 1).end(), at());
    try {
      return gap.stripLeading().startsWith("/*")
          ? PlacementComment.parse(gap.substring(0, gap.indexOf("*/") + 2))
          : List.of();
    } catch (SqlException e) {
      throw e.at(tokens.get(next - 1).end());
    }
  }

  void reportBareItems(ObjIntConsumer<Expr> listener) {
    bareItems = listener;
  }

  void onBareItem(Expr item) {
    bareItems.accept(item, tokens.get(next - 1).end());
  }

  void reportValues(PlainValues listener) {
    values = Optional.of(listener);
  }

  /** Reads a condition that selects rows. */
  Expr condition() {
    Expr condition = ExprParser.expression(this);
    values.ifPresent(listener -> listener.onCondition(condition));
    return condition;
  }

  /** Reads the value of a column in {@code VALUES} or {@code SET}. */
  Expr columnValue() {
    Expr value = ExprParser.expression(this);
    values.ifPresent(listener -> listener.onValue(value));
    return value;
  }

  /** The number of the next token. */
  int position() {
    return next;
  }

  /**
   * Returns the {@link Parsed#shape} of the tokens from a position up to the current one: their
   * text without comments, and with a parameter such as {@code $1} in place of each constant. A
   * long shape is cut off.
   */
  String shapeFrom(int first) {
    List<Token> own = tokens.subList(first, next);
    long parameters =
        own.stream()
            .filter(token -> token.kind() == Kind.PARAMETER)
            .map(Token::text)
            .distinct()
            .count();
    StringBuilder shape = new StringBuilder();
    for (int i = 0; i < own.size() && shape.length() < SHAPE_CHARACTERS_MAX; i++) {
      Token token = own.get(i);
      shape.append(i > 0 && own.get(i - 1).end() < token.at() ? " " : "");
      switch (token.kind()) {
        case STRING, INTEGER, DECIMAL -> shape.append('$').append(++parameters);
        default ->
            shape.append(
                text, token.at(), Math.min(token.end(), token.at() + SHAPE_CHARACTERS_MAX));
      }
    }
    return shape.toString();
  }

  /** Reads {@code AS OF SYSTEM TIME}, if it comes next. It covers its whole statement. */
  void acceptAsOf() {
    if (accept("as", "of", "system", "time")) {
      Token time = peek();
      if (!string().equals(asOf.orElse(time).text())) {
        throw SqlException.notSupported("different times in one statement").at(time.at());
      }
      asOf = Optional.of(time);
    }
  }

  /** Reads a statement whose outermost {@code SELECT} may have {@code INTO}. */
  Statement allowingInto(Function<Tokens, Statement> part, Consumer<QualifiedName> onTable) {
    onInto = Optional.of(onTable);
    Statement statement = part.apply(this);
    onInto = Optional.empty();
    return statement;
  }

  void setInto(QualifiedName table) {
    if (onInto.isEmpty() || depth > 0) {
      throw SqlState.SYNTAX_ERROR.error("SELECT ... INTO is not allowed here").at(table.at());
    }
    onInto.get().accept(table);
  }

  /**
   * Returns the {@code AS OF} time of the statement, and forgets it. Call it after each statement.
   */
  Optional<Token> takeAsOf() {
    Optional<Token> taken = asOf;
    asOf = Optional.empty();
    return taken;
  }

  /** Begins a node of the tree. Pass the result to {@link #ascend} at its end. */
  int descend() {
    int outer = deepest;
    deepest = depth++;
    deepen();
    return outer;
  }

  /**
   * Notes that everything read of the current node has moved one level down, below a new node. In a
   * + b + c, that happens to a + b at the second plus.
   */
  void deepen() {
    if (++deepest > Parser.DEPTH_MAX) {
      throw tooComplex();
    }
  }

  void ascend(int outer) {
    depth--;
    deepest = Math.max(deepest, outer);
  }

  /** The size of the tree so far, in tokens. */
  int size() {
    return next + repeats;
  }

  /**
   * Notes that a subtree of this many tokens appears twice, and throws if there are too many such
   * copies. Nesting could otherwise double a tree again and again.
   */
  void repeat(int size) {
    repeats += size;
    if (repeats > REPEATS_FREE + 2 * next) {
      throw tooComplex();
    }
  }

  private SqlException tooComplex() {
    return SqlState.STATEMENT_TOO_COMPLEX
        .error("statement is nested too deeply")
        .withHint(
            "At most %s levels are allowed. Each operator of a chain counts, except AND and OR."
                .formatted(Parser.DEPTH_MAX))
        .at(at());
  }

  /** Refuses a feature of PostgreSQL if these keys come next. */
  void refuse(String feature, String... keys) {
    if (is(keys)) {
      throw notSupported(feature);
    }
  }

  SqlException notSupported(String feature) {
    return SqlException.notSupported(feature).at(at());
  }

  SqlException unexpected() {
    return unexpected(peek());
  }

  SqlException unexpected(Token token) {
    return token.kind() == Kind.END
        ? SqlState.SYNTAX_ERROR.error("syntax error at end of input").at(token.at())
        : errorNear("syntax error", text, token.at(), token.end());
  }

  static SqlException errorNear(String what, String text, int at, int end) {
    String near = text.substring(at, Math.min(end, at + QUOTED_CHARACTERS_MAX));
    return SqlState.SYNTAX_ERROR.error("%s at or near \"%s\"", what, near).at(at);
  }
}
