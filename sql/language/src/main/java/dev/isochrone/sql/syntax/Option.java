package dev.isochrone.sql.syntax;

import java.util.regex.Pattern;

/**
 * An option of a table, an index or {@code COPY}.
 *
 * @param at its position in the statement's text, for errors
 * @param value a string, word or number as text; {@code true} if the option stands alone
 */
public record Option(int at, String name, String value) {
  /** PostgreSQL's options that only tune its storage or speed. They have no effect here. */
  private static final Pattern FOR_SPEED =
      Pattern.compile(
          "fillfactor|(toast\\.)?(autovacuum|log_autovacuum|vacuum)_\\w+|toast_tuple_target|parallel_workers|deduplicate_items|fastupdate|gin_pending_list_limit|pages_per_range|autosummarize|buffering|user_catalog_table|oids");

  public boolean isForSpeed() {
    return FOR_SPEED.matcher(name).matches();
  }
}
