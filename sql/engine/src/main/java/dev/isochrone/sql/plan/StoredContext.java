package dev.isochrone.sql.plan;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Multiset;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.lock.SessionLocks;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.workspace.Workspace;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a session with another schema and search path, for binding the texts that definitions
 * store, such as defaults and checks. These texts must mean the same to every session, so it also
 * resolves and prints the names of relations and types itself. It passes most other calls on to the
 * session.
 */
public class StoredContext implements Context {
  private final Context session;
  private final Schema schema;
  private final List<String> searchPath;

  /** The table that stores the texts. */
  private final Optional<SqlObject> owner;

  public StoredContext(Context session, Schema schema, List<String> searchPath) {
    this(session, schema, searchPath, Optional.empty());
  }

  public StoredContext(
      Context session, Schema schema, List<String> searchPath, Optional<SqlObject> owner) {
    this.owner = owner;
    this.session = session;
    this.schema = schema;
    this.searchPath = searchPath;
  }

  /** A view of the session that uses another transaction instead of the session's own. */
  public static StoredContext in(SqlTransaction other, Context session) {
    return new StoredContext(session, session.schema(), session.searchPath()) {
      @Override
      public SqlTransaction transaction() {
        return other;
      }
    };
  }

  /** The context of defaults and checks. */
  public static StoredContext of(Context session) {
    return new StoredContext(session, session.schema(), List.of(Schema.PUBLIC));
  }

  /**
   * The context of the defaults and checks of one table. They keep the default collation under
   * which the table was made.
   */
  public static StoredContext of(Context session, Table table) {
    return new StoredContext(
        session, session.schema(), List.of(Schema.PUBLIC), Optional.of(table.object()));
  }

  /**
   * The default collation: that of the owner, or else that of this context's schema. Without an
   * owner it is empty if the session's is, which is so during an upgrade, while all text is C.
   */
  @Override
  public Optional<Collation> collation() {
    return owner
        .map(table -> table.definition().defaultCollation())
        .or(() -> session.collation().map(any -> schema.collation()));
  }

  @Override
  public boolean isForDefinitions() {
    return true;
  }

  @Override
  public Schema schema() {
    return schema;
  }

  @Override
  public List<String> searchPath() {
    return searchPath;
  }

  /**
   * Finds a relation by its name in this context's schema and search path. The session resolves all
   * else: other kinds of objects, OIDs that are written as numbers, and names beginning with {@code
   * pg_} that no user's relation has, because these may be tables of the catalog.
   */
  @Override
  public long oidOf(int regTypeOid, String name) {
    if (regTypeOid == Types.REGCLASS.oid() && !CharMatcher.inRange('0', '9').matchesAllOf(name)) {
      QualifiedName parsed = Parser.name(name);
      for (String candidate : parsed.schema().map(List::of).orElse(searchPath)) {
        Optional<Relation> found = schema.relation(candidate, parsed.name());
        if (found.isPresent()) {
          return found.get().oid();
        }
      }
      if (!parsed.toString().startsWith("pg_")) {
        throw SqlState.UNDEFINED_TABLE.error("relation \"%s\" does not exist", parsed);
      }
    }
    return session.oidOf(regTypeOid, name);
  }

  @Override
  public String nameOf(int regTypeOid, long oid) {
    Optional<SqlObject> owner = schema.objectWithOid((int) oid);
    if (regTypeOid == Types.REGTYPE.oid() && owner.isPresent()) {
      // The OID belongs to a user's type or to an extension. The types of an extension are built
      // in, and have names of their own. If the OID is not that of the type itself, it is that of
      // its array type.
      Optional<Type> ofExtension =
          Types.withOid((int) oid).map(type -> type.element().orElse(type));
      return SqlObject.textOf(
              Mention.Kind.TYPE,
              owner.get().schema(),
              ofExtension.map(Type::name).orElse(owner.get().name()))
          + (oid == ofExtension.map(Type::oid).orElse(owner.get().oid()) ? "" : "[]");
    }
    return schema
        .relation((int) oid)
        .filter(relation -> regTypeOid == Types.REGCLASS.oid())
        .map(relation -> SqlObject.textOf(relation.schema(), relation.name()))
        .orElseGet(() -> session.nameOf(regTypeOid, oid));
  }

  @Override
  public Workspace workspace() {
    return session.workspace();
  }

  @Override
  public Functions functions() {
    return session.functions();
  }

  @Override
  public Variables variables() {
    return session.variables();
  }

  @Override
  public Optional<SqlObject> owner() {
    return owner;
  }

  @Override
  public Store store() {
    return session.store();
  }

  @Override
  public SqlTransaction transaction() {
    return session.transaction();
  }

  @Override
  public SessionActivity activity() {
    return session.activity();
  }

  @Override
  public SessionLocks locks() {
    return session.locks();
  }

  @Override
  public Authority authority() {
    return session.authority();
  }

  @Override
  public boolean hasAuthority() {
    return session.hasAuthority();
  }

  @Override
  public String user() {
    return session.user();
  }

  @Override
  public Optional<String> setting(String name) {
    return session.setting(name);
  }

  @Override
  public Map<String, String> settings() {
    return session.settings();
  }

  @Override
  public void set(String name, @Nullable String value, boolean isLocal) {
    session.set(name, value, isLocal);
  }

  @Override
  public void notice(SqlException notice) {
    session.notice(notice);
  }

  @Override
  public Multiset<Integer> sequenceUses() {
    return session.sequenceUses();
  }

  @Override
  public Map<Integer, Long> currentValues() {
    return session.currentValues();
  }

  @Override
  public Optional<Sample> sample(Table table) {
    return session.sample(table);
  }

  @Override
  public Memory memory() {
    return session.memory();
  }

  @Override
  public Styles styles() {
    return session.styles();
  }

  @Override
  public ZoneId timeZone() {
    return session.timeZone();
  }

  @Override
  public Instant transactionStart() {
    return session.transactionStart();
  }

  @Override
  public Instant statementStart() {
    return session.statementStart();
  }

  @Override
  public Instant now() {
    return session.now();
  }

  @Override
  public long nextTimeStep() {
    return session.nextTimeStep();
  }

  @Override
  public long random() {
    return session.random();
  }

  @Override
  public void checkCancelled() {
    session.checkCancelled();
  }
}
