package dev.isochrone.zone.sql;

import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.BuiltInRole;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreAccess;
import dev.isochrone.sql.store.StoreAccess.Coverage;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The users and grants of the cluster, as SQL uses them for one caller. Its changes block.
 *
 * <p>SQL has its own privileges beside the cluster's grants. To <b>vouch</b> for a table lets this
 * connection use it without a grant, so that only the SQL engine checks who may do what.
 *
 * <p>Checks and audit events name a call of gRPC, such as {@code Data/Put}, so this class gives
 * SQL's actions the names of similar calls. The {@code prepare} methods only check a change, and
 * return a {@code Runnable} that makes it.
 */
record NodeAccess(SchemaGrants schema, DirectoryChanges changes, Waiter waiter)
    implements StoreAccess {
  private Caller own() {
    return schema.grants().caller();
  }

  @Override
  public AccessPolicy policy() {
    return own().control().policy();
  }

  @Override
  public Optional<Identity> caller() {
    if (!policy().isEnabled() || own().isNode()) {
      return Optional.empty();
    }
    return Optional.of(
        own()
            .identity()
            .orElseThrow(() ->
                SqlState.INVALID_AUTHORIZATION_SPECIFICATION.error(
                    "the credentials of this session have ended")));
  }

  @Override
  public boolean permits(Action action) {
    return own().meets(Demand.toInspect(action));
  }

  @Override
  public void recordRefusedLogin(String cause) {
    schema
        .audit()
        .appendRefusal(
            own()
                .event(
                    SqlLogins.CONNECT,
                    Demand.KNOWN_CALLER.withDetail(cause),
                    RefusalCode.NOT_PERMITTED.name()));
  }

  @Override
  public void recordCommand(String detail, CommandState state) {
    String result =
        switch (state) {
          case REFUSED -> RefusalCode.NOT_PERMITTED.name();
          case STARTED -> AuditEvent.STARTED;
          case COMMITTED -> AuditEvent.DONE;
          case ROLLED_BACK -> "ROLLED_BACK";
          case UNKNOWN -> RefusalCode.OUTCOME_UNKNOWN.name();
        };
    AuditEvent event = own().event("Sql/Command", Demand.KNOWN_CALLER.withDetail(detail), result);
    // The start of a command must be in the audit log before the command runs. If the log does not
    // take that event at once, this waits, and fails the command unless the event is stored. The
    // events of the other states are appended too, but nothing waits for them.
    if (state == CommandState.REFUSED) {
      schema.audit().appendRefusal(event);
    } else if (state != CommandState.STARTED) {
      var _ = schema.audit().appendDurably(event);
    } else if (!schema.audit().tryAppend(event)
        && !waiter.await(schema.audit().appendDurably(event))) {
      throw SqlErrors.of(SchemaGrants.NOT_RECORDED);
    }
  }

  @Override
  public Coverage coverage(Rights rights, Action action, TableSpec table) {
    Target rows = schema.grants().demands().table(table);
    return rights.permits(action, rows)
        ? Coverage.ALL
        : rights.permitsPartly(action, rows) ? Coverage.SOME : Coverage.NONE;
  }

  @Override
  public void vouchFor(TableSpec table) {
    if (policy().isEnabled()) {
      schema.grants().vouched().add(table.visibleName());
    }
  }

  @Override
  public boolean isVouchedFor(TableSpec table) {
    return schema.grants().vouched().contains(table.visibleName());
  }

  @Override
  public void recordRefusal(String role, Action action, TableName table) {
    Demand demand =
        Demand.toSee(Target.ofUnknown(table))
            .withDetail(
                role.equals(caller().map(each -> each.principal().toString()).orElse(""))
                    ? "sql"
                    : "sql as " + role);
    schema
        .audit()
        .appendRefusal(own().event(callOf(action), demand, RefusalCode.NOT_PERMITTED.name()));
  }

  /**
   * Throws the cluster's own refusal, with its reason, if the caller's grants lack an action on a
   * table; {@code admit} also audits it. It stays silent if the caller may not even see the table,
   * so that the error reveals nothing about it.
   */
  @Override
  public void explainRefusal(Action action, TableSpec table) {
    Demand demand =
        Demand.toInspect(action)
            .on(schema.grants().demands().table(table))
            .withDetail(schema.grants().detail());
    if (schema.grants().canSee(table) && !own().meets(demand)) {
      SqlErrors.throwIfRefused(own().admit(callOf(action), demand));
    }
  }

  private static String callOf(Action action) {
    return switch (action) {
      case READ -> "Data/Scan";
      case WRITE -> "Data/Put";
      case DELETE -> "Data/Delete";
      default -> "Tables/SetAttributes";
    };
  }

  /**
   * Checks a new password for a user, who is created if need be. That takes the action {@code
   * admin}, unless the caller changes its own password. The caller must then have logged in with a
   * password, and not with a token or only a certificate. That case demands no action, and is only
   * audited.
   *
   * <p>The name must be valid for a user of the cluster, and must not be that of one of the
   * cluster's roles.
   */
  @Override
  public Runnable preparePassword(String user, String password) {
    boolean isOwn =
        own().hasPassword()
            && caller()
                .map(Identity::principal)
                .equals(Principal.ifValid(Principal.Kind.LOCAL, user));
    List<SchemaGrants.Need> needs =
        isOwn
            ? List.of(
                new SchemaGrants.Need(
                    "Access/ChangePassword",
                    new Demand(
                        Set.of(),
                        Target.CLUSTER,
                        AuditLevel.ADMIN,
                        max -> List.of(),
                        user + " sql")))
            : admit(isUser(user) ? "Access/SetPassword" : "Access/CreateUser", user);
    if (Principal.ifValid(Principal.Kind.LOCAL, user).isEmpty()
        || BuiltInRole.named(user).isPresent()
        || policy().roles().contains(user)) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("a role with the name \"%s\" can't have a password", user)
          .withHint(
              "Use a letter and then [a-z0-9_.@-], and no name that 'isochrone role list' shows.");
    }
    PasswordKey key = SqlErrors.valueOf(waiter.await(own().control().logins().newKey(password)));
    return () -> {
      apply(
          needs,
          isUser(user)
              ? new AccessChange.SetPassword(user, key, Optional.empty())
              : new AccessChange.CreateUser(user, key));
      if (isOwn) { // A new password ends all connections of its user, but this one knows it.
        var _ = waiter.await(own().logIn(user, password));
      }
    };
  }

  @Override
  public Runnable prepareDrop(String name) {
    List<SchemaGrants.Need> needs =
        admit(isUser(name) ? "Access/DropUser" : "Access/DropRole", name);
    AccessChange drop =
        isUser(name) ? new AccessChange.DropUser(name) : new AccessChange.DropRole(name);
    return () -> apply(needs, drop);
  }

  private boolean isUser(String name) {
    return policy().users().containsKey(name);
  }

  private List<SchemaGrants.Need> admit(String call, String name) {
    var needs = List.of(new SchemaGrants.Need(call, Demand.toChange(Action.ADMIN, name, "sql")));
    schema.admit(needs);
    return needs;
  }

  private void apply(List<SchemaGrants.Need> needs, AccessChange change) {
    schema.audited(needs, waiter, () -> changes.changeAccess(change, waiter));
  }
}
