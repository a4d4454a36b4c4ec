package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableBiMap;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.Optional;

/**
 * The text search configurations, which are the values of {@code regconfig}, with their OIDs. They
 * are fixed, so a partition needs no catalog for them.
 */
public final class SearchConfigs {
  public static final long SIMPLE = 3748;
  private static final long FIRST_LANGUAGE = 13_152;

  /** Tables store the OIDs, so a new language goes to the end. */
  public static final ImmutableBiMap<Long, String> NAMES =
      number(
          """
          arabic armenian basque catalan danish dutch english finnish french german greek hindi
          hungarian indonesian irish italian lithuanian nepali norwegian portuguese romanian russian
          serbian spanish swedish tamil turkish yiddish\
          """);

  private SearchConfigs() {}

  private static ImmutableBiMap<Long, String> number(String languages) {
    var names = ImmutableBiMap.<Long, String>builder().put(SIMPLE, "simple");
    long oid = FIRST_LANGUAGE;
    for (String name : Splitter.on(Input.SPACE).split(languages)) {
      names.put(oid, name);
      oid += 2;
    }
    return names.buildOrThrow();
  }

  public static Optional<Long> find(String name) {
    String plain = Ascii.toLowerCase(name.strip()).replace("\"", "").replace("pg_catalog.", "");
    return Optional.ofNullable(NAMES.inverse().get(plain));
  }

  public static long oidOf(String name) {
    return find(name).orElseThrow(() -> undefined(name));
  }

  public static String nameOf(long oid) {
    return Optional.ofNullable(NAMES.get(oid)).orElseThrow(() -> undefined(oid));
  }

  private static SqlException undefined(Object name) {
    return SqlState.UNDEFINED_OBJECT.error("text search configuration \"%s\" does not exist", name);
  }
}
