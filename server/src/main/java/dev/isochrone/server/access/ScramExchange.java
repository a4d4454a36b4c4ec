package dev.isochrone.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.crypto.tink.subtle.Random;
import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import com.ongres.scram.common.util.TlsServerEndpoint;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;

/** The server's side of one login by SCRAM-SHA-256: RFC 5802 and 7677. */
public final class ScramExchange {
  private static final ScramMechanism PLAIN = ScramMechanism.SCRAM_SHA_256;
  private static final String WITH_BINDING = ScramMechanism.SCRAM_SHA_256_PLUS.getName();
  private static final String BINDING_HEADER = "p=tls-server-end-point,,";

  /**
   * The iterations of the hash, as many as in PostgreSQL. Clients compute them for each connection.
   */
  private static final int ITERATIONS = 4096;

  private static final int NONCE_BYTES = 18;

  /**
   * The client's first message. The groups are the header, the rest, and the client's nonce within
   * that rest. The user name in it is ignored, because PostgreSQL takes the name from the startup
   * message.
   */
  private static final Pattern FIRST = Pattern.compile("([^,]++,,)(n=[^,]*+,r=([!-~&&[^,]]++))");

  private static final Pattern PROOF = Pattern.compile(",p=([A-Za-z0-9+/]{43}=)");

  /** The other side. Its methods wait for the client's next message. */
  public interface Client {
    /** Returns the chosen mechanism and the first message. */
    Map.Entry<String, String> choose(List<String> mechanisms);

    String answer(String challenge);
  }

  private ScramExchange() {}

  static PasswordKey.Scram newVerifier(String password) {
    byte[] salt = Random.randBytes(PasswordKey.SALT_BYTES);
    byte[] salted =
        ScramFunctions.saltedPassword(
            PLAIN,
            StringPreparation.POSTGRESQL_PREPARATION,
            password.toCharArray(),
            salt,
            ITERATIONS);
    return new PasswordKey.Scram(
        ITERATIONS,
        Bytes.wrap(salt),
        Bytes.wrap(ScramFunctions.storedKey(PLAIN, ScramFunctions.clientKey(PLAIN, salted))),
        Bytes.wrap(ScramFunctions.serverKey(PLAIN, salted)));
  }

  /**
   * Returns the key of a user. An unknown name gets a decoy that no password opens, so that the
   * challenge does not reveal whether the user exists. The decoy's salt is a hash of the name,
   * keyed with the salt of the policy's first user. So it is the same at all nodes, and a client
   * can't compute it.
   */
  public static PasswordKey keyOf(AccessPolicy policy, String user) {
    Bytes secret = policy.users().values().stream().findFirst().orElse(Passwords.NONE).salt();
    byte[] hash = Hashing.hmacSha256(secret.shared()).hashString(user, UTF_8).asBytes();
    Bytes salt = Bytes.wrap(Arrays.copyOf(hash, PasswordKey.SALT_BYTES));
    Bytes none = Bytes.wrap(new byte[hash.length]);
    PasswordKey decoy = Passwords.NONE.with(new PasswordKey.Scram(ITERATIONS, salt, none, none));
    return policy.users().getOrDefault(user, decoy);
  }

  /** Returns the server's last message; empty unless the client has proved the password. */
  public static Optional<String> run(
      PasswordKey.Scram verifier, Optional<SSLSession> tls, Client client) {
    Optional<byte[]> binding = tls.flatMap(ScramExchange::bindingOf);
    List<String> offered =
        binding.isPresent() ? List.of(WITH_BINDING, PLAIN.getName()) : List.of(PLAIN.getName());
    Map.Entry<String, String> choice = client.choose(offered);
    boolean isBound = choice.getKey().equals(WITH_BINDING);
    // The header of the client's first message says whether the login is bound to the TLS
    // connection. With "p", it is. With "n", the client does not use a binding. With "y", the
    // client says that it could bind the channel, but saw no offer. That is refused if a binding
    // was offered, because the offer was then lost on the way: an attacker in the middle may have
    // removed it.
    Set<String> headers =
        isBound
            ? Set.of(BINDING_HEADER)
            : binding.isPresent() ? Set.of("n,,") : Set.of("n,,", "y,,");
    Matcher first = FIRST.matcher(choice.getValue());
    if (!offered.contains(choice.getKey())
        || !first.matches()
        || !headers.contains(first.group(1))) {
      return Optional.empty();
    }
    String nonce = first.group(3) + base64(Random.randBytes(NONCE_BYTES));
    String challenge =
        "r=%s,s=%s,i=%s".formatted(nonce, base64(verifier.salt().shared()), verifier.iterations());
    // The client's last message must repeat its header, followed by the certificate's hash if the
    // login is bound, and then the whole nonce. After these comes its proof, a signature of all
    // three messages that only a client with the password can compute.
    ByteWriter channel = new ByteWriter().raw(Bytes.wrap(first.group(1).getBytes(UTF_8)));
    binding.filter(any -> isBound).ifPresent(hash -> channel.raw(Bytes.wrap(hash)));
    String expected = "c=%s,r=%s".formatted(base64(channel.toBytes().shared()), nonce);

    String answer = client.answer(challenge);
    Matcher proof =
        PROOF.matcher(answer.startsWith(expected) ? answer.substring(expected.length()) : "");
    String signed = String.join(",", first.group(2), challenge, expected);
    return (proof.matches()
            && ScramFunctions.verifyClientProof(
                PLAIN,
                Base64.getDecoder().decode(proof.group(1)),
                verifier.storedKey().shared(),
                signed))
        ? Optional.of(
            "v="
                + base64(
                    ScramFunctions.serverSignature(PLAIN, verifier.serverKey().shared(), signed)))
        : Optional.empty();
  }

  /**
   * The hash of the server's certificate, which binds the login to this TLS connection. Empty for a
   * certificate whose signature names no hash function, such as Ed25519.
   */
  private static Optional<byte[]> bindingOf(SSLSession tls) {
    try {
      return Optional.of(
          TlsServerEndpoint.getChannelBindingHash((X509Certificate) tls.getLocalCertificates()[0]));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
