package dev.isochrone.sql.ddl;

import com.google.common.base.Ascii;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.ObjectDefinition.DatabaseState;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The options of {@code CREATE} and {@code ALTER DATABASE}.
 *
 * @param template empty for an empty database
 * @param collation empty for that of the template
 */
record DatabaseOptions(
    DatabaseState state, Optional<String> template, Optional<Collation> collation) {
  private static final Set<String> ALTERABLE =
      Set.of("is_template", "allow_connections", "connection_limit");

  static DatabaseOptions ofNew(List<Option> options, Context context) {
    return read(options, Database.DEFAULT.state(), context);
  }

  static DatabaseState alter(DatabaseState before, List<Option> options, Context context) {
    for (Option option : options) {
      if (!ALTERABLE.contains(option.name())) {
        throw unknown(option);
      }
    }
    return read(options, before, context).state();
  }

  private static DatabaseOptions read(List<Option> options, DatabaseState before, Context context) {
    boolean isTemplate = before.isTemplate();
    boolean allowsConnections = before.allowsConnections();
    Map<String, String> settings = before.settings();
    Optional<String> template = Optional.empty();
    Map<String, String> locales = new HashMap<>();
    for (Option option : options) {
      String value = option.value();
      switch (option.name()) {
        case "template" ->
            template = Optional.of(value).filter(name -> !name.matches("template[01]"));
        case "is_template" -> isTemplate = (Boolean) Types.BOOL.parse(value, context);
        case "allow_connections" -> allowsConnections = (Boolean) Types.BOOL.parse(value, context);
        case "encoding" -> require(option, "(?i)utf-?8|unicode|6");
        case "tablespace" -> require(option, "pg_default");
        case "connection_limit" -> settings = Limit.CONNECTIONS.set(settings, value);
        case "locale",
            "lc_collate",
            "lc_ctype",
            "icu_locale",
            "builtin_locale",
            "locale_provider" ->
            locales.put(option.name(), value);
        case "owner", "strategy" -> {}
        default -> throw unknown(option);
      }
    }
    checkLimits(before.settings(), settings, context);
    return new DatabaseOptions(
        new DatabaseState(/* isDropped= */ false, isTemplate, allowsConnections, settings),
        template,
        locales.isEmpty() ? Optional.empty() : Optional.of(collation(locales)));
  }

  /**
   * Checks the right to change a database's limits. As in PostgreSQL, its owner may limit
   * connections. The other limits protect other databases, so only a superuser may change them.
   */
  static void checkLimits(Map<String, String> before, Map<String, String> after, Context context) {
    for (Limit limit : Limit.changed(before, after)) {
      FormatChecks.require(context.store(), FormatFeature.WIDER_RIGHTS, "a limit of a database");
      if (limit != Limit.CONNECTIONS && !context.authority().current().isSuperuser()) {
        throw context
            .authority()
            .refuse("permission denied to set parameter \"" + limit.setting() + "\"");
      }
    }
  }

  /**
   * Turns the locale options into one collation. {@code LC_COLLATE} or {@code ICU_LOCALE} gives the
   * order, and {@code LC_CTYPE} the rules for upper and lower case.
   */
  private static Collation collation(Map<String, String> locales) {
    String both = locales.getOrDefault("locale", Collation.UNICODE.locale());
    if (Ascii.equalsIgnoreCase(locales.getOrDefault("locale_provider", ""), "builtin")) {
      // The provider of PostgreSQL 17 has two of libc's locales.
      return collation(Map.of("locale", locales.getOrDefault("builtin_locale", both)));
    }
    boolean isIcu = AddOns.isIcu(locales.getOrDefault("locale_provider", "libc"));
    // ICU_LOCALE needs the provider icu. That provider needs ICU_LOCALE, or LOCALE in its place.
    if (isIcu != locales.containsKey("icu_locale") && !(isIcu && locales.containsKey("locale"))) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "ICU_LOCALE and LOCALE_PROVIDER icu need each other");
    }
    Collation order =
        Collations.of(
            locales.getOrDefault(isIcu ? "icu_locale" : "lc_collate", both),
            isIcu,
            /* isDeterministic= */ true);
    Collation cases =
        isIcu
            ? order
            : Collations.of(
                locales.getOrDefault("lc_ctype", both),
                /* isIcu= */ false,
                /* isDeterministic= */ true);
    // A bytewise order sorts by code points. There are two such collations: C, in which only ASCII
    // letters have cases, and UNICODE, which knows the cases of all letters.
    if (order.isBytewise()) {
      return cases.isAscii() ? Collation.C : Collation.UNICODE;
    } else if (cases.isAscii()) {
      throw SqlException.notSupported("LC_CTYPE C with the order of a language");
    }
    return order;
  }

  private static void require(Option option, String pattern) {
    if (!option.value().matches(pattern)) {
      throw SqlException.notSupported(
              "a database with %s %s".formatted(option.name(), option.value()))
          .at(option.at());
    }
  }

  private static SqlException unknown(Option option) {
    return SqlState.SYNTAX_ERROR
        .error("option \"%s\" not recognized", option.name())
        .at(option.at());
  }
}
