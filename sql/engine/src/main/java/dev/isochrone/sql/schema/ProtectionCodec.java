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

/** Encodes the parts of definitions that concern access: docs/formats.md, "SQL definitions". */
final class ProtectionCodec {
  /** The format that precedes a definition with a {@link Protection}. */
  private static final int FORMAT = 16;

  private ProtectionCodec() {}

  static Bytes wrap(Protection protection, Bytes definition) {
    if (protection.equals(Protection.NONE)) {
      return definition;
    }
    ByteWriter out =
        new ByteWriter()
            .u8(
                protection.has(Protection.Flag.ROW_SECURITY)
                    ? TableAttributes.FORMAT_WITH_ROW_SECURITY
                    : FORMAT)
            .u8(definition.at(1));
    out.bytes(definition).string(protection.owner());
    list(out, protection.flags(), flag -> out.string(flag.name()));
    list(out, protection.acl().stream().toList(), acl -> write(out, acl));
    list(
        out,
        protection.defaults(),
        each -> write(out.string(each.role()).string(each.kind().name()), each.acl()));
    return out.toBytes();
  }

  static boolean isWrapped(Bytes bytes) {
    return !bytes.isEmpty()
        && (bytes.at(0) == FORMAT || bytes.at(0) == TableAttributes.FORMAT_WITH_ROW_SECURITY);
  }

  /** A definition's bytes without their protection. */
  record Unwrapped(Bytes definition, Protection protection) {}

  static Unwrapped unwrap(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    int unused = in.u16();
    Unwrapped both =
        new Unwrapped(
            in.bytes(),
            new Protection(
                in.string(),
                Set.copyOf(in.list(1, same -> Protection.Flag.valueOf(in.string()))),
                in.list(1, ProtectionCodec::acl).stream().findFirst(),
                in.list(
                    1,
                    same ->
                        new Protection.Default(
                            in.string(), Securable.valueOf(in.string()), acl(in)))));
    in.checkEnd("SQL definition");
    if (isWrapped(both.definition())) {
      throw FormatException.malformed("a definition has two owners");
    }
    return both;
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
