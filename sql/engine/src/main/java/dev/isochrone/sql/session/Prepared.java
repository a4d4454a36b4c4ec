package dev.isochrone.sql.session;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Parsed;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A parsed statement with its plan. The plan is replaced when its {@code Basis} changes, for
 * example after DDL. The types of the parameters never change, nor do the columns once a client
 * knows them.
 *
 * <p>Texts that differ only in their literals have the same <b>shape</b>, such as {@code id = 7}
 * and {@code id = 8}. They can use one <b>shared plan</b>, which has parameters in place of those
 * literals.
 */
public final class Prepared {
  /**
   * What planning a statement yields.
   *
   * @param command the executable plan of a query, write or call, also within {@code DECLARE} or
   *     {@code COPY}
   * @param expiry when the table samples that the planner has used expire; empty if it has used
   *     none
   * @param travel whether to run it at the region's leader. All sessions with this plan share it
   */
  record Plan(
      List<Type> parameterTypes,
      Optional<List<ResultColumn>> columns,
      Optional<Command> command,
      List<NamedLock> locks,
      boolean isOneRead,
      Optional<TimeLimit> expiry,
      Travel travel) {}

  /**
   * What a plan depends on. Schemas are equal only if they are the same object.
   *
   * @param rewrite the setting {@code isochrone.rewrite}, which lets the planner rewrite queries
   */
  record Basis(
      Schema schema,
      List<String> searchPath,
      Optional<String> rewrite,
      boolean isInUtc,
      Authority.State roles) {}

  private final String text;
  private Optional<Parsed> parsed;

  /**
   * The values of the literals that a shared plan has turned into parameters. The client sees none
   * of those parameters.
   */
  private Object[] literals = {};

  private Plan plan;
  private Basis basis;

  /**
   * Extracts the part of a column that no later plan may change. Empty while the columns may still
   * change freely.
   */
  private Optional<Function<ResultColumn, String>> fixedPart = Optional.empty();

  Prepared(String text, Optional<Parsed> parsed, Plan plan, Basis basis) {
    this.text = text;
    this.parsed = parsed;
    this.plan = plan;
    this.basis = basis;
  }

  public String text() {
    return text;
  }

  public List<Type> parameterTypes() {
    return hasLiterals() ? List.of() : plan.parameterTypes();
  }

  boolean hasLiterals() {
    return literals.length > 0;
  }

  /** The parameters of its plan, given those of the client. */
  @Nullable Object[] parameters(@Nullable Object[] given) {
    return hasLiterals() ? literals : given;
  }

  /** Empty if it returns no rows. */
  public Optional<List<ResultColumn>> columns() {
    return plan.columns();
  }

  /** Empty if the text has no statement. */
  Optional<Statement> statement() {
    return parsed.map(Parsed::statement);
  }

  Optional<Parsed> findParsed() {
    return parsed;
  }

  /** Its text must have a statement. */
  Parsed parsed() {
    return parsed.orElseThrow();
  }

  /** The table locks that its command needs. */
  List<NamedLock> locks() {
    return plan.locks();
  }

  /**
   * Whether it may write or lock rows. A statement without a command, such as {@code DO} or {@code
   * EXECUTE}, may run any other statement, so it counts as well.
   */
  boolean mayLockRows() {
    return plan.command().map(Command::isWrite).orElse(true);
  }

  /** Whether it is a query or write of tables, or runs a prepared statement. */
  boolean mayUseRows() {
    return !plan.locks().isEmpty() || parsed().statement() instanceof Control.Execute;
  }

  /** Whether it only gets rows by their keys, once. */
  boolean isOneRead() {
    return plan.isOneRead();
  }

  Travel travel() {
    return plan.travel();
  }

  /**
   * Creates a statement that shares this plan, for another text of the same shape. Planning the
   * copy again does not affect this statement.
   */
  Prepared copy(String ownText, Object[] ownLiterals) {
    Prepared copy = new Prepared(ownText, parsed, plan, basis);
    copy.literals = ownLiterals;
    return copy;
  }

  Optional<Command> findCommand() {
    return plan.command();
  }

  Command command() {
    return plan.command().orElseThrow();
  }

  /**
   * Whether the plan can still be used. A plan with columns but no command ({@code FETCH}, {@code
   * EXECUTE}, {@code SHOW}) never can: its columns may depend on a cursor or another statement, and
   * planning it costs nothing.
   */
  boolean isCurrent(Basis now) {
    return basis.equals(now)
        && plan.expiry().filter(TimeLimit::isExpired).isEmpty()
        && (plan.command().isPresent() || plan.columns().isEmpty());
  }

  Basis basis() {
    return basis;
  }

  boolean isPlannedFor(Schema schema) {
    return basis.schema().equals(schema);
  }

  /** From now on, a plan with other columns is an error. */
  void fixColumns() {
    fixedPart =
        Optional.of(
            column -> column.type().oid() + " " + column.type().modifier() + " " + column.name());
  }

  /**
   * From now on, a plan with other column names is an error, but the types may change. That suits a
   * function, which converts its results, and takes them by position.
   */
  void fixColumnNames() {
    fixedPart = Optional.of(ResultColumn::name);
  }

  /**
   * Replaces the plan. The new plan must have the statement's literals as constants, and not as
   * parameters.
   */
  void replace(Optional<Parsed> statement, Plan next, Basis now) {
    requireColumns(next.columns());
    parsed = statement;
    literals = new Object[0];
    plan = next;
    basis = now;
  }

  /** Throws if these columns differ from the statement's own columns in their fixed part. */
  void requireColumns(Optional<List<ResultColumn>> others) {
    if (fixedPart.filter(part -> !shape(others, part).equals(shape(columns(), part))).isPresent()) {
      // Drivers prepare the statement again if they see this state and routine.
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error("cached plan must not change result type")
          .with(SqlException.Field.ROUTINE, "RevalidateCachedQuery");
    }
  }

  private static Optional<List<String>> shape(
      Optional<List<ResultColumn>> columns, Function<ResultColumn, String> part) {
    return columns.map(all -> all.stream().map(part).toList());
  }
}
