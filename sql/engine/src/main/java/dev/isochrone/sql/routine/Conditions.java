package dev.isochrone.sql.routine;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Pl;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Raises, matches and describes the errors of PL/pgSQL. */
final class Conditions {
  private static final int MESSAGE_CHARACTERS_MAX = 16 << 20;

  private Conditions() {}

  /**
   * Runs a {@code RAISE}. The user's error code is only shown to clients and handlers. The engine
   * itself acts on the {@code SqlState} that belongs to the level of the {@code RAISE}. So a raised
   * 40001 (serialization failure) does not make its statement run again.
   */
  static void raise(Pl.Raise raise, Evaluator values) {
    Map<String, String> options = new HashMap<>();
    raise
        .options()
        .forEach((name, value) ->
            options.put(
                name,
                values.text(value).orElseThrow(() -> Evaluator.isNull("an option of RAISE"))));
    SqlState state =
        switch (raise.level()) {
          case "exception" -> SqlState.RAISE_EXCEPTION;
          case "warning" -> SqlState.WARNING;
          default -> SqlState.SUCCESSFUL_COMPLETION;
        };
    String condition = Objects.requireNonNullElse(options.remove("errcode"), state.code());
    SqlException raised =
        state
            .error(
                "%s",
                raise.message().isEmpty()
                    ? Objects.requireNonNullElse(options.remove("message"), condition)
                    : message(raise, values))
            .withCode(SqlState.codeOf(condition));
    options.forEach(
        (name, text) -> raised.with(SqlException.Field.valueOf(Ascii.toUpperCase(name)), text));
    switch (raise.level()) {
      case "exception" -> throw raised;
      case "debug", "log" -> {} // The log of a node has no values.
      default -> values.runner().context().notice(raised);
    }
  }

  private static String message(Pl.Raise raise, Evaluator values) {
    StringBuilder message = new StringBuilder(raise.message().get(0));
    for (int i = 0; i < raise.arguments().size(); i++) {
      message
          .append(values.text(raise.arguments().get(i)).orElse("<NULL>"))
          .append(raise.message().get(i + 1));
      if (message.length() > MESSAGE_CHARACTERS_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "a message has at most %s characters", MESSAGE_CHARACTERS_MAX);
      }
    }
    return message.toString();
  }

  /**
   * Whether a handler catches an error: by its code, by the code of its class, or by {@code
   * OTHERS}.
   */
  static boolean handles(Pl.Handler handler, SqlException error) {
    List<String> conditions = handler.conditions();
    String code = error.code();
    return conditions.contains(code)
        || conditions.contains(code.substring(0, 2) + "000")
        || (conditions.contains("others")
            && !code.equals(SqlState.ASSERT_FAILURE.code())
            && !code.equals(SqlState.QUERY_CANCELED.code()));
  }

  /** An item of {@code GET STACKED DIAGNOSTICS}. */
  static String describe(SqlException error, String item) {
    return switch (item) {
      case "returned_sqlstate" -> error.code();
      case "message_text" -> String.valueOf(error.getMessage());
      case "pg_exception_context" -> error.fields().getOrDefault(SqlException.Field.WHERE, "");
      default ->
          error
              .fields()
              .getOrDefault(
                  SqlException.Field.valueOf(
                      Ascii.toUpperCase(item.replace("pg_exception_", "").replace("_name", ""))),
                  "");
    };
  }
}
