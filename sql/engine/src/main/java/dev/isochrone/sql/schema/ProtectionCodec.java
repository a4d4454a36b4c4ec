package dev.isochrone.sql.schema;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import dev.isochrone.sql.syntax.Securable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Encodes the parts of definitions that concern access: roles, policies of row security, and an
 * object's {@code Protection}, which is its owner and privileges.
 *
 * <p>A definition's first byte is its <b>format</b>. Unless the protection is {@code NONE}, bits in
 * that byte announce it, and it follows the definition's body.
 */
final class ProtectionCodec {
  /** This bit of a format says that a {@link Protection} follows the definition. */
  private static final int PROTECTED = 0x40;

  /**
   * A word that is stored in the list of the flags' names, though it is no flag. It says that the
   * privileges on columns follow after the default privileges.
   */
  private static final String COLUMNS = "COLUMNS";

  /** A bit of a role's first byte: {@code CREATE ROLE} has made the role. */
  private static final int DECLARED = 1;

  /** A bit of the same byte: the time of the role's creation follows its settings. */
  private static final int DATED = 2;

  private ProtectionCodec() {}

  /** What a protection adds to the format of its definition. */
  static int bitsOf(Protection protection) {
    return protection.equals(Protection.NONE)
        ? 0
        : (PROTECTED
            | (protection.has(Protection.Flag.ROW_SECURITY)
                ? TableAttributes.ROW_SECURITY_BIT
                : 0));
  }

  /** The bits that {@code bitsOf} has added to the format of an encoded definition. */
  static int bitsIn(Bytes definition) {
    return definition.isEmpty()
        ? 0
        : (definition.at(0) & (PROTECTED | TableAttributes.ROW_SECURITY_BIT));
  }

  static void append(ByteWriter out, Protection protection) {
    if (bitsOf(protection) == 0) {
      return;
    }
    out.string(protection.owner());
    List<String> flags = new ArrayList<>();
    protection.flags().forEach(flag -> flags.add(flag.name()));
    if (!protection.columns().isEmpty()) {
      flags.add(COLUMNS);
    }
    list(out, flags, out::string);
    list(out, protection.acl().stream().toList(), acl -> write(out, acl));
    list(
        out,
        protection.defaults(),
        each -> write(out.string(each.role()).string(each.kind().name()), each.acl()));
    if (!protection.columns().isEmpty()) {
      list(
          out,
          protection.columns().entrySet(),
          each -> write(out.u32(each.getKey()), each.getValue()));
    }
  }

  static Protection protection(ByteReader in) throws FormatException {
    String owner = in.string();
    List<String> flags = in.list(1, ByteReader::string);
    return new Protection(
        owner,
        flags.stream()
            .filter(flag -> !flag.equals(COLUMNS))
            .map(Protection.Flag::valueOf)
            .collect(Collectors.toSet()),
        in.list(1, ProtectionCodec::acl).stream().findFirst(),
        in.list(
            1,
            same -> new Protection.Default(in.string(), Securable.valueOf(in.string()), acl(in))),
        flags.contains(COLUMNS)
            ? ImmutableMap.copyOf(in.list(1, same -> Map.entry(in.u32(), acl(in))))
            : Map.of());
  }

  private static Acl acl(ByteReader in) throws FormatException {
    return new Acl(in.list(1, same -> Acl.Item.parse(in.string(), in.string(), in.string())));
  }

  static RoleDefinition role(ByteReader in) throws FormatException {
    int bits = in.u8();
    return new RoleDefinition(
        (bits & DECLARED) != 0,
        Set.copyOf(in.list(1, same -> RoleAttribute.valueOf(in.string()))),
        ImmutableMap.copyOf(in.list(1, same -> Map.entry(in.string(), in.u8() == 1))),
        ImmutableMap.copyOf(in.list(1, same -> Map.entry(in.string(), in.string()))),
        (bits & DATED) != 0 ? in.hlc() : HlcTimestamp.MIN);
  }

  static Part.Policy policy(ByteReader in, int number, String name, List<Integer> columns)
      throws FormatException {
    return new Part.Policy(
        number,
        name,
        columns,
        Privilege.in(in.string()).stream().findFirst(),
        in.u8() == 1,
        in.list(1, ByteReader::string),
        Optional.ofNullable(Strings.emptyToNull(in.string())),
        Optional.ofNullable(Strings.emptyToNull(in.string())),
        in.list(1, ByteReader::string));
  }

  private static void write(ByteWriter out, Acl acl) {
    list(
        out,
        acl.items(),
        item -> out.string(item.grantee()).string(item.grantor()).string(item.letters()));
  }

  static void write(ByteWriter out, RoleDefinition role) {
    boolean isDated = role.createdAt().isAfter(HlcTimestamp.MIN);
    out.u8((role.isDeclared() ? DECLARED : 0) | (isDated ? DATED : 0));
    list(out, role.attributes(), each -> out.string(each.name()));
    list(
        out,
        role.memberships().entrySet(),
        each -> out.string(each.getKey()).u8(each.getValue() ? 1 : 0));
    list(
        out, role.settings().entrySet(), each -> out.string(each.getKey()).string(each.getValue()));
    if (isDated) {
      out.hlc(role.createdAt());
    }
  }

  static void write(ByteWriter out, Part.Policy policy) {
    out.string(String.valueOf(policy.letter())).u8(policy.isPermissive() ? 1 : 0);
    list(out, policy.roles(), out::string);
    out.string(policy.using().orElse("")).string(policy.check().orElse(""));
    list(out, policy.sources(), out::string);
  }

  private static <T> void list(ByteWriter out, Collection<T> elements, Consumer<T> write) {
    out.varint(elements.size());
    elements.forEach(write);
  }
}
