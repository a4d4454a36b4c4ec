package dev.isochrone.sql.session;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.SearchFunctions;
import dev.isochrone.sql.optimize.Planner;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Encoding;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.write.Triggers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The definition of a setting of {@code SET} and {@code SHOW}; {@code ALL} lists them. A setting
 * accepts only the values that the engine honors.
 *
 * @param normalize returns a value as {@code SHOW} prints it, or throws
 */
record Setting(String name, String initial, UnaryOperator<String> normalize) {
  static final String ISOLATION = "transaction_isolation";
  static final String READ_ONLY = "transaction_read_only";
  static final String DEFERRABLE = "transaction_deferrable";
  static final String IDLE = "idle_session_timeout";
  static final String IDLE_IN_TRANSACTION = "idle_in_transaction_session_timeout";
  static final String CONSISTENCY = "isochrone.consistency";
  static final String MAX_STALENESS = "isochrone.max_staleness";
  static final String PARTIAL_COMMITS = "isochrone.partial_commits";
  static final String PUSH_DOWN = "isochrone.push_down";
  static final String REGIONS = "isochrone.regions";
  static final String UNKNOWN_DATABASE = "isochrone.unknown_database";
  static final String WRITE_CONCERN = "isochrone.write_concern";

  /**
   * The modes of a transaction. They last for one transaction, and begin with the value of their
   * {@code default_} setting.
   */
  static final Set<String> MODES = Set.of(ISOLATION, READ_ONLY, DEFERRABLE);

  /** The server reports these settings at the login, and after each change. */
  static final List<String> REPORTED =
      List.of(
          "application_name",
          "client_encoding",
          "DateStyle",
          "default_transaction_read_only",
          "in_hot_standby",
          "integer_datetimes",
          "IntervalStyle",
          "is_superuser",
          "server_encoding",
          "server_version",
          "session_authorization",
          "standard_conforming_strings",
          "TimeZone");

  private static final String[] ISOLATIONS = {
    "read committed", "serializable", "repeatable read", "read uncommitted"
  };

  /** By their names in lower case. */
  static final Map<String, Setting> ALL =
      Maps.uniqueIndex(
          List.of(
              new Setting("application_name", "", SettingValues::applicationName),
              only("array_nulls", "on"),
              new Setting("pg_trgm.similarity_threshold", "0.3", SettingValues::share),
              new Setting("pg_trgm.strict_word_similarity_threshold", "0.5", SettingValues::share),
              new Setting("pg_trgm.word_similarity_threshold", "0.6", SettingValues::share),
              choice("bytea_output", "hex", "escape"),
              flag("check_function_bodies", "on"),
              new Setting("client_encoding", "UTF8", value -> Encoding.named(value).name()),
              choice(
                  "client_min_messages",
                  "notice",
                  "warning",
                  "error",
                  "log",
                  "info",
                  "debug",
                  "debug1",
                  "debug2",
                  "debug3",
                  "debug4",
                  "debug5"),
              new Setting(
                  "DateStyle",
                  "ISO, MDY",
                  value -> Styles.DEFAULT.withDateStyle(value).dateStyle()),
              only("default_table_access_method", "heap"),
              only("default_tablespace", ""),
              new Setting(
                  SearchFunctions.SETTING, "pg_catalog.english", SettingValues::searchConfig),
              only("default_transaction_deferrable", "off"),
              choice("default_transaction_isolation", ISOLATIONS),
              flag("default_transaction_read_only", "off"),
              only("default_with_oids", "off"),
              flag(Costs.SCANS, "on"),
              flag("escape_string_warning", "on"),
              new Setting("extra_float_digits", "1", SettingValues::floatDigits),
              new Setting(IDLE_IN_TRANSACTION, "0", SettingValues::timeout),
              new Setting(IDLE, "0", SettingValues::timeout),
              fixed("in_hot_standby", "off"),
              fixed("integer_datetimes", "on"),
              new Setting("IntervalStyle", "postgres", SettingValues::intervalStyle),
              fixed("is_superuser", "off"),
              choice(CONSISTENCY, "strong", "leased", "bounded-staleness", "snapshot", "eventual"),
              new Setting(MAX_STALENESS, "10s", SettingValues::staleness),
              new Setting(
                  Border.SETTING,
                  "",
                  value -> value.isEmpty() ? value : new DomainName(value).name()),
              flag("isochrone.dump_incomplete", "off"),
              flag("isochrone.dump_placement", "on"),
              flag(PARTIAL_COMMITS, "on"),
              flag("isochrone.plain_keys", "off"),
              flag(PUSH_DOWN, "on"),
              choice(REGIONS, "all", "local"),
              flag(Planner.REWRITE, "on"),
              new Setting("isochrone.tenants", "", name -> name),
              choice(Database.SURVIVE, "zone", "region"),
              choice(UNKNOWN_DATABASE, "default", "error"),
              new Setting(WRITE_CONCERN, "home", value -> WriteConcern.parse(value).toString()),
              flag("jit", "off"),
              choice(Triggers.ROLE, "origin", "replica", "local"),
              fixed("lc_collate", "C"),
              fixed("lc_ctype", "C"),
              only("lc_messages", "C"),
              only("lc_monetary", "C"),
              only("lc_numeric", "C"),
              only("lc_time", "C"),
              new Setting("lock_timeout", "0", SettingValues::timeout),
              fixed("max_connections", "1000"),
              fixed("max_identifier_length", Integer.toString(Names.BYTES_MAX)),
              fixed("max_index_keys", "32"),
              fixed("max_prepared_transactions", "0"),
              choice(SharedPlans.MODE, "auto", SharedPlans.CUSTOM, "force_generic_plan"),
              new Setting(Authority.ROLE, Authority.NO_ROLE, name -> name),
              flag("row_security", "on"),
              new Setting("search_path", "\"$user\", public", SettingValues::searchPath),
              fixed("server_encoding", "UTF8"),
              fixed("server_version", "15.0 (Isochrone)"),
              fixed("server_version_num", "150000"),
              new Setting(Authority.SESSION_USER, "", name -> name),
              only("standard_conforming_strings", "on"),
              new Setting("statement_timeout", "0", SettingValues::timeout),
              flag("synchronize_seqscans", "on"),
              new Setting("synchronous_commit", "on", SettingValues::synchronousCommit),
              new Setting("TimeZone", "UTC", SettingValues::timeZone),
              only(DEFERRABLE, "off"),
              choice(ISOLATION, ISOLATIONS),
              flag(READ_ONLY, "off"),
              only("transaction_timeout", "0"),
              new Setting("work_mem", "32MB", SettingValues::workMemory),
              choice("xmloption", "content", "document")),
          setting -> Ascii.toLowerCase(setting.name()));

  /** Returns the value as {@code SHOW} prints it. */
  String check(String value) {
    try {
      return normalize.apply(value);
    } catch (IllegalArgumentException e) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("invalid value for parameter \"%s\": \"%s\"", name, value)
          .withHint(String.valueOf(e.getMessage()));
    }
  }

  private static Setting flag(String name, String initial) {
    return new Setting(name, initial, value -> SettingValues.flag(value) ? "on" : "off");
  }

  /** The first choice is the default. */
  private static Setting choice(String name, String... choices) {
    return new Setting(
        name,
        choices[0],
        value -> {
          String choice = Ascii.toLowerCase(value);
          if (!List.of(choices).contains(choice)) {
            throw new IllegalArgumentException(
                "Available values: " + String.join(", ", choices) + ".");
          }
          return choice;
        });
  }

  /**
   * A setting that can be set only to its default. PostgreSQL has further values for it, which are
   * not supported.
   */
  private static Setting only(String name, String only) {
    boolean isFlag = only.equals("on") || only.equals("off");
    return new Setting(
        name,
        only,
        value -> {
          if (!Ascii.equalsIgnoreCase(only, isFlag ? flag(name, only).check(value) : value)) {
            throw SqlException.notSupported("%s other than '%s'".formatted(name, only));
          }
          return only;
        });
  }

  /** A setting that can be shown, but never set. */
  private static Setting fixed(String name, String value) {
    return new Setting(
        name,
        value,
        other -> {
          throw SqlState.CANT_CHANGE_RUNTIME_PARAM.error(
              "parameter \"%s\" cannot be changed", name);
        });
  }
}
