package dev.isochrone.sql.type;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;

/**
 * A {@code jsonpath} value: its syntax tree, and the text that it prints as. The limits of depth
 * and length hold for the printed text too, so each stored value can be parsed again.
 */
public record JsonPath(boolean isStrict, Node root, String text) implements TextValue {
  /** It bounds every recursion over a path. Each accessor and each operator of a chain counts. */
  static final int DEPTH_MAX = 200;

  static final int LENGTH_MAX = 100_000;

  /** The level of {@code .**{last}}. */
  public static final int LAST_LEVEL = Integer.MAX_VALUE;

  /**
   * The kinds of nodes. The operators come first, from the weakest to the strongest; the printer
   * relies on this order.
   */
  public enum Kind {
    OR,
    AND,
    /** Its text is the operator, which may be {@code starts with}. */
    COMPARISON,
    SUM,
    PRODUCT,
    SIGN,
    /** Its text has the flags, and its value the pattern. */
    LIKE_REGEX,
    NOT,
    IS_UNKNOWN,
    EXISTS,
    ROOT,
    CURRENT,
    LAST,
    VARIABLE,
    LITERAL,
    /** An expression, and then its accessors, which have the kinds below. */
    PATH,
    KEY,
    ANY_KEY,
    ANY_ELEMENT,
    /** Its operands are subscripts. */
    ELEMENTS,
    /** One index, or the first and the last one. */
    SUBSCRIPT,
    /** Its operands are the literals of the first and the last level. */
    DESCENDANTS,
    FILTER,
    METHOD;

    public boolean isPredicate() {
      return switch (this) {
        case OR, AND, COMPARISON, LIKE_REGEX, NOT, IS_UNKNOWN, EXISTS -> true;
        default -> false;
      };
    }
  }

  /**
   * A part of a path. {@code $.a ? (@ > 1)} is a {@code PATH} whose operands are a {@code ROOT}, a
   * {@code KEY} and a {@code FILTER}.
   *
   * @param text a name or an operator
   * @param value the value of a literal or the pattern of {@code like_regex}; otherwise JSON's null
   * @param depth how deep an evaluation of this node recurses
   */
  public record Node(Kind kind, String text, Json value, List<Node> operands, int depth) {
    public Node {
      if (depth > DEPTH_MAX) {
        throw tooDeep();
      }
    }

    static Node of(Kind kind, String text, Json value, List<Node> operands) {
      int below = operands.stream().mapToInt(Node::depth).max().orElse(0);
      return new Node(
          kind,
          text,
          value,
          List.copyOf(operands),
          below + (kind == Kind.PATH ? operands.size() : 1));
    }

    static Node of(Kind kind, String text, Node... operands) {
      return of(kind, text, new Json.Null(), List.of(operands));
    }

    static Node literal(Json value) {
      return of(Kind.LITERAL, "", value, List.of());
    }

    public Node first() {
      return operands.get(0);
    }

    public Node last() {
      return operands.get(operands.size() - 1);
    }

    /** The value of a level of {@link Kind#DESCENDANTS}. */
    public int level() {
      return ((Json.Decimal) value).value().intValue();
    }
  }

  static SqlException tooDeep() {
    return SqlState.STATEMENT_TOO_COMPLEX.error("a jsonpath is nested deeper than %s", DEPTH_MAX);
  }

  static void checkLength(int length) {
    if (length > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a jsonpath exceeds %s characters", LENGTH_MAX);
    }
  }

  @Override
  public Type type() {
    return Types.JSONPATH;
  }
}
