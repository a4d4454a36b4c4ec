package dev.isochrone.sql.syntax;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import java.util.List;
import java.util.Set;

/** PostgreSQL 15's keywords that can't be used as every kind of name. */
public final class Keywords {
  /** Where a keyword may serve as a name without quotes. */
  public enum Category {
    /** Everywhere but as the name of a type or function. */
    COLUMN_NAME,
    /** Only as the name of a type or function. */
    TYPE_OR_FUNCTION_NAME,
    /** Only after {@code AS} or a dot. */
    RESERVED
  }

  private static final String COLUMN_NAMES =
      """
      between bigint bit boolean char character coalesce dec decimal exists extract float
      greatest grouping inout int integer interval least national nchar none normalize nullif
      numeric out overlay position precision real row setof smallint substring time timestamp
      treat trim values varchar xmlattributes xmlconcat xmlelement xmlexists xmlforest
      xmlnamespaces xmlparse xmlpi xmlroot xmlserialize xmltable
      """;

  private static final String TYPE_OR_FUNCTION_NAMES =
      """
      authorization binary collation concurrently cross current_schema freeze full ilike inner is
      isnull join left like natural notnull outer overlaps right similar tablesample verbose
      """;

  private static final String RESERVED_WORDS =
      """
      all analyse analyze and any array as asc asymmetric both case cast check collate column
      constraint create current_catalog current_date current_role current_time current_timestamp
      current_user default deferrable desc distinct do else end except false fetch for foreign
      from grant group having in initially intersect into lateral leading limit localtime
      localtimestamp not null offset on only or order placing primary references returning select
      session_user some symmetric table then to trailing true union unique user using variadic
      when where window with
      """;

  private static final String LABELS_AFTER_AS =
      """
      array as char character create day except fetch filter for from grant group having hour
      intersect into isnull limit minute month notnull offset on order over overlaps precision
      returning second to union varying where window with within without year
      """;

  public static final ImmutableMap<String, Category> CATEGORIES = categories();

  private static final Set<String> NEED_AS = Set.copyOf(words(LABELS_AFTER_AS));

  private Keywords() {}

  /** Whether the word can name a result column without {@code AS}. */
  public static boolean isBareLabel(String word) {
    return !NEED_AS.contains(word);
  }

  private static ImmutableMap<String, Category> categories() {
    ImmutableMap.Builder<String, Category> all = ImmutableMap.builder();
    words(COLUMN_NAMES).forEach(word -> all.put(word, Category.COLUMN_NAME));
    words(TYPE_OR_FUNCTION_NAMES).forEach(word -> all.put(word, Category.TYPE_OR_FUNCTION_NAME));
    words(RESERVED_WORDS).forEach(word -> all.put(word, Category.RESERVED));
    return all.buildOrThrow();
  }

  static List<String> words(String text) {
    return Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().splitToList(text);
  }
}
