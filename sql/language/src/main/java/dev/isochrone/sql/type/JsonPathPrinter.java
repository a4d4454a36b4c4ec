package dev.isochrone.sql.type;

import dev.isochrone.sql.type.JsonPath.Kind;
import dev.isochrone.sql.type.JsonPath.Node;
import java.util.List;

/**
 * Prints a {@code jsonpath} as PostgreSQL does, but never drops parentheses that it needs.
 *
 * <p>The class compares the {@code Kind}s of nodes to place parentheses. Their order begins with
 * the operators, from the weakest, {@code OR}, to the strongest, {@code LIKE_REGEX}. As in
 * PostgreSQL, an expression whose root is such an operator is printed in parentheses.
 */
final class JsonPathPrinter {
  private final StringBuilder out = new StringBuilder();

  private JsonPathPrinter() {}

  static String print(boolean isStrict, Node root) {
    JsonPathPrinter printer = new JsonPathPrinter();
    printer.out.append(isStrict ? "strict " : "");
    printer.print(root, root.kind().compareTo(Kind.LIKE_REGEX) <= 0);
    return printer.out.toString();
  }

  private void print(Node node, boolean isEnclosed) {
    out.append(isEnclosed ? "(" : "");
    switch (node.kind()) {
      case OR, AND, COMPARISON, SUM, PRODUCT -> {
        operand(node, node.first());
        out.append(' ').append(node.text()).append(' ');
        operand(node, node.last());
      }
      case SIGN -> {
        out.append(node.text());
        operand(node, node.first());
      }
      case LIKE_REGEX -> {
        operand(node, node.first());
        out.append(" like_regex ").append(node.value().format());
        out.append(node.text().isEmpty() ? "" : " flag \"" + node.text() + '"');
      }
      case NOT -> list("!(", node.operands(), "", ")");
      case IS_UNKNOWN -> list("(", node.operands(), "", ") is unknown");
      case EXISTS -> list("exists (", node.operands(), "", ")");
      case FILTER -> list("?(", node.operands(), "", ")");
      case ELEMENTS -> list("[", node.operands(), ",", "]");
      case SUBSCRIPT -> list("", node.operands(), " to ", "");
      case ROOT, CURRENT, LAST, ANY_KEY, ANY_ELEMENT -> out.append(node.text());
      case VARIABLE -> out.append('$').append(JsonWriter.quote(node.text()));
      case KEY -> out.append('.').append(JsonWriter.quote(node.text()));
      case METHOD -> out.append('.').append(node.text()).append("()");
      case LITERAL -> out.append(node.value().format());
      case DESCENDANTS ->
          out.append(".**").append(levels(node.first().level(), node.last().level()));
      case PATH -> {
        Node head = node.first();
        // An operator needs parentheses before its accessors, and so does a number.
        print(head, head.kind().compareTo(Kind.ROOT) < 0 || head.value() instanceof Json.Decimal);
        list("", node.operands().subList(1, node.operands().size()), "", "");
      }
    }
    out.append(isEnclosed ? ")" : "");
    JsonPath.checkLength(out.length());
  }

  private void operand(Node operator, Node operand) {
    print(operand, operand.kind().compareTo(operator.kind()) <= 0);
  }

  private void list(String before, List<Node> nodes, String separator, String after) {
    out.append(before);
    for (int i = 0; i < nodes.size(); i++) {
      out.append(i > 0 ? separator : "");
      print(nodes.get(i), /* isEnclosed= */ false);
    }
    out.append(after);
  }

  private static String levels(int first, int last) {
    return first == 0 && last == JsonPath.LAST_LEVEL
        ? ""
        : "{" + level(first) + (first == last ? "" : " to " + level(last)) + "}";
  }

  private static String level(int level) {
    return level == JsonPath.LAST_LEVEL ? "last" : Integer.toString(level);
  }
}
