package dev.isochrone.client;

import dev.isochrone.api.v1.AccessGrpc;
import dev.isochrone.api.v1.ChangePasswordRequest;
import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.GrantRequest;
import dev.isochrone.api.v1.ListLossesRequest;
import dev.isochrone.api.v1.PolicyChanged;
import dev.isochrone.api.v1.PrincipalName;
import dev.isochrone.api.v1.SetEnabledRequest;
import dev.isochrone.api.v1.ShowPolicyRequest;
import dev.isochrone.api.v1.UserPassword;
import dev.isochrone.api.v1.WhereAnswer;
import dev.isochrone.api.v1.WhereRequest;
import dev.isochrone.api.v1.WhoAmIRequest;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.access.AccessWire;
import dev.isochrone.wire.access.CallerInfo;
import dev.isochrone.wire.access.IssuedToken;
import dev.isochrone.wire.access.Losses;
import dev.isochrone.wire.access.PolicyListing;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Manages users, roles and grants. Calls block. When a change returns it is committed, and nodes
 * obey it shortly afterwards: see {@link #awaitNodes}. Thread-safe.
 */
public final class Access {
  private static final Set<RefusalCode> DENIALS =
      Set.of(RefusalCode.NOT_AUTHENTICATED, RefusalCode.NOT_PERMITTED);

  private final IsochroneClient client;

  /**
   * A committed change.
   *
   * @param endsOwnAccess whether nodes may refuse this client once they have the change
   */
  public record Change(long policyVersion, boolean endsOwnAccess) {}

  Access(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Exchanges a password for a token, for {@link ClientConfig#withToken}.
   *
   * @throws RefusedException {@code NOT_AUTHENTICATED} if the user or the password is wrong
   */
  public static IssuedToken login(ClientConfig config, String user, String password)
      throws RefusedException {
    ClientChannels opened =
        ClientChannels.open(config.withPassword(user, password), Ticker.system());
    opened.channels().close();
    return opened.issued();
  }

  /**
   * Checks the answers of a call that went to several nodes, such as {@link
   * IsochroneClient#status}.
   *
   * @throws RefusedException no node has answered, and one refused the caller's credentials or
   *     rights
   */
  public static void requirePermitted(Collection<? extends Outcome<?>> answers)
      throws RefusedException {
    if (answers.stream().anyMatch(Outcome.Done.class::isInstance)) {
      return;
    }
    for (Outcome<?> answer : answers) {
      if (answer instanceof Outcome.Refused<?> refused
          && DENIALS.contains(refused.refusal().code())) {
        throw refused.refusal().asException();
      }
    }
  }

  /** Returns what a node knows about this client. */
  public CallerInfo whoAmI() throws RefusedException {
    return client.askAnyNode(
        AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), AccessWire::fromProto);
  }

  public PolicyListing policy() throws RefusedException {
    return client.askAnyNode(
        AccessGrpc.getShowPolicyMethod(),
        ShowPolicyRequest.getDefaultInstance(),
        AccessWire::fromProto);
  }

  /** Asks every node what its callers would lose if access control were turned on. */
  public SortedMap<NodeId, Outcome<Losses>> losses() {
    return client.askEach(
        client.nodes(),
        AccessGrpc.getListLossesMethod(),
        ListLossesRequest.getDefaultInstance(),
        AccessWire::fromProto);
  }

  public Change createUser(String user, String password) throws RefusedException {
    return change(
        AccessGrpc.getCreateUserMethod(), userPassword(user, password), /* endsOwnAccess= */ false);
  }

  /** Replaces the password of any user, which ends the user's tokens. */
  public Change setPassword(String user, String password) throws RefusedException {
    return change(AccessGrpc.getSetPasswordMethod(), userPassword(user, password), isSelf(user));
  }

  /** Replaces the password of this client's user. The client must then connect anew. */
  public Change changePassword(String oldPassword, String newPassword) throws RefusedException {
    return change(
        AccessGrpc.getChangePasswordMethod(),
        ChangePasswordRequest.newBuilder()
            .setOldPassword(oldPassword)
            .setNewPassword(newPassword)
            .build(),
        /* endsOwnAccess= */ true);
  }

  /** Drops a user and the user's grants. */
  public Change dropUser(String user) throws RefusedException {
    return change(AccessGrpc.getDropUserMethod(), name(user), isSelf(user));
  }

  public Change createRole(String role) throws RefusedException {
    return change(AccessGrpc.getCreateRoleMethod(), name(role), /* endsOwnAccess= */ false);
  }

  /** Drops a role, with the grants that it holds and those that give it. */
  public Change dropRole(String role) throws RefusedException {
    return change(AccessGrpc.getDropRoleMethod(), name(role), /* endsOwnAccess= */ false);
  }

  public Change grant(Grant grant) throws RefusedException {
    return change(AccessGrpc.getGrantMethod(), text(grant), /* endsOwnAccess= */ false);
  }

  /**
   * Removes a grant.
   *
   * @throws RefusedException there is none with exactly these conditions, or it is that of the last
   *     administrator
   */
  public Change revoke(Grant grant) throws RefusedException {
    return change(AccessGrpc.getRevokeMethod(), text(grant), /* endsOwnAccess= */ false);
  }

  /**
   * Turns access control on or off. While it is off, a cluster with TLS requires a client
   * certificate, so a client that has only a password or token loses its access.
   *
   * @throws RefusedException this client would not be an administrator
   */
  public Change setEnabled(boolean isEnabled) throws RefusedException {
    return change(
        AccessGrpc.getSetEnabledMethod(),
        SetEnabledRequest.newBuilder().setEnabled(isEnabled).build(),
        /* endsOwnAccess= */ !isEnabled);
  }

  /**
   * Waits until every node obeys a change, for at most the configured timeout.
   *
   * @return the nodes that still follow older grants, or don't answer
   */
  public SortedSet<NodeId> awaitNodes(Change change) throws InterruptedException {
    return client.awaitNodes(
        (nodes, deadline) ->
            client.askEach(
                nodes,
                AccessGrpc.getWhoAmIMethod(),
                WhoAmIRequest.getDefaultInstance(),
                AccessWire::fromProto),
        answer -> obeys(answer, change),
        region -> true);
  }

  /**
   * Whether a node's answer shows that it has the change. If the change ends this client's access,
   * a refusal of its credentials shows that too.
   */
  private static boolean obeys(Outcome<CallerInfo> answer, Change change) {
    return answer.fold(
        caller -> caller.policyVersion() >= change.policyVersion(),
        refusal ->
            change.endsOwnAccess()
                && (refusal.code() == RefusalCode.NOT_AUTHENTICATED
                    || refusal.code() == RefusalCode.NOT_TRUSTED));
  }

  /**
   * The refusal if this client may not know whether a table of this name exists. It asks a node
   * where the table is, only to see whether that is permitted, and ignores any other refusal.
   */
  Optional<Refusal> checkVisible(TableName table) {
    try {
      WhereAnswer unused =
          client.askAnyNode(
              ClusterGrpc.getWhereMethod(),
              WhereRequest.newBuilder().setTable(table.toString()).build(),
              Outcome::done);
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refusal())
          .filter(refusal -> refusal.code() == RefusalCode.NOT_PERMITTED);
    }
  }

  private boolean isSelf(String user) throws RefusedException {
    return whoAmI().principal().equals(user);
  }

  private <Q> Change change(
      MethodDescriptor<Q, PolicyChanged> method, Q request, boolean endsOwnAccess)
      throws RefusedException {
    return client.askOneNode(
        method,
        request,
        changed -> Outcome.done(new Change(changed.getPolicyVersion(), endsOwnAccess)));
  }

  private static UserPassword userPassword(String user, String password) {
    return UserPassword.newBuilder().setUser(user).setPassword(password).build();
  }

  private static PrincipalName name(String name) {
    return PrincipalName.newBuilder().setName(name).build();
  }

  private static GrantRequest text(Grant grant) {
    return GrantRequest.newBuilder().setGrant(grant.toString()).build();
  }
}
