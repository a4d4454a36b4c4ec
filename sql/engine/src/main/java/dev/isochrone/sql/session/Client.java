package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.type.Environment;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The other end of a session of SQL, to which the session sends rows and notices, and with which it
 * exchanges the data of {@code COPY}. Its calls block while the client is slow. An implementation
 * needs only {@code row}; the other methods do nothing by default.
 */
public interface Client {
  /** Sends a row, which may have further elements after its columns. */
  void row(
      @Nullable Object[] row, List<ResultColumn> columns, Formats formats, Environment environment);

  default void notice(SqlException notice, boolean isWarning) {}

  default void beginCopyIn(boolean isBinary, int columns) {}

  /** The next bytes of a {@code COPY FROM}; empty at their end. */
  default Optional<byte[]> readCopyData() {
    return Optional.empty();
  }

  default void beginCopyOut(boolean isBinary, int columns) {}

  default void writeCopyData(byte[] data) {}

  default void endCopyOut() {}
}
