package dev.isochrone.wire.access;

import dev.isochrone.api.v1.ListLossesAnswer;
import dev.isochrone.api.v1.LoginAnswer;
import dev.isochrone.api.v1.ShowPolicyAnswer;
import dev.isochrone.api.v1.WhoAmIAnswer;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Converts the answers of {@code isochrone.v1.Access} to and from protobuf. */
public final class AccessWire {
  private AccessWire() {}

  public static LoginAnswer toProto(IssuedToken token) {
    return LoginAnswer.newBuilder()
        .setToken(token.text())
        .setValidMillis(token.validFor().toMillis())
        .build();
  }

  public static Outcome<IssuedToken> fromProto(LoginAnswer answer) {
    return Outcome.done(
        new IssuedToken(answer.getToken(), Duration.ofMillis(answer.getValidMillis())));
  }

  public static WhoAmIAnswer toProto(Optional<Identity> caller, AccessPolicy policy) {
    WhoAmIAnswer.Builder proto =
        WhoAmIAnswer.newBuilder().setEnabled(policy.isEnabled()).setPolicyVersion(policy.version());
    caller.ifPresent(identity ->
        proto
            .setPrincipal(identity.principal().toString())
            .addAllGroup(texts(new TreeSet<>(identity.groups())))
            .setRegion(identity.region().map(Region::name).orElse(""))
            .addAllGrant(texts(policy.grantsOf(identity))));
    return proto.build();
  }

  public static Outcome<CallerInfo> fromProto(WhoAmIAnswer answer) {
    return Outcome.done(
        new CallerInfo(
            answer.getPrincipal(),
            answer.getGroupList(),
            answer.getRegion(),
            answer.getGrantList(),
            answer.getEnabled(),
            answer.getPolicyVersion()));
  }

  public static ShowPolicyAnswer toProto(AccessPolicy policy) {
    return ShowPolicyAnswer.newBuilder()
        .setEnabled(policy.isEnabled())
        .addAllUser(policy.users().keySet())
        .addAllRole(policy.roles())
        .addAllGrant(texts(PrefixGrants.removeFrom(policy).grants()))
        .addAllPrefixGrant(PrefixGrants.textsOf(policy))
        .build();
  }

  public static Outcome<PolicyListing> fromProto(ShowPolicyAnswer answer) {
    return FieldPath.toOutcome(() ->
        new PolicyListing(
            answer.getEnabled(),
            answer.getUserList(),
            answer.getRoleList(),
            FieldPath.of("grant")
                .construct(() ->
                    Stream.concat(
                            answer.getGrantList().stream(), answer.getPrefixGrantList().stream())
                        .map(Grant::parse)
                        .sorted()
                        .toList())));
  }

  public static ListLossesAnswer toProto(Losses losses) {
    ListLossesAnswer.Builder proto =
        ListLossesAnswer.newBuilder()
            .setWatchedMillis(losses.watched().toMillis())
            .setIncomplete(losses.isIncomplete());
    for (Losses.Loss loss : losses.losses()) {
      proto
          .addLossBuilder()
          .setPrincipal(loss.principal())
          .setAction(loss.action())
          .setTable(loss.table())
          .setPartial(loss.isPartial());
    }
    return proto.build();
  }

  public static Outcome<Losses> fromProto(ListLossesAnswer answer) {
    SortedSet<Losses.Loss> losses = new TreeSet<>();
    for (ListLossesAnswer.Loss loss : answer.getLossList()) {
      losses.add(
          new Losses.Loss(
              loss.getPrincipal(), loss.getAction(), loss.getTable(), loss.getPartial()));
    }
    return Outcome.done(
        new Losses(losses, Duration.ofMillis(answer.getWatchedMillis()), answer.getIncomplete()));
  }

  private static List<String> texts(Collection<?> values) {
    return values.stream().map(Object::toString).toList();
  }
}
