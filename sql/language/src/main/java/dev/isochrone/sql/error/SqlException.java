package dev.isochrone.sql.error;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The failure of a statement, as its client sees it. It can quote values, so it is never logged.
 */
public final class SqlException extends RuntimeException {
  /** The optional parts of an error. */
  public enum Field {
    DETAIL,
    HINT,
    WHERE,
    SCHEMA,
    TABLE,
    COLUMN,
    CONSTRAINT,
    ROUTINE
  }

  private final SqlState state;
  private final EnumMap<Field, String> fields = new EnumMap<>(Field.class);
  private int position = -1;
  private String code;
  private transient Optional<Refusal> refusal = Optional.empty();

  SqlException(SqlState state, String message) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.state = state;
    this.code = state.code();
  }

  /** The error for something that PostgreSQL can do and we can't. */
  public static SqlException notSupported(String what) {
    return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "not supported: " + what);
  }

  public SqlState state() {
    return state;
  }

  /**
   * The SQLSTATE that the client sees. It is that of {@code state}, unless {@code withCode} has
   * replaced it, as for a user's function that raises a code of its choice. So the engine must
   * decide by {@code state}, which tells what has really happened.
   */
  public String code() {
    return code;
  }

  @CanIgnoreReturnValue
  public SqlException withCode(String raised) {
    code = raised;
    return this;
  }

  /** Removes the position, for an error in another text than the client's. */
  @CanIgnoreReturnValue
  public SqlException withoutPosition() {
    position = -1;
    return this;
  }

  /** Whether the values of rows have caused it, and not the transaction or the cluster. */
  public boolean isOfData() {
    return state.code().startsWith("2");
  }

  /**
   * Whether it is a serialization failure (40001) that an immediate retry with a new snapshot may
   * avoid. It is false if the refusal behind it is of another kind, or asks for a pause.
   */
  public boolean isConflict() {
    return state == SqlState.SERIALIZATION_FAILURE
        && refusal
            .map(cause -> cause.kind() == RefusalKind.READ_AGAIN && cause.retryAfter().isZero())
            .orElse(true);
  }

  public Map<Field, String> fields() {
    return Collections.unmodifiableMap(fields);
  }

  /** The index of the cause in the statement's text. */
  public OptionalInt position() {
    return position < 0 ? OptionalInt.empty() : OptionalInt.of(position);
  }

  /** Sets the position, unless there is one: the innermost cause counts. */
  @CanIgnoreReturnValue
  public SqlException at(int index) {
    position = position < 0 ? index : position;
    return this;
  }

  @CanIgnoreReturnValue
  public SqlException with(Field field, String text) {
    fields.put(field, text);
    return this;
  }

  @CanIgnoreReturnValue
  public SqlException causedBy(Refusal cause) {
    refusal = Optional.of(cause);
    return this;
  }

  /** The refusal of the cluster that this error stands for. */
  public Optional<Refusal> refusal() {
    return refusal;
  }

  @CanIgnoreReturnValue
  public SqlException withDetail(String detail) {
    return with(Field.DETAIL, detail);
  }

  @CanIgnoreReturnValue
  public SqlException withHint(String hint) {
    return with(Field.HINT, hint);
  }
}
