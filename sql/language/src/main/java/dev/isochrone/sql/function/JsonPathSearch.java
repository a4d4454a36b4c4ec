package dev.isochrone.sql.function;

import static dev.isochrone.sql.function.JsonbFunctions.elements;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.JsonPathOperators.Truth;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.JsonPath;
import dev.isochrone.sql.type.JsonPath.Kind;
import dev.isochrone.sql.type.JsonPath.Node;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Evaluates a {@code jsonpath} on one document. An expression yields a sequence of JSON values, its
 * <b>items</b>: {@code $.a[*]} yields 1 and 2 from {@code {"a": [1, 2]}}. The steps of a path, here
 * {@code .a} and {@code [*]}, are its <b>accessors</b>. Each item passes through all accessors into
 * a {@code Sink} before the next item begins, so the items before an error are known, as in
 * PostgreSQL.
 *
 * <p>In <b>lax</b> mode, the default, arrays are unwrapped or assumed as needed, and a missing key
 * or element yields no item. In strict mode such mismatches are errors.
 */
final class JsonPathSearch {
  private static final int ITEMS_MAX = 1 << 20;

  /**
   * Takes the items of an expression, and returns false to end the search. Each method that is
   * given a sink passes that on: it returns false if the sink has ended the search.
   */
  private interface Sink {
    boolean take(Json item);
  }

  /** Ends the search at the first item. */
  private static final Sink FIRST = item -> false;

  private final boolean isLax;
  private final Json root;
  private final Function<String, Json> variables;
  private final JsonPathOperators operators;
  private final Environment environment;

  /** The numbers that {@code .keyvalue()} has given to objects. */
  private final IdentityHashMap<Json, Integer> ids = new IdentityHashMap<>(1);

  /** The value of {@code @}: the item that the innermost filter tests. */
  private Json current;

  /**
   * The value of {@code last}: the last index of the array whose subscripts are being evaluated.
   */
  private int lastIndex;

  /** Whether an accessor skips the items that lack its part: in lax mode, and after {@code .**}. */
  private boolean isLenient;

  JsonPathSearch(
      JsonPath path, Json root, Function<String, Json> variables, Environment environment) {
    this.isLax = !path.isStrict();
    this.isLenient = isLax;
    this.root = root;
    this.current = root;
    this.variables = variables;
    this.operators = new JsonPathOperators(environment);
    this.environment = environment;
  }

  /**
   * Whether the error is about the document's items, such as a missing key or a division by zero. A
   * predicate, or a call with {@code silent}, hides such errors and no others.
   */
  static boolean isSuppressible(SqlException e) {
    return e.isOfData() && e.state() != SqlState.INVALID_REGULAR_EXPRESSION;
  }

  /** Adds the items of an expression to a list, which keeps them after an error. */
  void collect(Node node, List<Json> found) {
    search(node, item -> add(found, item));
  }

  /**
   * Whether the expression yields any item. Lax mode stops at the first item. Strict mode visits
   * all items, because any of them can raise an error.
   */
  boolean exists(Node node) {
    return isLax ? !search(node, FIRST) : !items(node).isEmpty();
  }

  private List<Json> items(Node node) {
    List<Json> found = new ArrayList<>();
    collect(node, found);
    return found;
  }

  /** Returns the items of an expression. In lax mode, each array is replaced by its elements. */
  private List<Json> operands(Node node) {
    List<Json> found = new ArrayList<>();
    search(node, item -> unwrap(item, each -> add(found, each)));
    return found;
  }

  private static boolean add(List<Json> found, Json item) {
    if (found.size() == ITEMS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a jsonpath finds more than %s items", ITEMS_MAX);
    }
    return found.add(item);
  }

  @CanIgnoreReturnValue
  private boolean search(Node node, Sink sink) {
    return switch (node.kind()) {
      case ROOT -> sink.take(root);
      case CURRENT -> sink.take(current);
      case LAST -> sink.take(number(lastIndex));
      case LITERAL -> sink.take(node.value());
      case VARIABLE -> sink.take(variables.apply(node.text()));
      case PATH -> search(node.first(), item -> follow(node, 1, item, sink));
      case SUM, PRODUCT ->
          sink.take(
              operators.calculate(operands(node.first()), node.text(), operands(node.last())));
      // When PostgreSQL only tests whether any item exists, it skips items that are not numbers.
      case SIGN ->
          each(
              operands(node.first()),
              item ->
                  (FIRST.equals(sink) && !(item instanceof Json.Decimal))
                      || sink.take(JsonPathOperators.sign(node.text(), item)));
      default -> sink.take(test(node).toJson());
    };
  }

  /**
   * Applies the path's accessors from {@code index} on to an item, and gives the results to the
   * sink.
   */
  private boolean follow(Node path, int index, Json item, Sink sink) {
    environment.checkCancelled();
    if (index == path.operands().size()) {
      return sink.take(item);
    }
    Node step = path.operands().get(index);
    Sink next = part -> follow(path, index + 1, part, sink);
    return switch (step.kind()) {
      case KEY -> unwrap(item, each -> member(each, step.text(), next));
      case ANY_KEY ->
          unwrap(
              item,
              each ->
                  each instanceof Json.Struct
                      ? each(parts(each), next)
                      : skip(
                          SqlState.SQL_JSON_OBJECT_NOT_FOUND,
                          "wildcard member accessor",
                          "an object"));
      case ANY_ELEMENT ->
          isArray(item)
              ? each(elements(item), next)
              : skip(SqlState.SQL_JSON_ARRAY_NOT_FOUND, "wildcard array accessor", "an array");
      case ELEMENTS ->
          isArray(item)
              ? subscripts(step, elements(item), next)
              : skip(SqlState.SQL_JSON_ARRAY_NOT_FOUND, "array accessor", "an array");
      case DESCENDANTS -> descendants(item, step.first().level(), step.last().level(), next);
      case FILTER -> unwrap(item, each -> !passes(each, step.first()) || next.take(each));
      default -> method(step.text(), item, next);
    };
  }

  private static boolean each(Collection<Json> items, Sink sink) {
    for (Json item : items) {
      if (!sink.take(item)) {
        return false;
      }
    }
    return true;
  }

  /** Gives the item to the sink. For an array in lax mode, it gives each element instead. */
  private boolean unwrap(Json item, Sink sink) {
    return (isLax && item instanceof Json.Array array)
        ? each(array.elements(), sink)
        : sink.take(item);
  }

  /**
   * Whether the item counts as an array. Lax mode takes any non-array as an array of one element.
   */
  private boolean isArray(Json item) {
    return isLax || item instanceof Json.Array;
  }

  private static Collection<Json> parts(Json container) {
    return container instanceof Json.Struct struct
        ? struct.members().values()
        : elements(container);
  }

  /**
   * Handles an item that does not fit an accessor: throws, or goes on with the search if lenient.
   */
  private boolean skip(SqlState state, String accessor, String wanted) {
    if (!isLenient) {
      throw state.error("jsonpath %s can only be applied to %s", accessor, wanted);
    }
    return true;
  }

  private boolean member(Json item, String key, Sink sink) {
    if (!(item instanceof Json.Struct struct)) {
      return skip(SqlState.SQL_JSON_MEMBER_NOT_FOUND, "member accessor", "an object");
    }
    Json member = struct.members().get(key);
    if (member == null && !isLenient) {
      throw SqlState.SQL_JSON_MEMBER_NOT_FOUND.error(
          "JSON object does not contain key \"%s\"", key);
    }
    return member == null || sink.take(member);
  }

  private boolean subscripts(Node step, List<Json> elements, Sink sink) {
    int outer = lastIndex;
    lastIndex = elements.size() - 1;
    try {
      for (Node subscript : step.operands()) {
        int from = JsonPathOperators.index(items(subscript.first()));
        int to =
            subscript.operands().size() == 1
                ? from
                : JsonPathOperators.index(items(subscript.last()));
        if (!isLenient && (from < 0 || from > to || to > lastIndex)) {
          throw SqlState.INVALID_SQL_JSON_SUBSCRIPT.error(
              "jsonpath array subscript is out of bounds");
        }
        from = Math.max(from, 0);
        to = Math.min(to, lastIndex);
        if (from <= to && !each(elements.subList(from, to + 1), sink)) {
          return false;
        }
      }
      return true;
    } finally {
      lastIndex = outer;
    }
  }

  /**
   * Evaluates {@code .**}: visits the item's parts from level {@code first} to level {@code last},
   * parents before their parts. The item itself has level 0. As a special case, {@code .**{last}}
   * visits the scalars of all levels below the item.
   */
  private boolean descendants(Json item, int first, int last, Sink sink) {
    boolean wantsScalars = first == JsonPath.LAST_LEVEL && last == JsonPath.LAST_LEVEL;
    boolean wasLenient = isLenient;
    isLenient = true;
    try {
      Deque<Iterator<Json>> open = new ArrayDeque<>(List.of(List.of(item).iterator()));
      while (!open.isEmpty()) {
        environment.checkCancelled();
        if (!open.element().hasNext()) {
          open.pop();
          continue;
        }
        int level = open.size() - 1;
        Json next = open.element().next();
        if ((wantsScalars ? (level > 0 && next.isScalar()) : level >= first) && !sink.take(next)) {
          return false;
        } else if (level < last && !next.isScalar()) {
          open.push(parts(next).iterator());
        }
      }
      return true;
    } finally {
      isLenient = wasLenient;
    }
  }

  private boolean method(String name, Json item, Sink sink) {
    return switch (name) {
      case "type" -> sink.take(new Json.Text(item.typeName()));
      case "size" ->
          isArray(item)
              ? sink.take(number(elements(item).size()))
              : skip(SqlState.SQL_JSON_ARRAY_NOT_FOUND, "item method .size()", "an array");
      case "keyvalue" -> unwrap(item, each -> pairs(each, sink));
      default -> unwrap(item, each -> sink.take(operators.method(name, each)));
    };
  }

  /** Evaluates {@code .keyvalue()}: yields an object with id, key and value for each member. */
  private boolean pairs(Json item, Sink sink) {
    if (!(item instanceof Json.Struct struct)) {
      throw SqlState.SQL_JSON_OBJECT_NOT_FOUND.error(
          "jsonpath item method .keyvalue() can only be applied to an object");
    } else if (ids.size() == ITEMS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          ".keyvalue() meets more than %s objects", ITEMS_MAX);
    }
    ids.putIfAbsent(root, 0);
    Json id = number(ids.computeIfAbsent(item, any -> ids.size()));
    for (Map.Entry<String, Json> member : struct.members().entrySet()) {
      Json key = new Json.Text(member.getKey());
      if (!sink.take(new Json.Struct(Map.of("id", id, "key", key, "value", member.getValue())))) {
        return false;
      }
    }
    return true;
  }

  private static Json number(int value) {
    return new Json.Decimal(BigDecimal.valueOf(value));
  }

  private boolean passes(Json item, Node condition) {
    Json outer = current;
    current = item;
    try {
      return test(condition) == Truth.TRUE;
    } finally {
      current = outer;
    }
  }

  private Truth test(Node node) {
    return switch (node.kind()) {
      case AND, OR -> {
        // One operand with this value decides the result: false for AND, true for OR.
        Truth decisive = Truth.of(node.kind() == Kind.OR);
        Truth left = test(node.first());
        Truth right = left == decisive ? left : test(node.last());
        yield right == decisive.not() ? left : right;
      }
      case NOT -> test(node.first()).not();
      case IS_UNKNOWN -> Truth.of(test(node.first()) == Truth.UNKNOWN);
      case EXISTS -> orUnknown(() -> Truth.of(exists(node.first())));
      default -> orUnknown(() -> anyPair(node));
    };
  }

  private static Truth orUnknown(Supplier<Truth> test) {
    try {
      return test.get();
    } catch (SqlException e) {
      if (!isSuppressible(e)) {
        throw e;
      }
      return Truth.UNKNOWN;
    }
  }

  /**
   * Evaluates a comparison for each pair of a left and a right item. In lax mode, the first true
   * pair makes the result true. In strict mode, the first pair that can't be compared makes it
   * unknown. Without such a pair, the result is that of any pair that is not false, or else false.
   */
  private Truth anyPair(Node node) {
    List<Json> lefts = operands(node.first());
    List<Json> rights =
        node.kind() == Kind.LIKE_REGEX
            ? List.of(node.value())
            : node.text().equals("starts with") ? items(node.last()) : operands(node.last());
    Truth result = Truth.FALSE;
    for (Json left : lefts) {
      environment.checkCancelled();
      for (Json right : rights) {
        Truth pair = operators.compare(left, node, right);
        if (pair == (isLax ? Truth.TRUE : Truth.UNKNOWN)) {
          return pair;
        }
        result = pair == Truth.FALSE ? result : pair;
      }
    }
    return result;
  }
}
