package dev.isochrone.sql.catalog;

import com.google.common.base.Ascii;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.function.SearchFunctions;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Keywords;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.SqlArray;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The functions that tell about the session and the server. */
final class SessionFunctions {
  private static final long UTF8 = 6;

  private SessionFunctions() {}

  static void define(Overloads functions) {
    for (String name : List.of("current_user", "current_role", "user")) {
      functions.scalar(name + "() name", call -> context(call).authority().user());
    }
    functions.scalar("session_user() name", call -> context(call).authority().sessionUser());
    functions.scalar("current_database() name", call -> context(call).schema().database().name());
    functions.scalar("current_catalog() name", call -> context(call).schema().database().name());
    functions.scalar(
        "current_region() text", call -> context(call).store().userRegion().toString());
    functions.scalar("home_region(regclass, text) text", SessionFunctions::homeRegion);
    functions.scalar(
        "current_schema() name",
        call -> Visible.of(call).path(/* withImplicit= */ false).stream().findFirst().orElse(null));
    functions.scalar(
        "current_schemas(bool) name[]",
        call -> SqlArray.of(new DumpForm(Visible.of(call)).path(call.get(0))));
    SearchFunctions.defineForSession(functions, call -> setting(call, SearchFunctions.SETTING));
    functions.scalar("version() text", SessionFunctions::version);
    functions.scalar("current_setting(text) text", call -> setting(call, call.text(0)));
    functions.scalar(
        "current_setting(text, bool) text",
        call ->
            call.<Boolean>get(1)
                ? context(call).setting(call.text(0)).orElse(null)
                : setting(call, call.text(0)));
    functions.scalar("set_config(text, text, bool) text nonstrict volatile", SessionFunctions::set);
    defineReplication(functions);
    functions.scalar(
        "pg_my_temp_schema() oid",
        call -> (long) Visible.of(call).namespace(QualifiedName.TEMPORARY));
    functions.add("pg_is_other_temp_schema(oid) bool", (Long schema) -> false);
    functions.scalar("getdatabaseencoding() name", call -> "UTF8");
    functions.scalar("pg_client_encoding() name", call -> setting(call, "client_encoding"));
    functions.add("pg_encoding_to_char(int4) name", (Long code) -> code == UTF8 ? "UTF8" : "");
    functions.add(
        "pg_char_to_encoding(name) int4",
        (String name) -> Ascii.equalsIgnoreCase(name, "UTF8") ? UTF8 : -1);

    functions.generator(
        "pg_get_keywords() (word text, catcode char, barelabel bool)",
        call -> Keywords.CATEGORIES.entrySet().stream().map(SessionFunctions::keyword).iterator());
  }

  private static Context context(FunctionCall call) {
    return (Context) call.environment();
  }

  /** The region that serves a home of a table now. Null if the table has no such home. */
  private static @Nullable String homeRegion(FunctionCall call) {
    return (Visible.of(call).entry(call.<Long>get(0)).flatMap(RelationEntry::relation).orElse(null)
                instanceof Table table
            && table.locality().filter(own -> own.homes().contains(call.text(1))).isPresent())
        ? context(call).store().homes(table.spec(), Optional.of(Key.of(call.text(1)))).stream()
            .map(Region::name)
            .findFirst()
            .orElse(null)
        : null;
  }

  /** Clients look for the word PostgreSQL, and the number after it. */
  private static String version(FunctionCall call) {
    return "PostgreSQL " + setting(call, "server_version") + " on Isochrone";
  }

  private static String setting(FunctionCall call, String name) {
    return context(call)
        .setting(name)
        .orElseThrow(() ->
            SqlState.UNDEFINED_OBJECT.error("unrecognized configuration parameter \"%s\"", name));
  }

  private static String set(FunctionCall call) {
    if (call.orNull(0) == null) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("SET requires parameter name");
    }
    context(call).set(call.text(0), (String) call.orNull(1), Boolean.TRUE.equals(call.orNull(2)));
    return setting(call, call.text(0));
  }

  private static List<Object> keyword(Map.Entry<String, Keywords.Category> keyword) {
    String word = keyword.getKey();
    return List.of(word, keyword.getValue().name().substring(0, 1), Keywords.isBareLabel(word));
  }

  /**
   * Monitoring programs name positions of PostgreSQL's log in queries of the empty views of
   * replication. No position would be true here, so these functions fail once they run.
   */
  private static void defineReplication(Overloads functions) {
    functions.scalar("pg_is_in_recovery() bool", call -> false);
    for (String signature :
        List.of(
            "pg_current_wal_lsn() text",
            "pg_lsn(text) text",
            "pg_wal_lsn_diff(text, text) numeric")) {
      functions.scalar(
          signature + " volatile",
          call -> {
            throw SqlException.notSupported("positions in PostgreSQL's log");
          });
    }
  }
}
