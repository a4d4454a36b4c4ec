package dev.isochrone.model.access;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Encodes the access policy and its changes.
 *
 * <p>A grant is stored as its canonical text, and grants ascend by holder and then by text.
 */
public final class AccessCodec {
  private static final int FORMAT = 1;
  private static final String POLICY = "access policy";
  private static final String CHANGE = "change of the access policy";

  private static final int CREATE_USER = 1;
  private static final int SET_PASSWORD = 2;
  private static final int DROP_USER = 3;
  private static final int CREATE_ROLE = 4;
  private static final int DROP_ROLE = 5;
  private static final int ADD_GRANT = 6;
  private static final int REMOVE_GRANT = 7;
  private static final int SET_ENABLED = 8;

  /**
   * A password's stored key has the number of Argon2id passes in one byte. This bit is set in that
   * byte if a SCRAM verifier, for the logins of PostgreSQL's clients, follows the key.
   */
  private static final int WITH_SCRAM = 0x80;

  private AccessCodec() {}

  public static Bytes encode(AccessPolicy policy) {
    return encode(policy, UnaryOperator.identity());
  }

  /** Omits the verifiers of SCRAM, which 0.3.0 can't read and which are cheaper to attack. */
  public static Bytes encodeForBackup(AccessPolicy policy) {
    return encode(policy, PasswordKey::withoutScram);
  }

  private static Bytes encode(AccessPolicy policy, UnaryOperator<PasswordKey> keys) {
    ByteWriter out =
        new ByteWriter().u8(FORMAT).u64(policy.version()).u8(policy.isEnabled() ? 1 : 0);
    out.varint(policy.users().size());
    policy.users().forEach((name, key) -> key(out.string(name), keys.apply(key)));
    out.varint(policy.roles().size());
    policy.roles().forEach(out::string);
    out.varint(policy.grants().size());
    policy.grants().forEach(grant -> out.string(grant.toString()));
    return out.toBytes();
  }

  public static AccessPolicy decodePolicy(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, POLICY);
    try {
      AccessPolicy policy = policy(in);
      requireCanonical(bytes, encode(policy), POLICY);
      return policy;
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed(POLICY);
    }
  }

  private static AccessPolicy policy(ByteReader in) throws FormatException {
    long version = in.nonNegativeLong("version");
    boolean isEnabled = in.u8() == 1;
    SortedMap<String, PasswordKey> users = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      users.put(Principal.local(in.string()).name(), key(in));
    }
    SortedSet<String> roles = new TreeSet<>();
    for (int left = in.count(1); left > 0; left--) {
      roles.add(Principal.local(in.string()).name());
    }
    SortedSet<Grant> grants = new TreeSet<>();
    for (int left = in.count(1); left > 0; left--) {
      grants.add(Grant.parse(in.string()));
    }
    return new AccessPolicy(version, isEnabled, users, roles, grants);
  }

  public static Bytes encode(AccessChange change) {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    if (change instanceof AccessChange.CreateUser create) {
      key(out.u8(CREATE_USER).string(create.name()), create.key());
    } else if (change instanceof AccessChange.SetPassword set) {
      key(out.u8(SET_PASSWORD).string(set.name()), set.key());
      out.u8(set.replaced().isPresent() ? 1 : 0);
      set.replaced().ifPresent(replaced -> key(out, replaced));
    } else if (change instanceof AccessChange.DropUser drop) {
      out.u8(DROP_USER).string(drop.name());
    } else if (change instanceof AccessChange.CreateRole create) {
      out.u8(CREATE_ROLE).string(create.name());
    } else if (change instanceof AccessChange.DropRole drop) {
      out.u8(DROP_ROLE).string(drop.name());
    } else if (change instanceof AccessChange.AddGrant add) {
      out.u8(ADD_GRANT).string(add.grant().toString());
    } else if (change instanceof AccessChange.RemoveGrant remove) {
      out.u8(REMOVE_GRANT).string(remove.grant().toString());
    } else {
      out.u8(SET_ENABLED).u8(((AccessChange.SetEnabled) change).isEnabled() ? 1 : 0);
    }
    return out.toBytes();
  }

  public static AccessChange decodeChange(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, CHANGE);
    try {
      AccessChange change = change(in);
      requireCanonical(bytes, encode(change), CHANGE);
      return change;
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed(CHANGE);
    }
  }

  private static AccessChange change(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case CREATE_USER -> new AccessChange.CreateUser(in.string(), key(in));
      case SET_PASSWORD ->
          new AccessChange.SetPassword(
              in.string(), key(in), in.u8() == 1 ? Optional.of(key(in)) : Optional.empty());
      case DROP_USER -> new AccessChange.DropUser(in.string());
      case CREATE_ROLE -> new AccessChange.CreateRole(in.string());
      case DROP_ROLE -> new AccessChange.DropRole(in.string());
      case ADD_GRANT -> new AccessChange.AddGrant(Grant.parse(in.string()));
      case REMOVE_GRANT -> new AccessChange.RemoveGrant(Grant.parse(in.string()));
      case SET_ENABLED -> new AccessChange.SetEnabled(in.u8() == 1);
      default ->
          throw new FormatException(
              FormatException.Problem.NEWER_FORMAT, CHANGE + " of kind " + kind);
    };
  }

  /**
   * Requires the input to equal its encoding. That rejects trailing bytes, unsorted entries, other
   * spellings and invalid flags.
   */
  private static void requireCanonical(Bytes given, Bytes encoded, String form)
      throws FormatException {
    if (!given.equals(encoded)) {
      throw FormatException.malformed(form);
    }
  }

  private static void key(ByteWriter out, PasswordKey key) {
    out.u32(key.cost().memoryKibibytes())
        .u8(key.cost().passes() | (key.scram().isPresent() ? WITH_SCRAM : 0))
        .bytes(key.salt())
        .bytes(key.publicKey());
    key.scram()
        .ifPresent(scram ->
            out.u32(scram.iterations())
                .bytes(scram.salt())
                .bytes(scram.storedKey())
                .bytes(scram.serverKey()));
  }

  private static PasswordKey key(ByteReader in) throws FormatException {
    int memory = in.u32();
    int passes = in.u8();
    PasswordKey key =
        new PasswordKey(new PasswordKey.Cost(memory, passes & ~WITH_SCRAM), in.bytes(), in.bytes());
    return (passes & WITH_SCRAM) == 0
        ? key
        : key.with(new PasswordKey.Scram(in.u32(), in.bytes(), in.bytes(), in.bytes()));
  }
}
