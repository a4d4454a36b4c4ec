package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.type.Environment;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The other end of a session. Its calls block while the client is slow. */
public interface Client {
  /** Sends a row, which may have further elements after its columns. */
  void row(
      @Nullable Object[] row, List<ResultColumn> columns, Formats formats, Environment environment);

  void notice(SqlException notice, boolean isWarning);

  void beginCopyIn(boolean isBinary, int columns);

  /** The next bytes of a {@code COPY FROM}; empty at their end. */
  Optional<byte[]> readCopyData();

  void beginCopyOut(boolean isBinary, int columns);

  void writeCopyData(byte[] data);

  void endCopyOut();
}
