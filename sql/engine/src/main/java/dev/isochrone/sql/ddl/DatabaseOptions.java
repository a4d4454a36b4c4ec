package dev.isochrone.sql.ddl;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.ObjectDefinition.DatabaseState;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The options of {@code CREATE} and {@code ALTER DATABASE}.
 *
 * @param template empty for an empty database
 */
record DatabaseOptions(DatabaseState state, Optional<String> template) {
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
    Optional<String> template = Optional.empty();
    for (Option option : options) {
      String value = option.value();
      switch (option.name()) {
        case "template" ->
            template = Optional.of(value).filter(name -> !name.matches("template[01]"));
        case "is_template" -> isTemplate = (Boolean) Types.BOOL.parse(value, context);
        case "allow_connections" -> allowsConnections = (Boolean) Types.BOOL.parse(value, context);
        case "encoding" -> require(option, "(?i)utf-?8|unicode|6");
        case "tablespace" -> require(option, "pg_default");
        case "connection_limit" -> require(option, "-1");
        case "locale", "lc_collate", "lc_ctype", "icu_locale" -> {
          if (!value.matches("C|POSIX")) {
            context.notice(
                SqlState.WARNING.error(
                    "%s \"%s\" is ignored: all databases have the locale C", option.name(), value));
          }
        }
        case "owner", "strategy", "locale_provider" -> {}
        default -> throw unknown(option);
      }
    }
    return new DatabaseOptions(
        new DatabaseState(/* isDropped= */ false, isTemplate, allowsConnections), template);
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
