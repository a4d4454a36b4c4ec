package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.type.Environment;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The other end of a session. Its calls block while the client is slow. By default it takes only
 * rows.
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
