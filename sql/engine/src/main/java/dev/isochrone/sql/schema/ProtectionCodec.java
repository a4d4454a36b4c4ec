package dev.isochrone.sql.schema;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.RoleAttribute;
import dev.isochrone.sql.syntax.Securable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Encodes the parts of definitions that concern access. */
final class ProtectionCodec {
  /** This bit of a format says that a {@link Protection} follows the definition. */
  private static final int PROTECTED = 0x40;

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
    list(out, protection.flags(), flag -> out.string(flag.name()));
    list(out, protection.acl().stream().toList(), acl -> write(out, acl));
    list(
        out,
        protection.defaults(),
        each -> write(out.string(each.role()).string(each.kind().name()), each.acl()));
  }

  static Protection protection(ByteReader in) throws FormatException {
    return new Protection(
        in.string(),
        Set.copyOf(in.list(1, same -> Protection.Flag.valueOf(in.string()))),
        in.list(1, ProtectionCodec::acl).stream().findFirst(),
        in.list(
            1,
            same -> new Protection.Default(in.string(), Securable.valueOf(in.string()), acl(in))));
  }

  private static Acl acl(ByteReader in) throws FormatException {
    return new Acl(in.list(1, same -> Acl.Item.parse(in.string(), in.string(), in.string())));
  }

  static RoleDefinition role(ByteReader in) throws FormatException {
    return new RoleDefinition(
        in.u8() == 1,
        Set.copyOf(in.list(1, same -> RoleAttribute.valueOf(in.string()))),
        ImmutableMap.copyOf(in.list(1, same -> Map.entry(in.string(), in.u8() == 1))),
        ImmutableMap.copyOf(in.list(1, same -> Map.entry(in.string(), in.string()))));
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
    list(out.u8(role.isDeclared() ? 1 : 0), role.attributes(), each -> out.string(each.name()));
    list(
        out,
        role.memberships().entrySet(),
        each -> out.string(each.getKey()).u8(each.getValue() ? 1 : 0));
    list(
        out, role.settings().entrySet(), each -> out.string(each.getKey()).string(each.getValue()));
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
