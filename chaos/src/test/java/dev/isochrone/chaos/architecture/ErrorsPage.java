package dev.isochrone.chaos.architecture;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.zone.sql.SqlErrors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Generates {@code docs/reference/errors.md} from the refusal codes. */
final class ErrorsPage {
  private ErrorsPage() {}

  static String text() {
    return """
    # Errors

    Mistakes in SQL get PostgreSQL's errors. This page lists the **refusals**: the errors that come from the cluster itself, in any
    interface. They are grouped by what the client can do. A refused request has no effect, except in the group [UNKNOWN](#unknown).
    The page is generated from `RefusalCode`, whose numbers are never reused.
    """
        + inSql()
        + "\n"
        + Arrays.stream(RefusalKind.values())
            .map(ErrorsPage::section)
            .collect(Collectors.joining("\n"));
  }

  private static String inSql() {
    SortedMap<String, List<String>> byState = new TreeMap<>();
    for (RefusalCode code : RefusalCode.values()) {
      byState
          .computeIfAbsent(
              SqlErrors.of(Refusal.of(code, "")).state().code(), any -> new ArrayList<>())
          .add("`" + code + "`");
    }
    return
"""

## In SQL

The error's detail has the code, and its hint says what to do. If the cause may pass, the node has already retried for ten seconds.
After `40001` or `40P01`, run the transaction again. **After `40003` it may have committed**, so check before you repeat it.

| SQLSTATE | codes |
|---|---|
"""
        + byState.entrySet().stream()
            .map(each ->
                "| `%s` | %s |\n".formatted(each.getKey(), String.join(", ", each.getValue())))
            .collect(Collectors.joining());
  }

  private static String section(RefusalKind kind) {
    String rows =
        Arrays.stream(RefusalCode.values())
            .filter(code -> code.kind() == kind)
            .map(ErrorsPage::row)
            .collect(Collectors.joining());
    return """
    ## %s

    %s

    | number | code | meaning | what to do |
    |---|---|---|---|
    %s\
    """
        .formatted(kind, sentence(kind), rows);
  }

  private static String row(RefusalCode code) {
    return "| %s | `%s` | %s | %s |\n"
        .formatted(code.number(), code, code.meaning(), code.nextStep());
  }

  private static String sentence(RefusalKind kind) {
    return switch (kind) {
      case ELSEWHERE ->
          "The request has no effect. Send it to the endpoint that the refusal names.";
      case LATER -> "The request has no effect. Try again after the delay that the refusal gives.";
      case READ_AGAIN -> "The request has no effect. Read the row, then decide again.";
      case NEVER -> "The request has no effect, and repeating it can't succeed.";
      case UNKNOWN ->
          "The request may have taken effect, or may still do so; some codes say that it has. Repeat it"
              + " only in a write session, which applies it once.";
    };
  }
}
