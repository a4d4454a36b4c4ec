package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A statement that the session runs itself: transactions, settings, cursors and {@code COPY}. */
public sealed interface Control extends Statement {
  enum Isolation {
    READ_UNCOMMITTED,
    READ_COMMITTED,
    REPEATABLE_READ,
    SERIALIZABLE
  }

  /**
   * The modes of a transaction; those that the statement omits are empty.
   *
   * @param asOf the string after {@code AS OF SYSTEM TIME}
   */
  record Modes(
      Optional<Isolation> isolation,
      Optional<Boolean> isReadOnly,
      Optional<Boolean> isDeferrable,
      Optional<String> asOf) {}

  /** {@code tag} is {@code BEGIN} or {@code START TRANSACTION}. */
  record Begin(String tag, Modes modes) implements Control {}

  /** Also {@code END}. */
  record Commit(boolean isChained) implements Control {}

  /** Also {@code ABORT}. */
  record Rollback(boolean isChained) implements Control {}

  /** A block of PL/pgSQL. */
  record Do(String source) implements Control {}

  record Call(Expr.Call procedure) implements Control {}

  record Savepoint(String name) implements Control {}

  record Release(String name) implements Control {}

  record RollbackTo(String name) implements Control {}

  /** {@code SET TRANSACTION}, or {@code SET SESSION CHARACTERISTICS AS TRANSACTION}. */
  record SetModes(Modes modes, boolean isForSession) implements Control {}

  /**
   * {@code SET}. Special forms name their setting: {@code TIME ZONE} is {@code timezone}, {@code
   * NAMES} is {@code client_encoding}, {@code SCHEMA} is {@code search_path}.
   *
   * @param name in lower case
   * @param values strings, words and numbers without their quotes; none for {@code DEFAULT}
   */
  record Set(String name, List<String> values, boolean isLocal) implements Control {
    /** The values as one text. */
    public String text() {
      if (name.equals("search_path")) {
        return values.stream().map(Names::quote).collect(Collectors.joining(", "));
      } else if (values.size() > 1 && !name.equals("datestyle")) {
        throw SqlState.INVALID_PARAMETER_VALUE.error("SET %s takes only one argument", name);
      }
      return String.join(", ", values);
    }
  }

  /** Without names it is {@code SET CONSTRAINTS ALL}. */
  record SetConstraints(List<QualifiedName> names, boolean isDeferred) implements Control {}

  /** Without a name it is {@code RESET ALL}. */
  record Reset(Optional<String> name) implements Control {}

  /** Without a name it is {@code SHOW ALL}. */
  record Show(Optional<String> name) implements Control {}

  /**
   * {@code PREPARE}.
   *
   * @param text the whole {@code PREPARE} statement
   * @param body the part of the text after {@code AS}
   */
  record Prepare(
      String name, List<TypeName> parameterTypes, Statement statement, String text, String body)
      implements Control {}

  record Execute(String name, List<Expr> arguments) implements Control {}

  /** Without a name it is {@code DEALLOCATE ALL}. */
  record Deallocate(Optional<String> name) implements Control {}

  /** A cursor that moves only forward. */
  record Declare(String name, boolean isBinary, boolean isWithHold, Query query)
      implements Control {}

  /** {@code FETCH} or {@code MOVE}; the count is positive, and the largest long for {@code ALL}. */
  record Fetch(String cursor, long count, boolean isMove) implements Control {}

  /** Without a name it is {@code CLOSE ALL}. */
  record Close(Optional<String> cursor) implements Control {}

  /** {@code COPY ... FROM STDIN}. */
  record CopyIn(QualifiedName table, List<Write.Target> columns, CopyOptions options)
      implements Control {}

  /**
   * {@code COPY ... TO STDOUT}. For a table, the query selects its columns.
   *
   * @param wholeTable the table, if the statement names one without listing columns
   */
  record CopyOut(Query query, Optional<QualifiedName> wholeTable, CopyOptions options)
      implements Control {
    /** The query for these columns of the table. */
    public Query select(List<String> columns) {
      QualifiedName table = wholeTable.orElseThrow();
      return QueryParser.columnsOf(
          table,
          columns.stream().map(name -> new Write.Target(table.at(), name, List.of())).toList());
    }
  }

  /**
   * The options of {@code COPY}, with the names of the syntax in parentheses. The parser does not
   * check names or values.
   *
   * @param values such as {@code format} with {@code csv}
   * @param columns the options that take columns, such as {@code force_quote}; none for {@code *}
   */
  record CopyOptions(List<Option> values, Map<String, List<String>> columns) {}

  /** {@code what} is {@code ALL}, {@code PLANS}, {@code SEQUENCES} or {@code TEMP}. */
  record Discard(String what) implements Control {}

  /** A statement about notifications. */
  sealed interface OfChannel extends Control {}

  record Listen(String channel) implements OfChannel {}

  /** Without a channel it is {@code UNLISTEN *}. */
  record Unlisten(Optional<String> channel) implements OfChannel {}

  record Notify(String channel, String payload) implements OfChannel {}

  record Lock(List<QualifiedName> tables, LockMode mode, boolean isNoWait) implements Control {}

  /** {@code tag} is {@code VACUUM} or {@code ANALYZE}. */
  record Maintain(String tag, List<QualifiedName> tables) implements Control {}

  /** A statement that would affect only speed. It does nothing but send this notice. */
  record Ignored(String tag, String notice) implements Control {}
}
