package dev.isochrone.sql.schema;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.syntax.Names;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Derives names of stored tables and fields from SQL names, which may have any characters. */
public final class StoredNames {
  /** The hidden tables of indexes begin like this, followed by the name of their table. */
  public static final String INDEX_PREFIX = "sql_index_";

  public static final String VIEW_PREFIX = "sql_view_";
  public static final String TYPE_PREFIX = "sql_type_";
  public static final String SCHEMA_TABLE = "sql_schema";

  private static final Pattern TABLE = Pattern.compile("[a-z][a-z0-9_]*");
  private static final Pattern FIELD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final int STEM_CHARACTERS_MAX = 50;

  private StoredNames() {}

  /**
   * The name of a table or namespace. An invalid name gets a hash, so that {@code "Orders"} does
   * not fall under the grants on {@code orders}.
   */
  public static String table(String name, Predicate<String> isUsed) {
    if (TABLE.matcher(name).matches()) {
      return unused(name, isUsed);
    }
    String stem = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_");
    stem = TABLE.matcher(stem).matches() ? stem : "t" + stem;
    int hash = (int) Murmur3.of(Bytes.wrap(Utf8.encode(name))).low();
    return unused(
        Names.truncate(stem, STEM_CHARACTERS_MAX) + "_" + HexFormat.of().toHexDigits(hash), isUsed);
  }

  public static String field(String name, Predicate<String> isUsed) {
    String stem = name.replaceAll("[^A-Za-z0-9_]", "_");
    return unused(FIELD.matcher(stem).matches() ? stem : "_" + stem, isUsed);
  }

  /** Cuts the name to the limit, and appends a number if it is used. */
  static String unused(String wanted, Predicate<String> isUsed) {
    String name = Names.truncate(wanted, Names.BYTES_MAX);
    for (int n = 2; isUsed.test(name); n++) {
      String suffix = "_" + n;
      name = Names.truncate(wanted, Names.BYTES_MAX - suffix.length()) + suffix;
    }
    return name;
  }
}
