package dev.isochrone.sql.type;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.ibm.icu.util.ULocale;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The collations of {@code pg_catalog}, and the locales from which users make their own. */
public final class Collations {
  private static final int LOCALE_LENGTH_MAX = 156;
  private static final Pattern ENCODING = Pattern.compile("(?i)\\.utf-?8$");
  private static final List<Collation> BYTEWISE =
      List.of(
          Collation.C,
          libc("POSIX"),
          Collation.C.named(Collation.CATALOG, "ucs_basic"),
          Collation.UNICODE,
          libc("C.UTF-8"));
  private static final Supplier<ImmutableMap<String, Collation>> ALL =
      Suppliers.memoize(Collations::list);

  private Collations() {}

  /** {@code C} and {@code POSIX} come first. */
  public static List<Collation> all() {
    return ALL.get().values().asList();
  }

  public static Optional<Collation> named(String name) {
    return BYTEWISE.stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .or(() -> Optional.ofNullable(ALL.get().get(name)));
  }

  /** Whether the name hides the collations of users. */
  public static boolean isBuiltIn(String name) {
    return name.equals(Collation.DEFAULT_NAME) || named(name).isPresent();
  }

  /** A collation without a name. Throws if the provider lacks the locale. */
  public static Collation of(String locale, boolean isIcu, boolean isDeterministic) {
    String plain = ENCODING.matcher(locale).replaceFirst(".UTF-8");
    if (isIcu
        ? locale.length() > LOCALE_LENGTH_MAX
        : named(plain).filter(found -> found.locale().equals(plain)).isEmpty()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid locale name: \"%s\"", locale);
    } else if (isIcu) {
      var _ = Icu.collator(locale);
    } else if (!isDeterministic) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "nondeterministic collations not supported with this provider");
    }
    return new Collation(
        "", "", isIcu ? locale : plain, isIcu, isDeterministic, Collation.Derivation.IMPLICIT);
  }

  private static ImmutableMap<String, Collation> list() {
    List<Collation> all = new ArrayList<>(BYTEWISE);
    for (ULocale locale : Lists.asList(ULocale.ROOT, ULocale.getAvailableLocales())) {
      all.add(
          Collation.builtIn(
              locale.toLanguageTag() + "-x-icu", locale.toLanguageTag(), /* isIcu= */ true));
      if (locale.getCountry().length() == 2) {
        Stream.of("", ".utf8", ".UTF-8")
            .forEach(encoding ->
                all.add(libc(locale.getLanguage() + "_" + locale.getCountry() + encoding)));
      }
    }
    return Maps.uniqueIndex(all.stream().distinct().toList(), Collation::name);
  }

  private static Collation libc(String name) {
    return Collation.builtIn(name, name.replace(".utf8", ".UTF-8"), /* isIcu= */ false);
  }
}
