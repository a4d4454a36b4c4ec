package dev.isochrone.sql.function;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Lquery;
import dev.isochrone.sql.type.Ltrees;
import dev.isochrone.sql.type.SqlArray;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions and operators of the extension ltree. */
final class LtreeFunctions {
  /** A test of a path against another path or a pattern. */
  private interface Test {
    boolean holds(String path, Object other, Environment environment);
  }

  private LtreeFunctions() {}

  static void define(Overloads o) {
    Test isAbove = (path, other, environment) -> isAncestor(path, (String) other);
    Test isBelow = (path, other, environment) -> isAncestor((String) other, path);
    Test matches = (path, query, environment) -> ((Lquery) query).matches(path, environment);
    for (String paths : List.of("ltree", "ltree[]")) {
      test(o, "@>(" + paths + ", ltree) bool", 0, isAbove);
      test(o, "<@(" + paths + ", ltree) bool", 0, isBelow);
      test(o, "~(" + paths + ", lquery) bool", 0, matches);
      test(o, "~(lquery, " + paths + ") bool", 1, matches);
      test(o, "?(" + paths + ", lquery[]) bool", 0, matches);
      test(o, "?(lquery[], " + paths + ") bool", 1, matches);
    }
    test(o, "<@(ltree, ltree[]) bool", 1, isAbove);
    test(o, "@>(ltree, ltree[]) bool", 1, isBelow);
    o.scalar("?@>(ltree[], ltree) ltree", call -> find(call, 0, isAbove).orElse(null));
    o.scalar("?<@(ltree[], ltree) ltree", call -> find(call, 0, isBelow).orElse(null));
    o.scalar("?~(ltree[], lquery) ltree", call -> find(call, 0, matches).orElse(null));
    for (String operands : List.of("ltree, ltree", "ltree, text", "text, ltree")) {
      o.add(
          "||(" + operands + ") ltree",
          (String a, String b) -> {
            Texts.checkLength(a.length() + b.length() + 1L);
            return Ltrees.check(a.isEmpty() || b.isEmpty() ? a + b : a + "." + b);
          });
    }
    o.add("ltree.text2ltree(text) ltree", Ltrees::check);
    o.add("ltree.ltree2text(ltree) text", (String path) -> path);
    o.add("ltree.nlevel(ltree) int4", (String path) -> (long) Ltrees.labels(path).size());
    o.add(
        "ltree.subltree(ltree, int4, int4) ltree",
        (String path, Long from, Long to) -> part(Ltrees.labels(path), from, to));
    for (String more : List.of("", ", int4")) {
      o.scalar("ltree.subpath(ltree, int4" + more + ") ltree", LtreeFunctions::subpath);
      o.scalar("ltree.index(ltree, ltree" + more + ") int4", LtreeFunctions::index);
    }
    o.add("ltree.lca(ltree[]) ltree", (SqlArray paths) -> commonAncestor(each(paths)));
    o.scalar(
        "ltree.lca(ltree, ltree...) ltree",
        call -> commonAncestor(IntStream.range(0, call.size()).mapToObj(call::text).toList()));
  }

  /** Defines an operator that is true if {@code find} finds a path. */
  private static void test(Overloads o, String signature, int pathsAt, Test test) {
    o.scalar(signature, call -> find(call, pathsAt, test).isPresent());
  }

  /**
   * Returns the first path of one operand that passes the test with any value of the other operand.
   * Each operand is a single value or an array.
   *
   * @param pathsAt the index of the operand with the paths, 0 or 1
   */
  private static Optional<String> find(FunctionCall call, int pathsAt, Test test) {
    List<?> others = each(call.get(1 - pathsAt));
    for (Object path : each(call.get(pathsAt))) {
      call.environment().checkCancelled();
      if (Iterables.any(others, other -> test.holds((String) path, other, call.environment()))) {
        return Optional.of((String) path);
      }
    }
    return Optional.empty();
  }

  private static List<?> each(Object value) {
    if (!(value instanceof SqlArray array)) {
      return List.of(value);
    } else if (array.elements().stream().anyMatch(Objects::isNull)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("array must not contain nulls");
    }
    return array.elements();
  }

  private static boolean isAncestor(String upper, String lower) {
    return upper.isEmpty()
        || (lower.startsWith(upper)
            && (lower.length() == upper.length() || lower.charAt(upper.length()) == '.'));
  }

  private static String part(List<String> labels, long from, long to) {
    if (from < 0 || from >= labels.size() || from > to) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid positions");
    }
    return String.join(".", labels.subList((int) from, (int) Math.min(to, labels.size())));
  }

  private static String subpath(FunctionCall call) {
    List<String> labels = Ltrees.labels(call.text(0));
    long from = call.integer(1);
    // PostgreSQL counts from the end a second time if the offset is still negative.
    for (int round = 0; round < 2 && from < 0; round++) {
      from += labels.size();
    }
    long length = call.size() == 3 ? call.integer(2) : labels.size();
    return part(labels, from, length + (length < 0 ? labels.size() : from));
  }

  private static long index(FunctionCall call) {
    List<String> labels = Ltrees.labels(call.text(0));
    List<String> wanted = Ltrees.labels(call.text(1));
    long offset = call.size() == 3 ? call.integer(2) : 0;
    for (long at = Math.max(0, offset < 0 ? offset + labels.size() : offset);
        !wanted.isEmpty() && at + wanted.size() <= labels.size();
        at++) {
      call.environment().checkCancelled();
      if (labels.subList((int) at, (int) at + wanted.size()).equals(wanted)) {
        return at;
      }
    }
    return -1;
  }

  /** Returns the longest path that is an ancestor of all the paths, and equal to none of them. */
  private static @Nullable String commonAncestor(List<?> paths) {
    if (paths.isEmpty() || paths.contains("")) {
      return null;
    }
    List<String> common = Ltrees.labels((String) paths.get(0));
    for (Object path : paths) {
      List<String> labels = Ltrees.labels((String) path);
      int count = 0;
      while (count < Math.min(common.size(), labels.size() - 1)
          && common.get(count).equals(labels.get(count))) {
        count++;
      }
      common = labels.subList(0, count);
    }
    return String.join(".", common);
  }
}
