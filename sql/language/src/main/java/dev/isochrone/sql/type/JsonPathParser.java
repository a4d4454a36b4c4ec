package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.JsonPath.Kind;
import dev.isochrone.sql.type.JsonPath.Node;
import dev.isochrone.sql.type.JsonPathScanner.Token;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a {@code jsonpath}, by section 9.16.2 of PostgreSQL's manual. */
final class JsonPathParser {
  private static final Set<String> METHODS =
      Set.of("abs", "ceiling", "double", "floor", "keyvalue", "size", "type");
  private static final String FLAGS = "ismxq";

  private final JsonPathScanner in;
  private int depth;

  /**
   * The digits of all numbers so far. They are limited, because a short number such as {@code
   * 1e99999} is costly to expand.
   */
  private int digits;

  private int openFilters;
  private int openSubscripts;

  private JsonPathParser(String text) {
    in = new JsonPathScanner(text);
  }

  static JsonPath parse(String text) {
    JsonPath.checkLength(text.length());
    JsonPathParser parser = new JsonPathParser(text);
    if (parser.in.is(Token.END)) {
      throw Input.invalid("jsonpath", text);
    }
    boolean isStrict = !parser.in.accept("lax") && parser.in.accept("strict");
    Node root = parser.any();
    parser.in.require(parser.in.is(Token.END));
    return new JsonPath(isStrict, root, JsonPathPrinter.print(isStrict, root));
  }

  /** Reads a predicate or a value. All recursion passes through here. */
  private Node any() {
    if (++depth > JsonPath.DEPTH_MAX) {
      throw JsonPath.tooDeep();
    }
    Node node = chain(Kind.OR, () -> chain(Kind.AND, this::comparison, "&&"), "||");
    depth--;
    return node;
  }

  /** Returns the node, or throws a syntax error unless it is a predicate. */
  private Node predicate(Node node) {
    in.require(node.kind().isPredicate());
    return node;
  }

  /** Returns the node, or throws a syntax error if it is a predicate. */
  private Node value(Node node) {
    in.require(!node.kind().isPredicate());
    return node;
  }

  private Optional<String> operator(String... symbols) {
    for (String symbol : symbols) {
      if (in.accept(symbol)) {
        return Optional.of(symbol);
      }
    }
    return Optional.empty();
  }

  private Node chain(Kind kind, Supplier<Node> operand, String... symbols) {
    UnaryOperator<Node> check = kind.isPredicate() ? this::predicate : this::value;
    Node left = operand.get();
    for (Optional<String> next = operator(symbols); next.isPresent(); next = operator(symbols)) {
      left = Node.of(kind, next.get(), check.apply(left), check.apply(operand.get()));
    }
    return left;
  }

  private Node comparison() {
    if (in.accept("!")) {
      return Node.of(Kind.NOT, "", in.is("exists") ? exists() : predicate(enclosed()));
    } else if (in.is("exists")) {
      return exists();
    }
    Node left = sum();
    if (in.accept("starts")) {
      in.expect("with");
      in.require(in.is(Token.STRING) || in.is(Token.VARIABLE));
      return Node.of(Kind.COMPARISON, "starts with", value(left), primary());
    } else if (in.accept("like_regex")) {
      Json pattern = new Json.Text(in.take(Token.STRING));
      String flags = in.accept("flag") ? flags(in.take(Token.STRING)) : "";
      return Node.of(Kind.LIKE_REGEX, flags, pattern, List.of(value(left)));
    }
    return operator("==", "!=", "<>", "<", "<=", ">", ">=")
        .map(each -> Node.of(Kind.COMPARISON, each.replace("<>", "!="), value(left), value(sum())))
        .orElse(left);
  }

  private static String flags(String written) {
    if (!written.chars().allMatch(flag -> FLAGS.indexOf(flag) >= 0)) {
      throw SqlState.SYNTAX_ERROR.error("unrecognized flag in \"%s\" of like_regex", written);
    } else if (written.contains("x") && !written.contains("q")) {
      throw SqlException.notSupported("the flag x of like_regex");
    }
    return FLAGS
        .chars()
        .mapToObj(Character::toString)
        .filter(written::contains)
        .collect(Collectors.joining());
  }

  private Node exists() {
    in.expect("exists");
    return Node.of(Kind.EXISTS, "", value(enclosed()));
  }

  private Node enclosed() {
    in.expect("(");
    Node node = any();
    in.expect(")");
    return node;
  }

  private Node sum() {
    return chain(Kind.SUM, () -> chain(Kind.PRODUCT, this::signed, "*", "/", "%"), "+", "-");
  }

  private Node signed() {
    Deque<String> signs = new ArrayDeque<>();
    while (in.is("+") || in.is("-")) {
      signs.push(in.take(Token.SYMBOL));
    }
    Node node = path();
    for (String sign : signs) {
      if (node.value() instanceof Json.Decimal number) {
        node = sign.equals("-") ? number(number.value().negate()) : node;
      } else {
        node = Node.of(Kind.SIGN, sign, value(node));
      }
    }
    return node;
  }

  private Node path() {
    boolean isEnclosed = in.is("(");
    Node head = isEnclosed ? enclosed() : primary();
    if (isEnclosed && in.accept("is")) {
      in.expect("unknown");
      return Node.of(Kind.IS_UNKNOWN, "", predicate(head));
    }
    List<Node> parts = new ArrayList<>(head.kind() == Kind.PATH ? head.operands() : List.of(head));
    while (Stream.of(".", "[", "?").anyMatch(in::is)) {
      parts.add(in.accept(".") ? member() : in.accept("[") ? elements() : filter());
    }
    return parts.size() == 1 ? head : Node.of(Kind.PATH, "", new Json.Null(), parts);
  }

  private Node primary() {
    if (in.is(Token.STRING)) {
      return Node.literal(new Json.Text(in.take(Token.STRING)));
    } else if (in.is(Token.NUMBER)) {
      BigDecimal number = NumericCodec.read(in.take(Token.NUMBER));
      digits += number.precision();
      JsonPath.checkLength(digits);
      return number(number);
    } else if (in.is(Token.VARIABLE)) {
      return Node.of(Kind.VARIABLE, in.take(Token.VARIABLE));
    } else if (in.accept("$")) {
      return Node.of(Kind.ROOT, "$");
    } else if (in.accept("@")) {
      if (openFilters == 0) {
        throw SqlState.SYNTAX_ERROR.error("@ is not allowed in root expressions");
      }
      return Node.of(Kind.CURRENT, "@");
    } else if (in.accept("last")) {
      if (openSubscripts == 0) {
        throw SqlState.SYNTAX_ERROR.error("LAST is allowed only in array subscripts");
      }
      return Node.of(Kind.LAST, "last");
    }
    String word = in.take(Token.WORD);
    in.require(List.of("null", "true", "false").contains(word));
    return Node.literal(Json.parse(word));
  }

  private static Node number(BigDecimal value) {
    return Node.literal(new Json.Decimal(value));
  }

  private Node member() {
    if (in.accept("*")) {
      return Node.of(Kind.ANY_KEY, ".*");
    } else if (in.accept("**")) {
      return descendants();
    } else if (in.is(Token.STRING)) {
      return Node.of(Kind.KEY, in.take(Token.STRING));
    }
    String name = in.take(Token.WORD);
    if (!in.accept("(")) {
      return Node.of(Kind.KEY, name);
    }
    String method = Ascii.toLowerCase(name);
    if (method.equals("datetime")) {
      throw SqlException.notSupported("the jsonpath method .datetime()");
    }
    in.require(METHODS.contains(method) && in.accept(")"));
    return Node.of(Kind.METHOD, method);
  }

  private Node descendants() {
    int first = 0;
    int last = JsonPath.LAST_LEVEL;
    if (in.accept("{")) {
      first = level();
      last = in.accept("to") ? level() : first;
      in.expect("}");
    }
    return Node.of(
        Kind.DESCENDANTS, "", number(BigDecimal.valueOf(first)), number(BigDecimal.valueOf(last)));
  }

  private int level() {
    if (in.accept("last")) {
      return JsonPath.LAST_LEVEL;
    }
    return Optional.ofNullable(Ints.tryParse(in.take(Token.NUMBER)))
        .filter(level -> level < JsonPath.LAST_LEVEL)
        .orElseThrow(() -> in.error("invalid level"));
  }

  private Node elements() {
    if (in.accept("*")) {
      in.expect("]");
      return Node.of(Kind.ANY_ELEMENT, "[*]");
    }
    openSubscripts++;
    List<Node> subscripts = new ArrayList<>();
    do {
      Node first = value(any());
      subscripts.add(
          in.accept("to")
              ? Node.of(Kind.SUBSCRIPT, "", first, value(any()))
              : Node.of(Kind.SUBSCRIPT, "", first));
    } while (in.accept(","));
    openSubscripts--;
    in.expect("]");
    return Node.of(Kind.ELEMENTS, "", new Json.Null(), subscripts);
  }

  private Node filter() {
    in.expect("?");
    openFilters++;
    Node condition = predicate(enclosed());
    openFilters--;
    return Node.of(Kind.FILTER, "", condition);
  }
}
