package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Inet;
import java.math.BigInteger;
import java.util.List;

/** The functions and operators of {@code inet} and {@code cidr}. */
final class NetworkFunctions {
  private NetworkFunctions() {}

  static void define(Overloads o) {
    o.add(">>=(inet, inet) bool", (Inet a, Inet b) -> a.contains(b));
    o.add("<<=(inet, inet) bool", (Inet a, Inet b) -> b.contains(a));
    o.add(">>(inet, inet) bool", (Inet a, Inet b) -> a.contains(b) && !b.contains(a));
    o.add("<<(inet, inet) bool", (Inet a, Inet b) -> b.contains(a) && !a.contains(b));
    o.add("&&(inet, inet) bool", (Inet a, Inet b) -> a.contains(b) || b.contains(a));
    o.add("+(inet, int8) inet", (Inet a, Long n) -> add(a, BigInteger.valueOf(n)));
    o.add("-(inet, int8) inet", (Inet a, Long n) -> add(a, BigInteger.valueOf(n).negate()));
    o.add("host(inet) text", (Inet a) -> a.host());
    o.add("family(inet) int4", (Inet a) -> a.width() == Inet.V4 ? 4L : 6L);
    o.add("masklen(inet) int4", (Inet a) -> (long) a.prefix());
    o.add("network(inet) cidr", (Inet a) -> a.network());
    o.add("broadcast(inet) inet", (Inet a) -> a.with(a.address().or(a.hostMask())));
    o.add("hostmask(inet) inet", (Inet a) -> new Inet(a.width(), a.hostMask(), a.width()));
    o.add(
        "netmask(inet) inet",
        (Inet a) -> new Inet(a.width(), a.withPrefix(0).hostMask().xor(a.hostMask()), a.width()));
    o.add("set_masklen(inet, int4) inet", NetworkFunctions::withPrefix);
    o.add("set_masklen(cidr, int4) cidr", (Inet a, Long n) -> withPrefix(a, n).network());
    List.of("-(inet, inet)", "+(int8, inet)").forEach(o::lacking);
    for (String type : List.of("inet", "macaddr")) {
      List.of("&(T, T)", "|(T, T)", "~(T)").forEach(form -> o.lacking(form.replace("T", type)));
    }
  }

  private static Inet add(Inet value, BigInteger distance) {
    BigInteger sum = value.address().add(distance);
    if (sum.signum() < 0 || sum.bitLength() > value.width()) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("result is out of range");
    }
    return value.with(sum);
  }

  private static Inet withPrefix(Inet value, Long prefix) {
    if (prefix < -1 || prefix > value.width()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid mask length: %s", prefix);
    }
    return value.withPrefix(prefix == -1 ? value.width() : prefix.intValue());
  }
}
