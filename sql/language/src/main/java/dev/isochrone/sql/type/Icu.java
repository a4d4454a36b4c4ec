package dev.isochrone.sql.type;

import com.google.common.base.Preconditions;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.ibm.icu.text.Collator;
import com.ibm.icu.util.ULocale;
import com.ibm.icu.util.VersionInfo;
import dev.isochrone.sql.error.SqlState;

/** ICU's collators. Only their first use loads the library. */
final class Icu {
  /** Indexes store the keys of this version, so it is a part of the stored format. */
  static final String VERSION = "79";

  private static final int CACHED_MAX = 256;

  /** A shared collator would take a lock for each comparison. */
  private static final LoadingCache<String, ThreadLocal<Collator>> COLLATORS =
      CacheBuilder.newBuilder()
          .maximumSize(CACHED_MAX)
          .build(CacheLoader.from(name -> ThreadLocal.withInitial(() -> open(name))));

  private Icu() {}

  static Collator collator(String locale) {
    return COLLATORS.getUnchecked(locale).get();
  }

  /** Reads a language tag, a name of ICU, or one of libc. */
  static ULocale locale(String name) {
    return new ULocale(name);
  }

  private static Collator open(String name) {
    Preconditions.checkState(
        VERSION.equals(Integer.toString(VersionInfo.ICU_VERSION.getMajor())),
        "stored sort keys need ICU %s",
        VERSION);
    try {
      return Collator.getInstance(locale(name));
    } catch (IllegalArgumentException | UnsupportedOperationException e) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "could not open collator for locale \"%s\"", name);
    }
  }
}
