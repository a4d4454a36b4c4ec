package dev.isochrone.zone.security.grpc;

import static dev.isochrone.server.FutureOutcomes.refused;

import com.google.common.base.Preconditions;
import dev.isochrone.api.internal.v1.AccessDirectoryGrpc;
import dev.isochrone.api.v1.AccessGrpc;
import dev.isochrone.api.v1.BackupsGrpc;
import dev.isochrone.api.v1.ListLossesAnswer;
import dev.isochrone.api.v1.PolicyChanged;
import dev.isochrone.api.v1.RestoreUserRequest;
import dev.isochrone.api.v1.SetEnabledRequest;
import dev.isochrone.api.v1.UserPassword;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.directory.AccessDirectoryClient;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.access.AccessWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.grpc.RowDemands;
import io.grpc.MethodDescriptor;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * {@code isochrone.v1.Access}: logins, users, roles and grants. Passwords are hashed here, so
 * controllers and their logs never see them. Changes go to the leading controller, and are answered
 * with the new version of the access policy.
 *
 * @param wouldInheritRights whether SQL has a role or privileges under a name, which a new user or
 *     role of that name would inherit
 */
public record AccessService(
    AccessControl control,
    Supplier<Directory> directory,
    ControllerLink controllers,
    Predicate<String> wouldInheritRights)
    implements NodeFeature {
  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        AccessGrpc.getLoginMethod(),
        q -> control.logins().login(q.getUser(), q.getPassword(), caller().address()),
        AccessWire::toProto);
    show(
        clients,
        AccessGrpc.getWhoAmIMethod(),
        () -> AccessWire.toProto(caller().identity(), control.policy()));
    show(clients, AccessGrpc.getShowPolicyMethod(), () -> AccessWire.toProto(control.policy()));
    show(clients, AccessGrpc.getListLossesMethod(), this::losses);
    clients.add(
        AccessGrpc.getChangePasswordMethod(),
        q ->
            control
                .logins()
                .changePassword(caller(), q.getOldPassword(), q.getNewPassword(), this::propose),
        AccessService::changed);
    clients.add(
        AccessGrpc.getCreateUserMethod(),
        q -> withNewKey(q, key -> new AccessChange.CreateUser(unclaimed(q.getUser()), key)),
        AccessService::changed);
    clients.add(
        AccessGrpc.getSetPasswordMethod(),
        q -> withNewKey(q, key -> new AccessChange.SetPassword(q.getUser(), key, Optional.empty())),
        AccessService::changed);
    clients.add(
        BackupsGrpc.getRestoreUserMethod(),
        q -> propose(restoredUser(q).orThrow()),
        AccessService::changed);
    clients.add(AccessGrpc.getSetEnabledMethod(), this::setEnabled, AccessService::changed);
    add(clients, AccessGrpc.getDropUserMethod(), q -> new AccessChange.DropUser(q.getName()));
    add(
        clients,
        AccessGrpc.getCreateRoleMethod(),
        q -> new AccessChange.CreateRole(unclaimed(q.getName())));
    add(clients, AccessGrpc.getDropRoleMethod(), q -> new AccessChange.DropRole(q.getName()));
    add(
        clients,
        AccessGrpc.getGrantMethod(),
        q -> new AccessChange.AddGrant(Grant.parse(q.getGrant())));
    add(
        clients,
        AccessGrpc.getRevokeMethod(),
        q -> new AccessChange.RemoveGrant(Grant.parse(q.getGrant())));
  }

  /**
   * Returns the name for a new user or role, unless it would inherit rights in SQL, which knows
   * roles only by name. A name that the cluster already has passes, so that the controllers answer
   * for it.
   *
   * @throws IllegalArgumentException SQL has a role or privileges for the name
   */
  private String unclaimed(String name) {
    Preconditions.checkArgument(
        control.policy().users().containsKey(name)
            || control.policy().roles().contains(name)
            || !wouldInheritRights.test(name),
        "SQL has a role or privileges for %s; keep them with ALTER ROLE ... PASSWORD, or first run REASSIGN OWNED, DROP OWNED and DROP ROLE",
        name);
    return name;
  }

  static Outcome<AccessChange.CreateUser> restoredUser(RestoreUserRequest request) {
    FieldPath path = FieldPath.of("change");
    return FieldPath.toOutcome(() -> {
      if (path.decode(request.getChange(), AccessCodec::decodeChange)
          instanceof AccessChange.CreateUser user) {
        return user;
      }
      throw path.refused(RefusalCode.INVALID_REQUEST, "does not create a user");
    });
  }

  private static <Q, A> void show(
      Services clients, MethodDescriptor<Q, A> method, Supplier<A> answer) {
    clients.add(
        method, q -> CompletableFuture.completedFuture(Outcome.done(answer.get())), done -> done);
  }

  private <Q> void add(
      Services clients,
      MethodDescriptor<Q, PolicyChanged> method,
      Function<Q, AccessChange> change) {
    clients.add(method, q -> change(() -> change.apply(q)), AccessService::changed);
  }

  private ListLossesAnswer losses() {
    RowDemands rows = new RowDemands(directory.get(), control.clock());
    return AccessWire.toProto(
        control
            .usage()
            .losses(control.policy(), name -> rows.directory().table(name).map(rows::table)));
  }

  /**
   * Turns access control on or off. Turning it on is refused if the caller would not be an
   * administrator then, and so could not turn it off again.
   */
  private CompletableFuture<Outcome<Long>> setEnabled(SetEnabledRequest request) {
    Optional<Refusal> lockOut =
        request.getEnabled() && controllers.hasControllers()
            ? checkStaysAdministrator(caller().identity())
            : Optional.empty();
    return lockOut.isPresent()
        ? refused(lockOut.get())
        : change(() -> new AccessChange.SetEnabled(request.getEnabled()));
  }

  private Optional<Refusal> checkStaysAdministrator(Optional<Identity> caller) {
    if (caller.isPresent()
        && control.policy().rightsOf(caller.get()).permits(Action.ADMIN, Target.CLUSTER)) {
      return Optional.empty();
    }
    String next =
        caller
            .map(identity -> "run 'isochrone grant admin to " + identity.principal() + "'")
            .orElse("create a user, grant admin to it, and run 'isochrone login'");
    return Optional.of(
        Refusal.of(
            RefusalCode.INVALID_REQUEST, "access control would lock you out; first " + next));
  }

  private CompletableFuture<Outcome<Long>> withNewKey(
      UserPassword request, Function<PasswordKey, AccessChange> change) {
    return control
        .logins()
        .newKey(request.getPassword())
        .thenCompose(outcome ->
            outcome.fold(key -> change(() -> change.apply(key)), FutureOutcomes::refused));
  }

  private CompletableFuture<Outcome<Long>> change(Supplier<AccessChange> parse) {
    AccessChange change;
    try {
      change = parse.get();
    } catch (IllegalArgumentException e) {
      return refused(Refusal.of(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
    }
    return propose(change);
  }

  private CompletableFuture<Outcome<Long>> propose(AccessChange change) {
    return controllers
        .callLeader(
            AccessDirectoryGrpc.getChangeAccessMethod(),
            AccessDirectoryClient.request(Optional.of(directory.get().cluster().id()), change),
            "this cluster has no controllers, so it has no users or roles")
        .thenApply(outcome -> outcome.map(PolicyChanged::getPolicyVersion));
  }

  private static Caller caller() {
    return Objects.requireNonNull(AccessInterceptor.CALLER.get());
  }

  private static PolicyChanged changed(long version) {
    return PolicyChanged.newBuilder().setPolicyVersion(version).build();
  }
}
