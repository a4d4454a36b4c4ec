package dev.isochrone.sql.fragment;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Styles;
import java.time.Instant;
import java.time.ZoneId;

/**
 * The part of a session's environment that is available away from the session's thread, above all
 * to a fragment: the part of a query's plan that runs at a partition. Asking it for anything else,
 * such as the present time, fails.
 *
 * @param styles the session's settings for the text of dates, intervals and bytes
 * @param onCheck runs at each check for cancellation, and throws to stop the work
 */
public record Surroundings(
    ZoneId timeZone, Styles styles, Instant transactionStart, Runnable onCheck)
    implements Environment {
  public static Surroundings of(Environment session) {
    return new Surroundings(
        session.timeZone(), session.styles(), session.transactionStart(), () -> {});
  }

  public boolean hasSettingsOf(Environment session) {
    return timeZone.equals(session.timeZone()) && styles.equals(session.styles());
  }

  @Override
  public void checkCancelled() {
    onCheck.run();
  }

  @Override
  public Instant statementStart() {
    throw onlyAtGateway();
  }

  @Override
  public Instant now() {
    throw onlyAtGateway();
  }

  @Override
  public long random() {
    throw onlyAtGateway();
  }

  @Override
  public long oidOf(int regTypeOid, String name) {
    throw onlyAtGateway();
  }

  @Override
  public String nameOf(int regTypeOid, long oid) {
    throw onlyAtGateway();
  }

  private static SqlException onlyAtGateway() {
    return SqlException.notSupported("this expression at a partition").withHint(Fragment.HINT);
  }
}
