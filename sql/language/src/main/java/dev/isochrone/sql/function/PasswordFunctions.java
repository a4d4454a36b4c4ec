package dev.isochrone.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.common.base.Ascii;
import com.google.common.io.BaseEncoding;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Md5Crypt;
import org.apache.commons.codec.digest.UnixCrypt;

/** pgcrypto's {@code crypt} and {@code gen_salt}. */
final class PasswordFunctions {
  private static final BaseEncoding BASE64 = BaseEncoding.base64().omitPadding();
  private static final String STANDARD_DIGITS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  private static final String DIGITS =
      "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  private static final Pattern BLOWFISH_SALT =
      Pattern.compile("\\$2a\\$(0[4-9]|[12]\\d|3[01])\\$([./A-Za-z0-9]{22})");
  private static final int COST_DEFAULT = 6;

  /**
   * The highest cost of a Blowfish hash. A hash can't be cancelled, and this takes a few seconds.
   */
  private static final int COST_MAX = 15;

  /** Bounds the time of an MD5 hash, which reads the password a thousand times. */
  private static final int PASSWORD_LENGTH_MAX = 64 << 10;

  private PasswordFunctions() {}

  static void define(Overloads o) {
    o.add("pgcrypto.crypt(text, text) text", PasswordFunctions::crypt);
    o.scalar("pgcrypto.gen_salt(text) text volatile", call -> salt(call, COST_DEFAULT));
    o.scalar("pgcrypto.gen_salt(text, int4) text volatile", call -> salt(call, call.integer(1)));
  }

  private static String crypt(String password, String salt) {
    if (password.length() > PASSWORD_LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a password has at most %s characters", PASSWORD_LENGTH_MAX);
    }
    byte[] bytes = password.getBytes(UTF_8);
    Matcher blowfish = BLOWFISH_SALT.matcher(salt);
    if (blowfish.lookingAt()) {
      return blowfish(bytes, Integer.parseInt(blowfish.group(1)), blowfish.group(2));
    } else if (salt.startsWith("_")) {
      throw SqlException.notSupported("the algorithm xdes");
    }
    try {
      return salt.startsWith("$1$")
          ? Md5Crypt.md5Crypt(bytes, salt)
          : UnixCrypt.crypt(bytes, salt.substring(0, Math.min(2, salt.length())));
    } catch (IllegalArgumentException e) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid salt");
    }
  }

  private static String blowfish(byte[] password, int cost, String salt) {
    if (cost > COST_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "the cost of a Blowfish hash is at most %s", COST_MAX);
    }
    BCrypt.Version version = BCrypt.Version.VERSION_2A;
    byte[] hash =
        BCrypt.with(version, LongPasswordStrategies.truncate(version))
            .hash(cost, BASE64.decode(translate(salt, DIGITS, STANDARD_DIGITS)), password);
    return new String(hash, UTF_8);
  }

  private static String salt(FunctionCall call, long cost) {
    String digits = randomDigits(call.environment());
    return switch (Ascii.toLowerCase(call.text(0))) {
      case "bf" -> {
        if (cost < BCrypt.MIN_COST || cost > BCrypt.MAX_COST) {
          throw SqlState.INVALID_PARAMETER_VALUE.error("gen_salt: Incorrect number of rounds");
        }
        yield String.format(Locale.ROOT, "$2a$%02d$%s", cost, digits);
      }
      case "md5" -> "$1$" + digits.substring(0, 8);
      case "des" -> digits.substring(0, 2);
      case "xdes" -> throw SqlException.notSupported("the algorithm xdes");
      default -> throw SqlState.INVALID_PARAMETER_VALUE.error("gen_salt: Unknown salt algorithm");
    };
  }

  /** Returns 128 random bits as 22 digits of bcrypt's base 64 alphabet. */
  private static String randomDigits(Environment environment) {
    byte[] bits =
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(environment.random())
            .putLong(environment.random())
            .array();
    return translate(BASE64.encode(bits), STANDARD_DIGITS, DIGITS);
  }

  private static String translate(String digits, String from, String to) {
    StringBuilder out = new StringBuilder();
    digits.chars().forEach(digit -> out.append(to.charAt(from.indexOf(digit))));
    return out.toString();
  }
}
