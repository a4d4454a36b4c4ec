package dev.isochrone.sql.schema;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.syntax.Names;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Derives names of stored tables and fields from SQL names, which may have any characters. A stored
 * table's name has the form {@code namespace.table}, and allows only a-z, 0-9 and underscores.
 *
 * <p>Each schema of SQL has a namespace. The namespaces of a database begin with its <b>prefix</b>,
 * which ends in two underscores, such as {@code shop__}. The default database has an empty prefix.
 */
public final class StoredNames {
  /** The hidden tables of indexes begin like this, followed by the name of their table. */
  public static final String INDEX_PREFIX = "sql_index_";

  public static final String VIEW_PREFIX = "sql_view_";
  public static final String TYPE_PREFIX = "sql_type_";
  public static final String FUNCTION_PREFIX = "sql_function_";
  public static final String ROLE_PREFIX = "sql_role_";
  public static final String SCHEMA_TABLE = "sql_schema";
  public static final String DATABASE_TABLE = "sql_database";

  private static final Pattern TABLE = Pattern.compile("[a-z][a-z0-9_]*");
  private static final Pattern FIELD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final int STEM_CHARACTERS_MAX = 50;
  private static final int DATABASE_CHARACTERS_MAX = 32;
  private static final String END_OF_PREFIX = "__";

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
    return unused(Names.truncate(stem, STEM_CHARACTERS_MAX) + "_" + hash(name), isUsed);
  }

  private static String hash(String name) {
    return HexFormat.of().toHexDigits((int) Murmur3.of(Bytes.wrap(Utf8.encode(name))).low());
  }

  /**
   * The prefix of a database's namespaces. It is the same in all clusters, for grants and restores.
   */
  public static String prefixFor(String database) {
    String valid =
        Names.truncate(unreserved(table(database, any -> false)), DATABASE_CHARACTERS_MAX);
    String stem = CharMatcher.is('_').trimAndCollapseFrom(valid, '_');
    return (stem.equals(database) ? stem : stem + "_" + hash(database)) + END_OF_PREFIX;
  }

  /** The prefix with which a database would have this namespace; empty if none could. */
  static String prefixIn(String namespace) {
    int end = namespace.indexOf(END_OF_PREFIX);
    return end < 0 ? "" : namespace.substring(0, end + END_OF_PREFIX.length());
  }

  /** An unused namespace for a new schema, in the database that {@code all} shows. */
  public static String namespace(String name, Schema all) {
    List<String> used = all.namespaces().stream().map(Schema.Namespace::stored).toList();
    String prefix = all.database().prefix();
    String wanted = prefix + table(unreserved(name), any -> false);
    String free = unused(wanted, used::contains);
    // In the default database, a name with two underscores could fall to another database. The
    // underscores are then collapsed.
    return all.prefixOf(free).equals(prefix)
        ? free
        : unused(CharMatcher.is('_').trimAndCollapseFrom(wanted, '_'), used::contains);
  }

  /**
   * Changes a name that begins with {@code isochrone_}, because the cluster reserves these
   * namespaces.
   */
  private static String unreserved(String name) {
    return name.startsWith("isochrone_") ? "sql_" + name : name;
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
