package dev.isochrone.sql.catalog;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.Securable;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * PostgreSQL's functions that tell about roles and privileges, such as {@code has_table_privilege},
 * {@code pg_has_role} and {@code aclexplode}.
 */
final class AccessFunctions {
  private static final String NAME = "(\"(?:[^\"]|\"\")*+\"|\\w*+)";

  /** The text of an {@code aclitem}: grantee=privileges/grantor, as in {@code ada=r*w/bob}. */
  private static final Pattern ITEM = Pattern.compile(NAME + "=([a-zA-Z*]*+)/" + NAME);

  private static final Pattern OPTION = Pattern.compile("(?i) with (grant|admin) option$");

  /** Finds an object by its name or OID. Empty if all roles may use it. */
  private interface Finder {
    Optional<Guarded> find(Visible visible, Object key);
  }

  private AccessFunctions() {}

  static void define(Overloads functions) {
    for (String kind : List.of("table", "sequence", "any_column")) {
      define(functions, kind, "", byOid(Types.REGCLASS));
    }
    define(functions, "column", ", text", byOid(Types.REGCLASS));
    define(functions, "column", ", int2", byOid(Types.REGCLASS));
    define(functions, "function", "", byOid(Types.REGPROCEDURE));
    define(functions, "type", "", (visible, key) -> Optional.empty());
    define(functions, "schema", "", AccessFunctions::schema);
    define(functions, "database", "", AccessFunctions::database);
    for (String roles :
        List.of("name", "oid", "name, name", "name, oid", "oid, name", "oid, oid")) {
      functions.scalar("pg_has_role(" + roles + ", text) bool", AccessFunctions::hasRole);
    }
    functions.scalar(
        "row_security_active(regclass) bool",
        call ->
            Visible.of(call)
                .relation(call.integer(0), Table.class)
                .filter(authority(call).current()::isRestricted)
                .isPresent());
    functions.scalar(
        "pg_get_userbyid(oid) name",
        call ->
            authority(call)
                .nameOf(call.integer(0))
                .orElse("unknown (OID=" + call.integer(0) + ")"));
    functions.scalar(
        "to_regrole(text) regrole",
        call ->
            Optional.of(Parser.name(call.text(0)).name())
                .filter(authority(call).roles()::exists)
                .map(Roles::oidOf)
                .orElse(null));
    functions.scalar("acldefault(char, oid) aclitem[]", AccessFunctions::initial);
    functions.generator(
        "aclexplode(aclitem[]) (grantor oid, grantee oid, privilege_type text, is_grantable bool)",
        call ->
            call.<SqlArray>get(0).elements().stream()
                .map(text -> parse(String.valueOf(text)))
                .flatMap(item ->
                    item.privileges().stream()
                        .map(each ->
                            List.<Object>of(
                                Roles.oidOf(item.grantor()),
                                Roles.oidOf(item.grantee()),
                                each.name(),
                                item.grantable().contains(each))))
                .iterator());
  }

  /**
   * Defines the overloads of {@code has_KIND_privilege}. Each takes an optional role, the object,
   * perhaps a column, and a list of privileges.
   *
   * @param column the type of the argument that names a column, after a comma; empty for none
   */
  private static void define(Overloads functions, String kind, String column, Finder finder) {
    for (String first :
        List.of("text", "oid", "name, text", "name, oid", "oid, text", "oid, oid")) {
      functions.scalar(
          "has_" + kind + "_privilege(" + first + column + ", text) bool",
          call -> hasPrivilege(call, first.contains(",") ? 1 : 0, kind.endsWith("column"), finder));
    }
  }

  private static Authority authority(FunctionCall call) {
    return Visible.of(call).context().authority();
  }

  private static long oidOf(Visible visible, Type type, Object key) {
    return key instanceof Long oid ? oid : visible.context().oidOf(type.oid(), (String) key);
  }

  private static Finder byOid(Type type) {
    return (visible, key) ->
        visible.schema().objectWithOid((int) oidOf(visible, type, key)).map(Guarded::of);
  }

  private static Optional<Guarded> schema(Visible visible, Object key) {
    long oid =
        oidOf(visible, Types.REGNAMESPACE, key instanceof String name ? Names.quote(name) : key);
    return visible.schema().namespaces().stream()
        .filter(each -> each.oid() == oid)
        .findAny()
        .map(found -> Guarded.of(visible.schema(), found));
  }

  private static Optional<Guarded> database(Visible visible, Object key) {
    return key instanceof Long oid
        ? visible.schema().databases().stream()
            .filter(each -> each.oid() == oid)
            .findAny()
            .map(found -> Guarded.of(visible.schema(), found))
        : Optional.of(Guarded.ofDatabase(visible.schema(), (String) key));
  }

  /**
   * The role in an argument; the session's if the position is negative. An unknown OID counts as
   * {@code PUBLIC}.
   */
  private static String role(FunctionCall call, int position) {
    Authority authority = authority(call);
    if (position < 0) {
      return authority.user();
    } else if (call.orNull(position) instanceof Long oid) {
      return authority.nameOf(oid).orElse(Acl.PUBLIC);
    }
    return call.text(position).equals(Acl.PUBLIC)
        ? Acl.PUBLIC
        : authority.roles().require(call.text(position));
  }

  /**
   * Whether any word of the last argument passes a test. That argument is a list such as {@code
   * 'SELECT, UPDATE WITH GRANT OPTION'}. The test gets each word, and whether it asks for the
   * option to pass the right on.
   */
  private static boolean hasAny(FunctionCall call, BiPredicate<String, Boolean> test) {
    return Splitter.on(',')
        .trimResults()
        .splitToStream(call.text(call.size() - 1))
        .anyMatch(word ->
            test.test(
                Ascii.toUpperCase(OPTION.matcher(word).replaceFirst("")),
                OPTION.matcher(word).find()));
  }

  /**
   * Answers {@code has_..._privilege}. If the finder gives no object, a superuser has all
   * privileges, and other roles have {@code SELECT}, {@code USAGE} and {@code EXECUTE}.
   *
   * @param position the position of the argument that names the object; 1 if a role precedes it
   */
  private static boolean hasPrivilege(
      FunctionCall call, int position, boolean isOfColumns, Finder finder) {
    Actor actor = authority(call).actor(role(call, position - 1));
    Optional<Guarded> object = finder.find(Visible.of(call), call.get(position));
    // Privileges on single columns count besides those on the whole table. With the grant option,
    // the question is whether the actor could pass the privilege on in any role's name.
    Acl ofColumns =
        object
            .filter(any -> isOfColumns)
            .map(table -> aclOfColumns(call, position + 1, table))
            .orElse(Acl.EMPTY);
    return hasAny(
        call,
        (word, isOption) -> {
          Privilege privilege = Privilege.named(word).orElseThrow(() -> unknown(word));
          return object
              .map(found ->
                  isOption
                      ? actor.grantorOf(found, ofColumns, privilege).isPresent()
                      : (actor.permits(found, privilege) || actor.isIn(ofColumns, privilege)))
              .orElse(
                  actor.isSuperuser()
                      || (!isOption
                          && Set.of(Privilege.SELECT, Privilege.USAGE, Privilege.EXECUTE)
                              .contains(privilege)));
        });
  }

  /**
   * Returns the privileges on the column that the argument at this position names. If that is the
   * last argument, the call is {@code has_any_column_privilege}, and gets the privileges on all
   * columns.
   */
  private static Acl aclOfColumns(FunctionCall call, int position, Guarded object) {
    Object wanted = call.get(position);
    return new Acl(
        object.holder().stream()
            .flatMap(table -> table.definition().columns().stream())
            .filter(column ->
                position == call.size() - 1
                    || wanted.equals(column.name())
                    || wanted.equals((long) column.number()))
            .flatMap(column -> object.protection().column(column.number()).items().stream())
            .toList());
  }

  /**
   * Answers {@code pg_has_role}. Its last arguments are the role and the list. The member may
   * precede them; without it, the position is negative, which means the session's role. {@code
   * MEMBER} asks for any membership, and {@code USAGE} whether the member has the role's rights
   * without {@code SET ROLE}.
   */
  private static boolean hasRole(FunctionCall call) {
    Roles roles = authority(call).roles();
    String member = role(call, call.size() - 3);
    String role = role(call, call.size() - 2);
    return hasAny(
        call,
        (word, isOption) ->
            isOption
                ? roles.hasAdminOption(member, role)
                : switch (word) {
                  case "MEMBER" -> roles.isMember(member, role);
                  case "USAGE" ->
                      roles.isSuperuser(member) || roles.inherited(member).contains(role);
                  default -> throw unknown(word);
                });
  }

  private static SqlException unknown(String word) {
    return SqlState.INVALID_PARAMETER_VALUE.error("unrecognized privilege type: \"%s\"", word);
  }

  /**
   * Answers {@code acldefault}: the privileges that a new object of a kind has. Its letters differ
   * from those of {@code pg_default_acl}: sequences have {@code s}, and {@code S} is no kind that
   * exists here. Languages ({@code l}) have the privileges of types.
   */
  private static SqlArray initial(FunctionCall call) {
    String letter =
        switch (call.text(0)) {
          case "s" -> "S";
          case "S" -> "";
          case "l" -> "T";
          default -> call.text(0);
        };
    return SqlArray.of(
        print(
            Stream.of(Securable.values())
                .filter(kind -> letter.equals(String.valueOf(kind.letter())))
                .findAny()
                .map(kind -> Acl.initial(kind, role(call, 1)))
                .orElse(Acl.EMPTY)));
  }

  /** The values of an {@code aclitem[]}. */
  static List<String> print(Acl acl) {
    return Lists.transform(
        acl.items(),
        item -> quote(item.grantee()) + "=" + item.letters() + "/" + quote(item.grantor()));
  }

  private static String quote(String role) {
    return role.equals(Acl.PUBLIC)
        ? ""
        : role.matches("\\w+") ? role : '"' + role.replace("\"", "\"\"") + '"';
  }

  private static Acl.Item parse(String text) {
    Matcher item = ITEM.matcher(text);
    if (!item.matches()) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error("invalid input syntax for type aclitem");
    }
    return Acl.Item.parse(unquote(item.group(1)), unquote(item.group(3)), item.group(2));
  }

  private static String unquote(String role) {
    return role.isEmpty() ? Acl.PUBLIC : role.startsWith("\"") ? Parser.name(role).name() : role;
  }
}
