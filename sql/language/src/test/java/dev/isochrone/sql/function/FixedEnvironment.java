package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Environment;
import java.time.Instant;
import java.time.ZoneId;

/** A session whose clock stands still, and which knows no objects. */
record FixedEnvironment(ZoneId timeZone, Instant now) implements Environment {
  @Override
  public Instant transactionStart() {
    return now;
  }

  @Override
  public Instant statementStart() {
    return now;
  }

  @Override
  public long random() {
    return -1;
  }

  @Override
  public void checkCancelled() {}

  @Override
  public long oidOf(int regTypeOid, String name) {
    throw SqlException.notSupported("names of objects");
  }

  @Override
  public String nameOf(int regTypeOid, long oid) {
    throw SqlException.notSupported("names of objects");
  }
}
