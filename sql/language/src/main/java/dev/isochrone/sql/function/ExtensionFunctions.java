package dev.isochrone.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Environment;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The functions of the extensions pgcrypto, uuid-ossp and citext. Those of pgcrypto and uuid-ossp
 * are registered under names such as {@code pgcrypto.digest}, so a lookup of {@code digest} alone
 * does not find them. The binder finds them in the schema of their extension.
 */
final class ExtensionFunctions {
  private static final int RANDOM_BYTES_MAX = 1024;
  static final Instant GREGORIAN_START = Instant.parse("1582-10-15T00:00:00Z");

  /** The bit that marks the node of a version 1 UUID as random, and not a real MAC address. */
  private static final long MULTICAST = 1L << 40;

  private ExtensionFunctions() {}

  static void define(Overloads o) {
    // These functions describe PostgreSQL's pages, which Isochrone doesn't have.
    for (String name :
        List.of(
            "pgstattuple",
            "pgstattuple_approx",
            "pgstatindex",
            "pgstatginindex",
            "pgstathashindex",
            "pg_relpages")) {
      o.lacking("pgstattuple." + name + "(any)");
    }
    defineUuids(o);
    for (String type : List.of("text", "bytea")) {
      o.add(
          "pgcrypto.digest(%s, text) bytea".formatted(type),
          (Object data, String algorithm) -> Bytes.wrap(digest(algorithm).digest(bytes(data))));
      o.add("pgcrypto.hmac(%s, %s, text) bytea".formatted(type, type), ExtensionFunctions::hmac);
    }
    o.scalar("pgcrypto.gen_random_bytes(int4) bytea volatile", ExtensionFunctions::randomBytes);
    Stream.of(
            "encrypt",
            "decrypt",
            "encrypt_iv",
            "decrypt_iv",
            "armor",
            "dearmor",
            "pgp_sym_encrypt",
            "pgp_sym_decrypt",
            "pgp_pub_encrypt",
            "pgp_pub_decrypt")
        .forEach(name -> o.lacking("pgcrypto." + name + "(any...)"));

    o.add(
        "strpos(citext, citext) int4",
        (String text, String part) -> {
          String folded = Collation.UNICODE.lower(text);
          int at = folded.indexOf(Collation.UNICODE.lower(part));
          return at < 0 ? 0L : folded.codePointCount(0, at) + 1L;
        });
    o.add(
        "replace(citext, citext, citext) text",
        (String text, String old, String next) -> {
          StringBuilder out = new StringBuilder();
          split(text, old).forEach(part -> Texts.append(out, next + part));
          return out.substring(next.length());
        });
    o.add(
        "split_part(citext, citext, int4) text",
        (String text, String delimiter, Long number) ->
            number < 1 ? null : Iterables.get(split(text, delimiter), number.intValue() - 1, null));
    o.lacking("translate(citext, citext, text)");
  }

  /**
   * Splits a text at a delimiter in any letter case. It searches the lowered text and cuts the
   * original at the same positions, which works because lowering a letter keeps its length.
   */
  private static List<String> split(String text, String delimiter) {
    if (delimiter.isEmpty()) {
      throw SqlException.notSupported("searching citext for an empty text");
    }
    List<String> parts = new ArrayList<>();
    int at = 0;
    for (String part :
        Splitter.on(Collation.UNICODE.lower(delimiter)).split(Collation.UNICODE.lower(text))) {
      parts.add(text.substring(at, at + part.length()));
      Texts.checkCount(parts.size());
      at += part.length() + delimiter.length();
    }
    return parts;
  }

  /** The versions and namespaces of RFC 9562. */
  private static void defineUuids(Overloads o) {
    o.scalar("uuid-ossp.uuid_nil() uuid", call -> new UUID(0, 0));
    ImmutableMap.of("dns", 0, "url", 1, "oid", 2, "x500", 4)
        .forEach((name, digit) ->
            o.scalar(
                "uuid-ossp.uuid_ns_" + name + "() uuid",
                call -> UUID.fromString("6ba7b81" + digit + "-9dad-11d1-80b4-00c04fd430c8")));
    o.scalar("uuid-ossp.uuid_generate_v1() uuid volatile", call -> timed(call.environment()));
    o.scalar("uuid-ossp.uuid_generate_v1mc() uuid volatile", call -> timed(call.environment()));
    o.add(
        "uuid-ossp.uuid_generate_v3(uuid, text) uuid",
        (UUID space, String name) -> hashed(3, "md5", space, name));
    o.scalar("uuid-ossp.uuid_generate_v4() uuid volatile", call -> random(call.environment()));
    o.add(
        "uuid-ossp.uuid_generate_v5(uuid, text) uuid",
        (UUID space, String name) -> hashed(5, "sha1", space, name));
  }

  static UUID random(Environment environment) {
    return uuid(4, environment.random(), environment.random());
  }

  /**
   * Makes a version 1 UUID: the time in units of 100 ns since 1582, with its low bits first. The
   * clock sequence and the node are random.
   */
  private static UUID timed(Environment environment) {
    long time = ChronoUnit.MILLIS.between(GREGORIAN_START, environment.now()) * 10_000;
    return uuid(
        1,
        (time << 32) | ((time >>> 16) & 0xFFFF_0000L) | (time >>> 48),
        environment.random() | MULTICAST);
  }

  private static UUID hashed(int version, String algorithm, UUID space, String name) {
    MessageDigest digest = digest(algorithm);
    digest.update(Longs.toByteArray(space.getMostSignificantBits()));
    digest.update(Longs.toByteArray(space.getLeastSignificantBits()));
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(bytes(name)));
    return uuid(version, hash.getLong(), hash.getLong());
  }

  /** Makes a UUID of 128 bits, and overwrites the bits of its version and variant. */
  static UUID uuid(long version, long high, long low) {
    return new UUID((high & ~0xF000L) | (version << 12), (low & (-1L >>> 2)) | Long.MIN_VALUE);
  }

  private static Bytes randomBytes(FunctionCall call) {
    long length = call.integer(0);
    if (length < 1 || length > RANDOM_BYTES_MAX) {
      throw SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION.error("Length not in range");
    }
    ByteWriter out = new ByteWriter();
    while (out.size() < length) {
      out.u64(call.environment().random());
    }
    return out.toBytes().slice(0, (int) length);
  }

  private static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (GeneralSecurityException e) {
      throw unknown(algorithm);
    }
  }

  private static Bytes hmac(Object data, Object key, String algorithm) {
    byte[] secret = bytes(key);
    try {
      Mac mac = Mac.getInstance("Hmac" + algorithm.replaceFirst("(?i)^sha-", "sha"));
      // The JDK refuses an empty key. HMAC pads each key with zeros.
      mac.init(new SecretKeySpec(secret.length == 0 ? new byte[1] : secret, algorithm));
      return Bytes.wrap(mac.doFinal(bytes(data)));
    } catch (GeneralSecurityException e) {
      throw unknown(algorithm);
    }
  }

  private static SqlException unknown(String algorithm) {
    return SqlState.INVALID_PARAMETER_VALUE.error(
        "Cannot use \"%s\": No such hash algorithm", algorithm);
  }

  private static byte[] bytes(Object value) {
    return value instanceof String text ? text.getBytes(UTF_8) : ((Bytes) value).shared();
  }
}
