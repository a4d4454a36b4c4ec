package dev.isochrone.sql.access;

import dev.isochrone.model.access.Action;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.RoleDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import dev.isochrone.sql.syntax.RoleSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the roles under which a session acts, and gives the {@code Actor} that checks their
 * rights. Not thread-safe. As in PostgreSQL, each of these roles can override the one before it:
 *
 * <ol>
 *   <li>The <b>login</b> is the connection's authenticated user, or without access control the name
 *       that the client has claimed.
 *   <li>The <b>session user</b> is set by {@code SET SESSION AUTHORIZATION}.
 *   <li>The <b>outer user</b> is set by {@code SET ROLE}.
 *   <li>The <b>definer</b> is the owner of a running {@code SECURITY DEFINER} function, or another
 *       role that {@code runAs} imposes.
 * </ol>
 *
 * <p>It also records the checks that planning makes, so that a session which reuses a plan can
 * repeat them.
 */
public final class Authority {
  public static final String ROLE = "role";
  public static final String SESSION_USER = "session_authorization";
  public static final String NO_ROLE = "none";

  /**
   * What the checks and policies of a plan depend on, besides the schema.
   *
   * @param grants the version of the cluster's access policy
   * @param filtersRows the setting {@code row_security}
   * @param readsPast whether the transaction reads as of an earlier time
   */
  public record State(
      long grants,
      String sessionUser,
      String user,
      boolean isDefiner,
      boolean filtersRows,
      boolean readsPast) {}

  /**
   * A change of one of the cluster's users, such as a new password, that waits for the commit. It
   * takes place if the committed schema shows that its statement was not undone, for example by a
   * rollback to a savepoint.
   */
  private record UserChange(Predicate<Schema> isWanted, Runnable apply) {}

  /**
   * The privileges that planning has required, and the tables whose policies it has applied. A
   * session that reuses the plan must repeat both.
   */
  public record Checks(List<Permit> permits, Set<Integer> restrictedTables) {
    private Checks() {
      this(new ArrayList<>(), new HashSet<>());
    }
  }

  private record Permit(String role, SqlObject relation, Privilege privilege) {}

  private final Store store;
  private final Supplier<Schema> schema;
  private final String claimed;
  private final UnaryOperator<String> settings;
  private final List<UserChange> userChanges = new ArrayList<>();

  /** The OIDs of the tables whose row security policies the session's plans have applied. */
  private final Set<Integer> restrictedTables = new HashSet<>();

  /** Collects the checks while {@code record} runs; empty otherwise. */
  private Optional<Checks> recording = Optional.empty();

  private Optional<String> definer = Optional.empty();
  private boolean readsPast;

  /** Whether {@code runConfined} forbids functions to write at present. */
  private boolean isConfined;

  /** False inside {@code unchecked}. */
  private boolean isChecking = true;

  // These are kept while the schema and the grants stay the same.
  private @Nullable Roles roles;
  private long grants;
  private final Map<String, Actor> actors = new HashMap<>();
  private final Set<List<String>> permittedSwitches = new HashSet<>();
  private final Map<Long, String> names = new HashMap<>();

  /**
   * Creates the authority of a session.
   *
   * @param claimed the user name that the client has sent, which counts only without access control
   */
  public Authority(
      Store store, Supplier<Schema> schema, String claimed, UnaryOperator<String> settings) {
    this.store = store;
    this.schema = schema;
    this.claimed = claimed;
    this.settings = settings;
  }

  private String login() {
    return store.access().caller().map(caller -> caller.principal().toString()).orElse(claimed);
  }

  /** Refuses a role that may not connect. Returns its settings. */
  public Map<String, String> logIn() {
    RoleDefinition role = roles().definition(login());
    auditLogin(() -> {
      if (!role.has(RoleAttribute.LOGIN)) {
        throw SqlState.INVALID_AUTHORIZATION_SPECIFICATION.error(
            "role \"%s\" is not permitted to log in", login());
      }
    });
    actor(login()).require(Guarded.of(schema.get(), schema.get().database()), Privilege.CONNECT);
    return role.settings();
  }

  /** Runs a check of the login, and audits its refusal. */
  public void auditLogin(Runnable check) {
    try {
      check.run();
    } catch (SqlException e) {
      store.access().recordRefusedLogin(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  public String sessionUser() {
    return proven(settings.apply(SESSION_USER));
  }

  /**
   * Replaces the name that the client has claimed with the authenticated login. The setting {@code
   * session_authorization} begins as the claimed name, which proves nothing. Any other value comes
   * from {@code SET SESSION AUTHORIZATION}, and stays as it is.
   */
  private String proven(String user) {
    return user.equals(claimed) ? login() : user;
  }

  /** The value of {@code current_user}. */
  public String user() {
    return definer.orElseGet(this::outerUser);
  }

  /**
   * The current user outside all functions: the role of {@code SET ROLE}, or else the session user.
   */
  public String outerUser() {
    String role = settings.apply(ROLE);
    return role.equals(NO_ROLE) ? sessionUser() : role;
  }

  /** Whether this is a node's own work, which has no login, in a cluster with access control. */
  public boolean isNode() {
    return store.access().policy().isEnabled() && login().isEmpty();
  }

  public String nameIn(RoleSpec role) {
    return !role.isKeyword()
        ? role.name()
        : role.name().equals("session_user") ? sessionUser() : user();
  }

  /** The name of a role that exists. */
  public String resolve(RoleSpec role) {
    return roles().require(nameIn(role));
  }

  /** Like {@code resolve}, for a list that may have {@code PUBLIC}. */
  public List<String> resolveGrantees(List<RoleSpec> grantees) {
    return grantees.stream()
        .map(role -> role.name().equals(Acl.PUBLIC) ? Acl.PUBLIC : resolve(role))
        .toList();
  }

  public State state() {
    return new State(
        store.access().policy().version(),
        sessionUser(),
        user(),
        definer.isPresent(),
        settings.apply("row_security").equals("on"),
        readsPast);
  }

  /**
   * The roles of the present schema and grants. If either has changed, it also clears the caches
   * that were derived from the old roles. So call it before reading one of those caches.
   */
  public Roles roles() {
    Schema now = schema.get();
    long version = store.access().policy().version();
    if (roles == null || !roles.schema().equals(now) || grants != version) {
      roles = new Roles(now, store.access(), login());
      grants = version;
      actors.clear();
      permittedSwitches.clear();
      names.clear();
    }
    return roles;
  }

  public Optional<String> nameOf(long roleOid) {
    Roles all = roles();
    if (names.isEmpty()) {
      all.names().forEach(name -> names.put(Roles.oidOf(name), name));
    }
    return Optional.ofNullable(names.get(roleOid));
  }

  public Actor actor(String role) {
    Roles all = roles();
    return actors.computeIfAbsent(role, name -> new Actor(all, name));
  }

  /**
   * The actor of the current user. Fails if the session has lost the right to the role that it has
   * set.
   */
  public Actor current() {
    checkSwitch(sessionUser(), settings.apply(ROLE));
    return actor(user());
  }

  /**
   * Whether the current role may perform an action on the cluster. The login must have that action
   * as well, so no change of role adds any.
   */
  public boolean may(Action action) {
    return current().may(action) && store.access().permits(action);
  }

  /**
   * Whether the current role has the rights of another role, and the login is itself a member of
   * that role or an administrator. A role that the login has merely assumed is not enough.
   */
  public boolean actsAs(String role) {
    return current().countsAs(role)
        && (roles().memberships(login()).contains(role) || store.access().permits(Action.ADMIN));
  }

  /**
   * Checks a new value of {@link #ROLE} or {@link #SESSION_USER}, and returns whether it makes the
   * session a superuser.
   */
  public boolean onSet(String setting, String value) {
    if (definer.isPresent()) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "cannot set parameter \"%s\" within security-definer function", setting);
    }
    String user = setting.equals(ROLE) ? sessionUser() : proven(value);
    String role = setting.equals(ROLE) ? value : NO_ROLE;
    checkSwitch(user, role);
    return actor(role.equals(NO_ROLE) ? user : role).isSuperuser();
  }

  /**
   * Throws unless the login may become this session user, and that user may set this role. Only a
   * superuser may become another session user than its login, and a user may set only a role of
   * which it counts as a member. {@code role} is {@code NO_ROLE} if none is set. A success is
   * remembered until the schema or the grants change.
   */
  private void checkSwitch(String user, String role) {
    Roles all = roles();
    if (permittedSwitches.contains(List.of(user, role))) {
      return;
    }
    String wanted = role.equals(NO_ROLE) ? user : role;
    if (!all.exists(user) || !all.exists(wanted)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "role \"%s\" does not exist", all.exists(user) ? wanted : user);
    } else if (!user.equals(all.login()) && !all.isSuperuser(all.login())) {
      throw refuse("permission denied to set session authorization");
    } else if (!all.isMember(user, wanted)) {
      throw refuse("permission denied to set role \"" + role + "\"");
    }
    permittedSwitches.add(List.of(user, role));
  }

  /** Audits a refusal that concerns roles, and returns its error. */
  public SqlException refuse(String message) {
    store
        .access()
        .recordRefusal(
            user(),
            Action.ADMIN,
            new TableName(TableName.DEFAULT_NAMESPACE, StoredNames.ROLE_PREFIX));
    return SqlState.INSUFFICIENT_PRIVILEGE.error("%s", message);
  }

  /** Runs work as another role, which it can't leave. */
  public void runAs(String role, Runnable work) {
    Optional<String> before = definer;
    definer = Optional.of(role);
    try {
      work.run();
    } finally {
      definer = before;
    }
  }

  /**
   * Like {@code runAs}, but forbids functions to write if the role is another one. Their writes
   * could defer triggers, which would then fire under the outer role.
   */
  public void runConfined(String role, Runnable work) {
    boolean before = isConfined;
    isConfined |= !role.equals(user());
    try {
      runAs(role, work);
    } finally {
      isConfined = before;
    }
  }

  public boolean isConfined() {
    return isConfined;
  }

  /** Binds a query that will never run, without privileges and policies. */
  public <T> T unchecked(Supplier<T> binding) {
    boolean before = isChecking;
    isChecking = false;
    try {
      return binding.get();
    } finally {
      isChecking = before;
    }
  }

  /**
   * Runs the body of a function under the role that it must have. A {@code SECURITY DEFINER}
   * function runs as its owner. In a node's own work, any other function runs as {@code PUBLIC} and
   * can't write, unless a definer is in force already. Otherwise the function runs as the current
   * user.
   *
   * <p>This method turns the checks on again, because planning inside {@code unchecked} can call a
   * function.
   */
  public void call(UserFunction function, Runnable body) {
    boolean before = isChecking;
    isChecking = true;
    try {
      if (function.definition().isSecurityDefiner()) {
        runAs(function.object().protection().owner(), body);
      } else if (definer.isEmpty() && isNode()) {
        runConfined(Acl.PUBLIC, body); // No user's code gets the rights of a node.
      } else {
        body.run();
      }
    } finally {
      isChecking = before;
    }
  }

  public boolean isChecking() {
    return isChecking;
  }

  /**
   * Whether the catalog lists an object. As in PostgreSQL, a role from {@code CREATE ROLE}, which
   * is called declared, sees all objects. Other users see those on which they have some right: a
   * grant of the cluster ({@code store.canSee}) or, with access control, a privilege of SQL. For an
   * index or another hidden table, a privilege on the table that it belongs to (its {@code
   * visibleName}) counts too.
   */
  public boolean canSee(TableSpec table) {
    if (store.canSee(table) || roles().definition(user()).isDeclared()) {
      return true;
    }
    Actor actor = current();
    return store.access().caller().isPresent()
        && Stream.of(table.name(), table.visibleName())
            .flatMap(name -> schema.get().object(name).stream())
            .map(Guarded::of)
            .anyMatch(actor::hasAnyRight);
  }

  /** Notes that a plan of the session has the policies of a table. */
  public void onPolicy(Table table) {
    restrictedTables.add(table.oid());
    recording.ifPresent(checks -> checks.restrictedTables().add(table.oid()));
  }

  /** Requires a privilege for a plan, at least on one column. */
  public void require(Actor actor, SqlObject relation, Privilege privilege) {
    actor.requireOnColumns(relation, privilege, List.of());
    recording.ifPresent(
        checks -> checks.permits().add(new Permit(actor.name(), relation, privilege)));
  }

  /** Runs planning, which gets the object that collects its checks. */
  public <T> T record(Function<Checks, T> planning) {
    Optional<Checks> outer = recording;
    recording = Optional.of(new Checks());
    try {
      return planning.apply(recording.orElseThrow());
    } finally {
      recording = outer;
    }
  }

  /**
   * Repeats the recorded checks of a plan against the present schema. That also tells the store to
   * accept the use of its tables.
   */
  public void repeat(Checks checks) {
    for (Permit permit : checks.permits()) {
      actor(permit.role()).requireOnColumns(permit.relation(), permit.privilege(), List.of());
    }
    restrictedTables.addAll(checks.restrictedTables());
  }

  public boolean hasMetPolicies() {
    return !restrictedTables.isEmpty();
  }

  /**
   * The texts of the policies that the session's plans have applied, and of the functions that
   * their tables use. They may name settings, which a forwarded statement must then take along.
   */
  public String policyTexts() {
    Schema now = schema.get();
    List<String> texts = new ArrayList<>();
    for (SqlObject table :
        restrictedTables.stream().flatMap(oid -> now.objectWithOid(oid).stream()).toList()) {
      table.definition().policies().forEach(policy -> texts.addAll(policy.texts()));
      now.dependencies()
          .of(table)
          .forEach(edge ->
              UserFunction.of(edge.target())
                  .ifPresent(function -> texts.add(function.definition().source())));
    }
    return String.join(" ", texts);
  }

  /** Notes that the transaction reads as of an earlier time. */
  public void onReadOfPast() {
    readsPast = true;
  }

  /** Postpones a change of a user until the commit; see {@code UserChange}. */
  public void afterCommit(Predicate<Schema> isWanted, Runnable change) {
    userChanges.add(new UserChange(isWanted, change));
  }

  /**
   * Ends a transaction, and applies its changes of users if it has committed. The users of the
   * cluster are not transactional, so they change only after the commit.
   */
  public void endTransaction(boolean isCommitted) {
    readsPast = false;
    try {
      for (UserChange change : userChanges) {
        if (isCommitted && change.isWanted().test(schema.get())) {
          change.apply().run();
        }
      }
    } catch (SqlException e) {
      throw SqlState.STATEMENT_COMPLETION_UNKNOWN
          .error(
              "the transaction has committed, but the change of a user has failed: %s",
              e.getMessage())
          .withHint("Set the password or drop the role again.");
    } finally {
      userChanges.clear();
    }
  }
}
