package dev.isochrone.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class CallerTest {
  private static final String ISSUER = "https://id.example";
  private static final Demand READ =
      new Demand(
          Set.of(Action.READ),
          Target.ofUnknown(TableName.parse("orders")),
          AuditLevel.ALL,
          max -> List.of(),
          "");

  private static final Target ORDERS =
      new Target(
          READ.target().table(),
          Optional.of(new DomainName("europe")),
          () -> Set.of(new Region("eu")),
          /* isById= */ false);

  private final Path dir;
  private final ECKey providerKey = new ECKeyGenerator(Curve.P_256).keyID("1").generate();
  private final AccessFixture node;

  CallerTest(@TempDir Path dir) throws Exception {
    this.dir = dir;
    node = new AccessFixture(dir, provider(new JWKSet(providerKey).toString()));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "reader on notes, ''",
    "schema where home in us, ''",
    "writer where action in write, action in write",
    "reader where caller in us and home in eu, caller in us",
    "reader where residency in america, residency in america",
    "reader on orders where residency in europe and home in us, home in us"
  })
  void admit_notPermitted_namesTheTableAndTheFailedCondition(String grant, String condition)
      throws Exception {
    assertThat(refusal(grant, ORDERS))
        .isEqualTo(
            "alice has no grant of the action read on the table default.orders that covers this Data/Get"
                + (condition.isEmpty() ? "" : "; the condition '" + condition + "' does not hold"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reader on notes",
        "reader where residency in america",
        "reader where residency in europe and caller in us",
        "admin where residency in europe and action in audit"
      })
  void admit_hiddenTable_isRefusedLikeAMissingOne(String grant) throws Exception {
    assertThat(refusal(grant, ORDERS)).isEqualTo(refusal(grant, READ.target()));
    assertThat(refusal(grant, ORDERS.byId())).isEqualTo(refusal(grant, Target.CLUSTER));
  }

  @Test
  void admit_sameCaller_followsTimeGrantsAndPassword() throws Exception {
    Caller caller = node.caller(node.login());
    assertThat(admit(caller)).isEmpty();

    node.policy = AccessFixture.policy(Map.of("alice", AccessFixture.KEY));
    assertThat(admit(caller)).contains(RefusalCode.NOT_PERMITTED);
    node.policy =
        AccessFixture.policy(
            Map.of("alice", Passwords.newKey(AccessFixture.PASSWORD)), "reader to alice");
    assertThat(admit(caller)).contains(RefusalCode.NOT_AUTHENTICATED);
    caller.replaceToken(node.login());
    node.millis.addAndGet(UserTokens.LIFETIME.toMillis() - 1);
    assertThat(admit(caller)).isEmpty();
    node.millis.incrementAndGet();
    assertThat(caller.admit("Data/Get", READ)).contains(Proof.EXPIRED);
  }

  @Test
  void userToken_withAnyByteChangedOrMissing_isRefused() throws Exception {
    String[] parts = node.login().split("\\.", -1);
    for (int part = 0; part < parts.length; part++) {
      byte[] bytes = Base64.getUrlDecoder().decode(parts[part]);
      for (int i = 0; i < bytes.length; i++) {
        byte[] changed = bytes.clone();
        changed[i] ^= (byte) (1 << (i % 8));
        for (byte[] forged : List.of(changed, Arrays.copyOf(bytes, i))) {
          String[] token = parts.clone();
          token[part] = Base64.getUrlEncoder().withoutPadding().encodeToString(forged);
          assertThat(admit(node.caller(String.join(".", token))))
              .contains(RefusalCode.NOT_AUTHENTICATED);
        }
      }
    }
  }

  @Test
  void userToken_ofAnotherClusterUserOrAlgorithm_isRefused() throws Exception {
    var keys = Passwords.open(AccessFixture.KEY, AccessFixture.PASSWORD).orElseThrow();
    UserTokens ours = new UserTokens(AccessFixture.CLUSTER);
    JWTClaimsSet claims = SignedJWT.parse(node.login()).getJWTClaimsSet();
    node.policy =
        AccessFixture.policy(
            Map.of("alice", AccessFixture.KEY, "bob", Passwords.newKey(AccessFixture.PASSWORD)),
            "reader to alice",
            "reader to bob");

    assertAllRefused(
        new UserTokens(new ClusterId("2".repeat(32))).issue("alice", keys, node.millis.get()),
        ours.issue("bob", keys, node.millis.get()),
        ours.issue("dropped", keys, node.millis.get()),
        new PlainJWT(claims).serialize(),
        sign(JWSAlgorithm.HS256, claims, new MACSigner(AccessFixture.KEY.publicKey().shared())),
        sign(JWSAlgorithm.ES256, claims, new ECDSASigner(providerKey)),
        "x".repeat(1 << 20));
  }

  @Test
  void providerToken_namesUserGroupsAndRegion() throws Exception {
    assertThat(node.caller(ofProvider(claims -> claims)).identity())
        .contains(
            new Identity(
                Principal.parse("oidc:ann@example.org"),
                Set.of(Principal.parse("group:sales")),
                Optional.of(new Region("eu"))));
  }

  @Test
  void providerToken_withWrongClaimsOrSignature_isRefused() throws Exception {
    JWTClaimsSet valid = SignedJWT.parse(ofProvider(claims -> claims)).getJWTClaimsSet();

    assertAllRefused(
        ofProvider(claims -> claims.issuer(ISSUER + "/")),
        ofProvider(claims -> claims.audience("wiki")),
        ofProvider(claims -> claims.claim("aud", null)),
        ofProvider(claims -> claims.claim("exp", null)),
        ofProvider(claims -> claims.expirationTime(in(0))),
        ofProvider(claims -> claims.notBeforeTime(in(120))),
        ofProvider(claims -> claims.claim("email", null)),
        ofProvider(claims -> claims.claim("email", List.of("ann"))),
        ofProvider(claims -> claims.claim("email_verified", false)),
        ofProvider(claims -> claims.claim("email_verified", null)),
        new PlainJWT(valid).serialize(),
        sign(JWSAlgorithm.HS256, valid, new MACSigner(providerKey.toECPublicKey().getEncoded())),
        sign(
            JWSAlgorithm.ES256,
            valid,
            new ECDSASigner(new ECKeyGenerator(Curve.P_256).generate())));
  }

  @Test
  void admit_sessionOfAnotherCaller_isRefusedOnceAllNodesBindSessions() throws Exception {
    node.policy =
        AccessFixture.policy(
            Map.of("alice", AccessFixture.KEY), "reader to alice", "reader to group:sales");
    Caller alice = node.caller(node.login());
    Caller ann = node.caller(ofProvider(claims -> claims));
    Demand inSession = READ.inSession(alice.bindSession(0x0123_4567_89ab_cdefL));

    assertThat(node.caller(node.login()).admit("Data/Put", inSession)).isEmpty();
    assertThat(ann.admit("Data/Put", inSession).map(Refusal::code))
        .contains(RefusalCode.SESSION_EXPIRED);
    assertThat(ann.admit("Data/Put", READ.inSession(ann.bindSession(inSession.session()))))
        .isEmpty();

    node.formatLevel = FormatFeature.BOUND_SESSIONS.level() - 1;
    assertThat(ann.admit("Data/Put", inSession)).isEmpty();
  }

  @Test
  void bindSession_isTheSameInEveryRelease() throws Exception {
    assertThat(node.caller(node.login()).bindSession(0x0123_4567_89ab_cdefL))
        .isEqualTo(0x0123_4567_89ad_5d07L);
  }

  @Test
  void open_fileWithoutKeys_saysWhatItNeeds() {
    assertThatThrownBy(() -> new AccessFixture(dir, provider("{\"issuer\":\"" + ISSUER + "\"}")))
        .hasMessageContaining("jwks_uri");
  }

  @Test
  void admit_recordsByLevel_andRefusesWhatItCannotRecord() throws Exception {
    Caller caller = node.caller(node.login());
    node.events.clear();
    assertThat(admit(caller)).isEmpty();
    assertThat(node.events).isEmpty();

    node.level = AuditLevel.ALL;
    assertThat(admit(caller)).isEmpty();
    assertThat(node.events)
        .containsExactly(
            new AuditEvent(
                "alice",
                "127.0.0.1",
                "Data/Get",
                READ.target().table(),
                List.of(),
                "",
                AuditEvent.STARTED));
    node.isAuditBroken = true;
    assertThat(admit(caller)).contains(RefusalCode.OVERLOADED);
  }

  @Test
  void admit_manyKeys_encodesAndRecordsOnlyTheFirst() throws Exception {
    Caller caller = node.caller(node.login());
    IntFunction<List<Bytes>> keys =
        max -> {
          assertThat(max).isLessThan(5_000);
          return Collections.nCopies(max, Bytes.EMPTY);
        };
    node.level = AuditLevel.ALL;
    node.events.clear();

    assertThat(caller.admit("Data/Write", Demand.toChange(Action.WRITE).withKeys(keys)))
        .isPresent();
    assertThat(caller.admit("Data/Write", READ.withKeys(keys))).isEmpty();

    assertThat(node.events).extracting(event -> event.keys().size()).containsExactly(16, 4_096);
    assertThat(node.events).extracting(AuditEvent::detail).containsOnly("only the first keys");
  }

  @Test
  void admit_accessControlOff_tokenDoesNotReplaceTheCertificate() throws Exception {
    Caller caller =
        new Caller(
            node.control,
            new Caller.Connection("a", /* hasTls= */ true, Optional.empty()),
            node.login(),
            Caller.Border.NONE);
    assertThat(admit(caller)).isEmpty();

    node.policy =
        new AccessPolicy(2, false, node.policy.users(), node.policy.roles(), node.policy.grants());

    assertThat(admit(caller)).contains(RefusalCode.NOT_TRUSTED);
  }

  private String refusal(String grant, Target target) throws Exception {
    node.policy = AccessFixture.policy(Map.of("alice", AccessFixture.KEY), grant + " to alice");
    return node.caller(node.login()).admit("Data/Get", READ.on(target)).orElseThrow().message();
  }

  private void assertAllRefused(String... tokens) {
    assertThat(Stream.of(tokens).map(token -> admit(node.caller(token))))
        .containsOnly(Optional.of(RefusalCode.NOT_AUTHENTICATED));
  }

  private static Optional<RefusalCode> admit(Caller caller) {
    return caller.admit("Data/Get", READ).map(Refusal::code);
  }

  private Optional<OidcConfig> provider(String keys) throws IOException {
    Path file = Files.writeString(Files.createTempFile(dir, "keys", ".json"), "\uFEFF" + keys);
    return Optional.of(
        new OidcConfig(
            ISSUER, "isochrone", file.toUri(), "email", "groups", Optional.of("region")));
  }

  private String ofProvider(UnaryOperator<JWTClaimsSet.Builder> change) throws JOSEException {
    JWTClaimsSet.Builder claims =
        new JWTClaimsSet.Builder()
            .issuer(ISSUER)
            .audience("isochrone")
            .expirationTime(in(300))
            .claim("email", "ann@example.org")
            .claim("email_verified", true)
            .claim("groups", List.of("sales", 7, ""))
            .claim("region", "eu");
    return sign(JWSAlgorithm.ES256, change.apply(claims).build(), new ECDSASigner(providerKey));
  }

  private Date in(int seconds) {
    return Date.from(Instant.ofEpochMilli(node.millis.get()).plusSeconds(seconds));
  }

  private static String sign(JWSAlgorithm algorithm, JWTClaimsSet claims, JWSSigner signer)
      throws JOSEException {
    SignedJWT token = new SignedJWT(new JWSHeader.Builder(algorithm).keyID("1").build(), claims);
    token.sign(signer);
    return token.serialize();
  }
}
