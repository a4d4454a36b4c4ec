package dev.isochrone.model.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PolicyEditorTest {
  private static final PolicyEditor.Places PLACES =
      new PolicyEditor.Places(
          Set.of("paris", "rome", "ohio"),
          Map.of("eu", Set.of("paris", "rome"), "ohio", Set.of("paris")));

  private AccessPolicy policy = AccessPolicy.NONE;

  @Test
  void grant_ofDomain_storesItsRegions_butARegionOfThatNameComesFirst() {
    apply(grant("reader where home in eu and caller in ohio to cert:a"));

    assertThat(policy.grants())
        .containsExactly(
            Grant.parse("reader where home in paris,rome and caller in ohio to cert:a"));
    apply(
        new AccessChange.RemoveGrant(
            Grant.parse("reader where home in eu and caller in ohio to cert:a")));
    assertThat(policy.grants()).isEmpty();
  }

  @Test
  void repetition_keepsTheVersion() {
    for (AccessChange change :
        List.of(
            new AccessChange.CreateUser("alice", key(1)),
            new AccessChange.SetPassword("alice", key(2), Optional.of(key(1))),
            new AccessChange.CreateRole("shop"),
            grant("admin to alice"),
            new AccessChange.SetEnabled(true))) {
      long before = policy.version();
      apply(change, change);
      assertThat(policy.version()).isEqualTo(before + 1);
    }
  }

  @Test
  void drop_removesGrants_soANewHolderOfTheNameHasNone() {
    apply(new AccessChange.CreateUser("alice", key(1)), new AccessChange.CreateRole("shop"));
    apply(
        grant("reader to alice"),
        grant("writer to shop"),
        grant("shop to cert:a"),
        grant("reader to cert:alice"));

    apply(new AccessChange.DropUser("alice"), new AccessChange.DropRole("shop"));

    assertThat(policy.grants()).containsExactly(Grant.parse("reader to cert:alice"));
  }

  @Test
  void lastAdministrator_cannotBeRemovedWhileEnabled() {
    apply(
        new AccessChange.CreateUser("alice", key(1)),
        new AccessChange.CreateRole("boss"),
        grant("admin to boss"));
    apply(grant("admin on orders to alice"), grant("admin where action in audit to alice"));
    assertRefused(new AccessChange.SetEnabled(true), "needs an administrator");

    apply(grant("boss to alice"), new AccessChange.SetEnabled(true));

    assertRefused(new AccessChange.DropUser("alice"), "needs an administrator");
    assertRefused(new AccessChange.DropRole("boss"), "needs an administrator");
    assertRefused(
        new AccessChange.RemoveGrant(Grant.parse("admin to boss")), "needs an administrator");
  }

  @Test
  void invalidChanges_nameTheProblem() {
    apply(
        new AccessChange.CreateUser("alice", key(1)),
        new AccessChange.CreateRole("shop"),
        grant("reader on orders to alice"));

    assertRefused(new AccessChange.CreateUser("alice", key(2)), "exists");
    assertRefused(new AccessChange.CreateUser("shop", key(2)), "exists");
    assertRefused(new AccessChange.CreateRole("admin"), "exists");
    assertRefused(new AccessChange.SetPassword("bob", key(2), Optional.empty()), "no user bob");
    assertRefused(
        new AccessChange.SetPassword("alice", key(2), Optional.of(key(3))), "changed meanwhile");
    assertRefused(grant("reader to bob"), "cert:bob");
    assertRefused(grant("boss to alice"), "no role boss");
    assertRefused(grant("shop to shop"), "only hold built-in roles");
    assertRefused(grant("reader where action in write to alice"), "lacks the action write");
    assertRefused(
        grant("reader where home in mars to alice"), "no region or residency domain mars");
    assertRefused(grant("reader where residency in paris to alice"), "no residency domain paris");
    assertRefused(new AccessChange.RemoveGrant(Grant.parse("reader to alice")), "no such grant");
  }

  @Test
  void roles_beyondTheLimit_areRefused() {
    for (int i = 0; i < AccessPolicy.ROLES_MAX; i++) {
      apply(new AccessChange.CreateRole("role" + i));
    }
    assertRefused(new AccessChange.CreateRole("more"), "the limit is 200 roles");
  }

  @Test
  void decodePolicy_anyChangedOrMissingByte_isRefusedOrGivesAnotherPolicy() throws FormatException {
    apply(
        new AccessChange.CreateUser("alice", key(1)),
        new AccessChange.CreateRole("shop"),
        grant("reader on orders where home in eu to shop"));
    byte[] bytes = AccessCodec.encode(policy).shared();
    assertThat(AccessCodec.decodePolicy(Bytes.wrap(bytes))).isEqualTo(policy);

    for (int i = 0; i < bytes.length; i++) {
      Bytes cut = Bytes.wrap(Arrays.copyOf(bytes, i));
      assertThatThrownBy(() -> AccessCodec.decodePolicy(cut)).isInstanceOf(FormatException.class);
      byte[] changed = bytes.clone();
      changed[i] ^= 0x22;
      try {
        assertThat(AccessCodec.decodePolicy(Bytes.wrap(changed))).isNotEqualTo(policy);
      } catch (FormatException expected) {
        // As good as another policy.
      }
    }
  }

  private void apply(AccessChange... changes) {
    for (AccessChange change : changes) {
      policy =
          PolicyEditor.apply(policy, change, PLACES)
              .fold(
                  next -> next,
                  refusal -> {
                    throw new AssertionError(refusal);
                  });
    }
  }

  private void assertRefused(AccessChange change, String problem) {
    String message =
        PolicyEditor.apply(policy, change, PLACES).fold(next -> "done", Refusal::message);
    assertThat(message).contains(problem);
  }

  private static AccessChange grant(String text) {
    return new AccessChange.AddGrant(Grant.parse(text));
  }

  private static PasswordKey key(int number) {
    return new PasswordKey(
        new PasswordKey.Cost(8, number), Bytes.wrap(new byte[16]), Bytes.wrap(new byte[32]));
  }
}
