package dev.isochrone.sql.plan;

import com.google.common.collect.Multiset;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.workspace.Workspace;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The session, as its statements see it while they are bound, planned and run. Work without a
 * client has a context too.
 */
public interface Context extends Environment {
  Store store();

  /** The schema with the changes of the current transaction. */
  Schema schema();

  /**
   * What the open transaction keeps at this node until it commits, such as its DDL, and the
   * session's temporary tables.
   */
  Workspace workspace();

  Functions functions();

  default boolean isInUtc() {
    return timeZone().normalized().equals(ZoneOffset.UTC);
  }

  /** The variables of a function that the statement which is being planned can name. */
  default Variables variables() {
    return Variables.NONE;
  }

  /**
   * Present while a statement is planned for the cache of plans, with parameters in place of its
   * literals.
   */
  default Optional<Template> template() {
    return Optional.empty();
  }

  /** The table whose stored texts, such as defaults and checks, are being bound. */
  default Optional<SqlObject> owner() {
    return Optional.empty();
  }

  /** The current transaction, which begins with its first use. */
  SqlTransaction transaction();

  List<String> searchPath();

  /** Whether it binds texts that definitions store, such as defaults. */
  default boolean isForDefinitions() {
    return false;
  }

  /** The search path without {@code pg_temp}, unless the setting names that. */
  default List<String> explicitSearchPath() {
    return searchPath();
  }

  /** The default collation. Empty during an upgrade, while all text is C. */
  default Optional<Collation> collation() {
    return store().isOn(FormatFeature.SQL_OBJECTS)
        ? Optional.of(schema().collation())
        : Optional.empty();
  }

  /** The name under which the session has connected. */
  String user();

  /** Checks the session's privileges. */
  Authority authority();

  /** False while the expressions of an index are bound or computed. */
  default boolean hasAuthority() {
    return true;
  }

  SessionActivity activity();

  SessionLocks locks();

  /** Notes that the statement that is being planned must lock a table before each run. */
  default void needLock(Table table, LockMode mode) {}

  Optional<String> setting(String name);

  Map<String, String> settings();

  /** Changes a setting; if it is local, until the transaction ends. Null resets it. */
  void set(String name, @Nullable String value, boolean isLocal);

  void notice(SqlException notice);

  /** The last value that the session got from each sequence, by its OID. */
  Map<Integer, Long> currentValues();

  /** Has the OID of a sequence once for each value that the statement got from it. */
  Multiset<Integer> sequenceUses();

  /**
   * Takes the next value of a sequence that the gateway has drawn ahead, for a statement that it
   * may forward to another region. Empty if it has drawn none.
   */
  default Optional<Long> takeDrawnId(Sequence sequence) {
    return Optional.empty();
  }

  /**
   * Returns the listener for the statement's first search for rows. The search calls it if all rows
   * seem to be in one other region. The listener may throw to end the run, so that the statement
   * can be forwarded there.
   */
  default Consumer<Region> takeHomeListener() {
    return home -> {};
  }

  /** A recent sample. Empty unless this region has all rows, and the user may read them. */
  Optional<Sample> sample(Table table);

  /** The memory of the statement that is starting. */
  Memory memory();
}
