package dev.isochrone.sql.function;

import com.google.common.base.CharMatcher;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The operators and functions of regular expressions, which share a cache of compiled patterns. */
final class RegexFunctions {
  private static final int CACHED_INSTRUCTIONS_MAX = 100_000;

  private record Source(String pattern, String flags, boolean isUnicode) {}

  private static final Cache<Source, Regex> CACHE =
      CacheBuilder.newBuilder()
          .maximumWeight(CACHED_INSTRUCTIONS_MAX)
          .weigher((Source source, Regex regex) ->
              regex.size() + source.pattern().length() + source.flags().length())
          .build();

  private RegexFunctions() {}

  static void define(Overloads o) {
    for (String type : List.of("text", "bpchar", "citext")) {
      o.scalar("~(" + type + ", text) bool", call -> isFound(call, ""));
      o.scalar("~*(" + type + ", text) bool", call -> isFound(call, "i"));
      o.scalar("!~(" + type + ", text) bool", call -> !isFound(call, ""));
      o.scalar("!~*(" + type + ", text) bool", call -> !isFound(call, "i"));
    }
    o.scalar("substring(text, text) text", RegexFunctions::substring);
    o.scalar(
        "substring(text, text, text) text",
        call -> {
          throw SqlException.notSupported("substring with a SIMILAR pattern");
        });
    for (String parameters : optional("text, text", "text")) {
      o.scalar("regexp_like" + parameters + "bool", call -> isFound(call, flags(call, 2)));
    }
    for (String parameters :
        Iterables.concat(optional("text, text", "text"), optional("citext, citext", "text"))) {
      o.scalar(
          "regexp_match" + parameters + "text[]",
          call -> Iterables.getFirst(matches(call, flags(call, 2), false), null));
      o.generator(
          "regexp_matches" + parameters + "text[]",
          call ->
              matches(call, flags(call, 2).replace("g", ""), flags(call, 2).contains("g"))
                  .iterator());
      o.scalar("regexp_split_to_array" + parameters + "text[]", call -> SqlArray.of(split(call)));
      o.generator("regexp_split_to_table" + parameters + "text", call -> split(call).iterator());
    }
    for (String parameters : optional("text, text", "int4", "text")) {
      o.scalar("regexp_count" + parameters + "int4", RegexFunctions::count);
    }
    for (String parameters : optional("text, text", "int4", "int4", "text", "int4")) {
      o.scalar("regexp_substr" + parameters + "text", RegexFunctions::nth);
    }
    for (String parameters :
        Iterables.concat(
            optional("text, text, text", "text"), optional("citext, citext, text", "text"))) {
      o.scalar(
          "regexp_replace" + parameters + "text",
          call -> replace(call, 0, flags(call, 3).contains("g") ? 0 : 1, flags(call, 3)));
    }
    for (String parameters : optional("text, text, text, int4", "int4", "text")) {
      o.scalar(
          "regexp_replace" + parameters + "text",
          call -> replace(call, start(call, 3), number(call, 4, 1, 0), flags(call, 5)));
    }
  }

  /**
   * Lists the parameters of all overloads of a function with optional parameters. For {@code
   * "text"} and {@code "int4"} these are {@code (text)} and {@code (text, int4)}.
   */
  private static List<String> optional(String required, String... further) {
    return IntStream.rangeClosed(0, further.length)
        .mapToObj(count -> Stream.of(further).limit(count).reduce(required, (a, b) -> a + ", " + b))
        .map(parameters -> "(" + parameters + ") ")
        .toList();
  }

  private static String flags(FunctionCall call, int index) {
    return index < call.size() ? call.text(index) : "";
  }

  /** Returns an optional integer argument, or its default. Throws if it is below {@code min}. */
  private static int number(FunctionCall call, int index, int byDefault, int min) {
    long value = index < call.size() ? call.integer(index) : byDefault;
    if (value < min) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "invalid value for parameter %s: %s", index + 1, value);
    }
    return (int) value;
  }

  /**
   * Converts an optional argument, a start position that counts characters from 1, to an index into
   * the string. The index may be past the end.
   */
  private static int start(FunctionCall call, int index) {
    String text = call.text(0);
    int skipped = number(call, index, 1, 1) - 1;
    return skipped > Texts.length(text) ? text.length() + 1 : Texts.offset(text, skipped);
  }

  private static Regex compile(FunctionCall call, String flags) {
    boolean isCitext = call.type(0).is(Types.CITEXT);
    return compile(
        call.text(0),
        call.text(1),
        isCitext ? "i" + flags : flags,
        isCitext || !call.type(0).rules().isAscii());
  }

  /**
   * Compiles a pattern for a search in this text, or takes it from the cache.
   *
   * @param knowsUnicode whether classes and letter cases extend beyond ASCII
   */
  static Regex compile(String text, String pattern, String flags, boolean knowsUnicode) {
    // If text and pattern are ASCII, the translations for ASCII and for Unicode agree, and the one
    // for ASCII is much smaller.
    boolean isUnicode =
        knowsUnicode
            && !(CharMatcher.ascii().matchesAllOf(text)
                && CharMatcher.ascii().matchesAllOf(pattern));
    Source source = new Source(pattern, flags, isUnicode);
    Regex regex = CACHE.getIfPresent(source);
    if (regex == null) {
      regex = RegexTranslator.translate(source.pattern(), source.flags(), isUnicode);
      CACHE.put(source, regex);
    }
    return regex;
  }

  private static Regex.Search search(FunctionCall call, String flags, int from) {
    return compile(call, flags).search(call.text(0), from, call.environment());
  }

  private static boolean isFound(FunctionCall call, String flags) {
    return compile(call, flags).isFoundIn(call.text(0), call.environment());
  }

  /**
   * Returns the first group of the first match, or the whole match if the pattern has no groups.
   */
  private static @Nullable String substring(FunctionCall call) {
    Regex.Search search = search(call, "", 0);
    return search.next() ? search.group(Math.min(1, compile(call, "").groupCount())) : null;
  }

  private static long count(FunctionCall call) {
    Regex.Search search = search(call, flags(call, 3), start(call, 2));
    long count = 0;
    while (search.next()) {
      count++;
    }
    return count;
  }

  /**
   * Computes {@code regexp_substr(text, pattern, start, n, flags, group)}: a group of the nth
   * match.
   */
  private static @Nullable String nth(FunctionCall call) {
    int group = number(call, 5, 0, 0);
    boolean isWholeMatch = group == 1 && compile(call, flags(call, 4)).groupCount() == 0;
    Regex.Search search = search(call, flags(call, 4), start(call, 2));
    for (int left = number(call, 3, 1, 1); left > 0; left--) {
      if (!search.next()) {
        return null;
      }
    }
    return search.group(isWholeMatch ? 0 : group);
  }

  /** The groups of each match, or the whole match if the pattern has no groups. */
  private static List<SqlArray> matches(FunctionCall call, String flags, boolean isGlobal) {
    int count = compile(call, flags).groupCount();
    Regex.Search search = search(call, flags, 0);
    List<SqlArray> matches = new ArrayList<>();
    while ((isGlobal || matches.isEmpty()) && search.next()) {
      matches.add(
          SqlArray.of(
              IntStream.rangeClosed(Math.min(1, count), count).mapToObj(search::group).toList()));
      Texts.checkCount((long) matches.size() * Math.max(1, count));
    }
    return matches;
  }

  /**
   * Splits the text at the matches. An empty match does not split at either end of the text, or
   * directly after another match.
   */
  private static List<String> split(FunctionCall call) {
    String text = call.text(0);
    Regex.Search search = search(call, flags(call, 2), 0);
    List<String> parts = new ArrayList<>();
    int end = 0;
    while (search.next()) {
      if (search.start() < text.length() && search.end() > end) {
        parts.add(text.substring(end, search.start()));
        Texts.checkCount(parts.size());
        end = search.end();
      }
    }
    parts.add(text.substring(end));
    return parts;
  }

  /** Replaces the match with the given number, or all matches if that is 0. */
  private static String replace(FunctionCall call, int from, int wanted, String flags) {
    String text = call.text(0);
    Regex.Search search = search(call, flags.replace("g", ""), from);
    StringBuilder out = new StringBuilder();
    int copied = 0;
    for (int number = 1; (wanted == 0 || number <= wanted) && search.next(); number++) {
      if (number >= wanted) {
        call.environment().checkCancelled();
        out.append(text, /* start= */ copied, /* end= */ search.start());
        expand(call.text(2), search, out);
        copied = search.end();
      }
    }
    return out.append(text, copied, text.length()).toString();
  }

  /**
   * Appends the replacement for one match. In the replacement, {@code \1} to {@code \9} stand for
   * groups, {@code \&} for the whole match, and two backslashes for one.
   */
  private static void expand(String replacement, Regex.Search match, StringBuilder out) {
    int i = 0;
    while (i < replacement.length()) {
      char c = replacement.charAt(i++);
      char next = c == '\\' && i < replacement.length() ? replacement.charAt(i) : 0;
      int group = "&123456789".indexOf(next);
      String part = group < 0 ? String.valueOf(c) : match.group(group);
      Texts.append(out, part == null ? "" : part);
      i += group >= 0 || next == '\\' ? 1 : 0;
    }
  }
}
