package dev.isochrone.model.access;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Applies one change to a policy. A pure function, so every controller gets the same result. */
public final class PolicyEditor {
  private final AccessPolicy before;
  private final Places places;
  private final SortedMap<String, PasswordKey> users;
  private final SortedSet<String> roles;
  private final SortedSet<Grant> grants;
  private boolean isEnabled;

  /** The names of the cluster's regions, and of its residency domains with their regions. */
  public record Places(Set<String> regions, Map<String, Set<String>> domains) {}

  private PolicyEditor(AccessPolicy before, Places places) {
    this.before = before;
    this.places = places;
    this.users = new TreeMap<>(before.users());
    this.roles = new TreeSet<>(before.roles());
    this.grants = new TreeSet<>(before.grants());
    this.isEnabled = before.isEnabled();
  }

  /** Returns the policy after the change; the same version if nothing changes. */
  public static Outcome<AccessPolicy> apply(
      AccessPolicy policy, AccessChange change, Places places) {
    try {
      PolicyEditor editor = new PolicyEditor(policy, places);
      editor.apply(change);
      return Outcome.done(editor.finish());
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  private void apply(AccessChange change) throws RefusedException {
    if (change instanceof AccessChange.CreateUser create) {
      PasswordKey known = users.get(create.name());
      // A repetition of the same change finds its own key, and does nothing.
      if (known == null || !create.key().withoutScram().equals(known.withoutScram())) {
        requireFree(create.name());
        users.put(create.name(), create.key());
      }
    } else if (change instanceof AccessChange.SetPassword set) {
      setPassword(set);
    } else if (change instanceof AccessChange.DropUser drop) {
      require(users.remove(drop.name()) != null, "there is no user " + drop.name());
      dropGrantsOf(drop.name());
    } else if (change instanceof AccessChange.CreateRole create) {
      if (!roles.contains(create.name())) {
        requireFree(create.name());
        roles.add(create.name());
      }
    } else if (change instanceof AccessChange.DropRole drop) {
      require(
          roles.remove(drop.name()), "the cluster has no role of its own called " + drop.name());
      dropGrantsOf(drop.name());
    } else if (change instanceof AccessChange.AddGrant add) {
      addGrant(withRegions(add.grant()));
    } else if (change instanceof AccessChange.RemoveGrant remove) {
      removeGrant(remove.grant());
    } else {
      isEnabled = ((AccessChange.SetEnabled) change).isEnabled();
    }
  }

  private AccessPolicy finish() throws RefusedException {
    if (new AccessPolicy(before.version(), isEnabled, users, roles, grants).equals(before)) {
      return before;
    }
    AccessPolicy after = new AccessPolicy(before.version() + 1, isEnabled, users, roles, grants);
    requireAtMost(users.size(), AccessPolicy.USERS_MAX, "users");
    requireAtMost(roles.size(), AccessPolicy.ROLES_MAX, "roles");
    requireAtMost(grants.size(), AccessPolicy.GRANTS_MAX, "grants");
    requireAtMost(
        AccessCodec.encode(after).length(), AccessPolicy.BYTES_MAX, "bytes of users and grants");
    require(
        !isEnabled || after.hasAdministrator(),
        "access control needs an administrator; first run 'isochrone grant admin to NAME'");
    return after;
  }

  private void setPassword(AccessChange.SetPassword set) throws RefusedException {
    PasswordKey old = users.put(set.name(), set.key());
    require(old != null, "there is no user " + set.name());
    // Accept a repetition. Otherwise the proven old password, if any, must still be the user's.
    require(
        set.key().equals(old) || set.replaced().stream().allMatch(key -> key.equals(old)),
        "the password of " + set.name() + " has changed meanwhile");
  }

  private void dropGrantsOf(String name) {
    grants.removeIf(
        grant -> grant.role().equals(name) || grant.holder().equals(Principal.local(name)));
  }

  private void addGrant(Grant grant) throws RefusedException {
    Principal holder = grant.holder();
    require(
        holder.kind() != Principal.Kind.LOCAL
            || users.containsKey(holder.name())
            || before.isRole(holder),
        "there is no user or role %s; create it first, or write cert:%1$s for a certificate"
            .formatted(holder));
    Optional<BuiltInRole> builtIn = BuiltInRole.named(grant.role());
    if (builtIn.isEmpty()) {
      require(
          roles.contains(grant.role()),
          "there is no role %s; the built-in ones are %s"
              .formatted(grant.role(), List.of(BuiltInRole.values())));
      require(!before.isRole(holder), "a role can only hold built-in roles");
    }
    Conditions conditions = grant.conditions();
    for (Action action : conditions.actions()) {
      require(
          builtIn.isEmpty() || builtIn.get().includes(action),
          "the role " + grant.role() + " lacks the action " + action);
    }
    for (String domain : conditions.domains()) {
      require(places.domains().containsKey(domain), "there is no residency domain " + domain);
    }
    for (Set<String> named : List.of(conditions.homes(), conditions.callers())) {
      for (String region : named) {
        require(
            places.regions().contains(region), "there is no region or residency domain " + region);
      }
    }
    grants.add(grant);
  }

  private void removeGrant(Grant grant) throws RefusedException {
    boolean isRemoved = grants.remove(grant) || grants.remove(withRegions(grant));
    require(
        isRemoved,
        "%s has no such grant; 'isochrone auth status' lists the grants as 'revoke' needs them"
            .formatted(grant.holder()));
  }

  /**
   * Replaces the residency domains among a grant's homes and callers by their regions. Otherwise a
   * user with the role {@code schema} could widen the grant, by creating another domain of the same
   * name.
   */
  private Grant withRegions(Grant grant) throws RefusedException {
    Conditions given = grant.conditions();
    try {
      return new Grant(
          grant.role(),
          new Conditions(
              given.tables(),
              given.actions(),
              regions(given.homes()),
              given.domains(),
              regions(given.callers())),
          grant.holder());
    } catch (IllegalArgumentException e) {
      throw Refusal.of(RefusalCode.TOO_LARGE, "with the regions of its domains, " + e.getMessage())
          .asException();
    }
  }

  private SortedSet<String> regions(Set<String> names) {
    SortedSet<String> regions = new TreeSet<>();
    for (String name : names) {
      regions.addAll(
          places.regions().contains(name)
              ? Set.of(name)
              : places.domains().getOrDefault(name, Set.of(name)));
    }
    return regions;
  }

  private void requireFree(String name) throws RefusedException {
    require(
        !users.containsKey(name) && !roles.contains(name) && BuiltInRole.named(name).isEmpty(),
        "a user or role called " + name + " exists");
  }

  private static void require(boolean condition, String problem) throws RefusedException {
    if (!condition) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, problem).asException();
    }
  }

  private static void requireAtMost(int count, int max, String what) throws RefusedException {
    if (count > max) {
      throw Refusal.of(RefusalCode.TOO_LARGE, "the limit is " + max + " " + what).asException();
    }
  }
}
