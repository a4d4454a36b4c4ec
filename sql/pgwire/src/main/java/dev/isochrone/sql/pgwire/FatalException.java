package dev.isochrone.sql.pgwire;

import dev.isochrone.sql.error.SqlException;

/**
 * An error that ends the connection. The connection's thread catches it, tells the client the
 * error, and then closes the connection.
 */
final class FatalException extends RuntimeException {
  private final SqlException error;

  FatalException(SqlException error) {
    super(
        error.state().code(),
        null,
        /* enableSuppression= */ false,
        /* writableStackTrace= */ false);
    this.error = error;
  }

  SqlException error() {
    return error;
  }
}
