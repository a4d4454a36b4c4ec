package dev.isochrone.sql.plan;

import com.google.common.collect.Multiset;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.workspace.Workspace;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The context of immutable expressions, such as those of indexes. It uses UTC and the collation C,
 * and throws if an expression asks for anything of a session.
 */
public record FixedContext(Runnable onCheck) implements Context {
  public static final FixedContext UNCANCELLED = new FixedContext(() -> {});

  @Override
  public void checkCancelled() {
    onCheck.run();
  }

  @Override
  public ZoneId timeZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Optional<Collation> collation() {
    return Optional.of(Collation.C.asDefault());
  }

  @Override
  public Memory memory() {
    return Memory.withoutFile();
  }

  @Override
  public Workspace workspace() {
    throw noSession();
  }

  @Override
  public Functions functions() {
    throw noSession();
  }

  @Override
  public Store store() {
    throw noSession();
  }

  @Override
  public SqlTransaction transaction() {
    throw noSession();
  }

  @Override
  public Authority authority() {
    throw noSession();
  }

  @Override
  public boolean hasAuthority() {
    return false;
  }

  @Override
  public String user() {
    throw noSession();
  }

  @Override
  public SessionActivity activity() {
    throw noSession();
  }

  @Override
  public SessionLocks locks() {
    throw noSession();
  }

  @Override
  public Optional<String> setting(String name) {
    throw noSession();
  }

  @Override
  public Map<String, String> settings() {
    throw noSession();
  }

  @Override
  public void set(String name, @Nullable String value, boolean isLocal) {
    throw noSession();
  }

  @Override
  public void notice(SqlException notice) {
    throw noSession();
  }

  @Override
  public Multiset<Integer> sequenceUses() {
    throw noSession();
  }

  @Override
  public Map<Integer, Long> currentValues() {
    throw noSession();
  }

  @Override
  public Optional<Sample> sample(Table table) {
    throw noSession();
  }

  @Override
  public Instant transactionStart() {
    throw noSession();
  }

  @Override
  public Instant statementStart() {
    throw noSession();
  }

  @Override
  public Instant now() {
    throw noSession();
  }

  @Override
  public long random() {
    throw noSession();
  }

  @Override
  public long oidOf(int regTypeOid, String name) {
    throw noSession();
  }

  @Override
  public String nameOf(int regTypeOid, long oid) {
    throw noSession();
  }

  @Override
  public Schema schema() {
    throw noSession();
  }

  @Override
  public List<String> searchPath() {
    throw noSession();
  }

  private static SqlException noSession() {
    return SqlState.INVALID_OBJECT_DEFINITION.error("an index can't depend on the session");
  }
}
