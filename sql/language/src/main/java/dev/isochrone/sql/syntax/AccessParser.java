package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.AccessStatement.AclChange;
import dev.isochrone.sql.syntax.AccessStatement.ChangeAcls;
import dev.isochrone.sql.syntax.AccessStatement.ChangeDefaults;
import dev.isochrone.sql.syntax.AccessStatement.CommentOnPolicy;
import dev.isochrone.sql.syntax.AccessStatement.ConfigureRole;
import dev.isochrone.sql.syntax.AccessStatement.DefinePolicy;
import dev.isochrone.sql.syntax.AccessStatement.DefineRole;
import dev.isochrone.sql.syntax.AccessStatement.Disown;
import dev.isochrone.sql.syntax.AccessStatement.DropPolicy;
import dev.isochrone.sql.syntax.AccessStatement.DropRoles;
import dev.isochrone.sql.syntax.AccessStatement.Granted;
import dev.isochrone.sql.syntax.AccessStatement.Membership;
import dev.isochrone.sql.syntax.AccessStatement.OfPolicy;
import dev.isochrone.sql.syntax.AccessStatement.OfRoles;
import dev.isochrone.sql.syntax.AccessStatement.RenamePolicy;
import dev.isochrone.sql.syntax.AccessStatement.SetDatabaseOwner;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Parses an {@link AccessStatement}. */
final class AccessParser {
  private static final Set<String> VERBS =
      Set.of("grant", "revoke", "create", "alter", "drop", "comment", "reassign");
  private static final Set<String> ROLE_KEYWORDS =
      Set.of("current_user", "current_role", "session_user");
  private static final Map<String, Securable> KINDS =
      Map.of(
          "table",
          Securable.TABLE,
          "sequence",
          Securable.SEQUENCE,
          "function",
          Securable.FUNCTION,
          "procedure",
          Securable.FUNCTION,
          "routine",
          Securable.FUNCTION,
          "type",
          Securable.TYPE,
          "domain",
          Securable.TYPE,
          "schema",
          Securable.SCHEMA,
          "database",
          Securable.DATABASE);
  private static final Set<String> OTHER_KINDS =
      Set.of("language", "foreign", "large", "parameter", "tablespace");

  private AccessParser() {}

  /** Empty if another statement comes next. */
  static Optional<AccessStatement> statement(Tokens in) {
    String verb = in.peek().key();
    if (!VERBS.contains(verb)) {
      return Optional.empty();
    } else if (in.is("grant") || in.is("revoke")) {
      AccessStatement.Body body = grant(in, /* isForDefaults= */ false);
      return of(verb + (body instanceof Membership ? " role" : ""), body);
    } else if (in.accept("alter", "default", "privileges")) {
      return of("alter default privileges", defaults(in));
    } else if (in.accept("reassign")) {
      in.expect("owned", "by");
      List<RoleSpec> roles = roles(in);
      in.expect("to");
      return of("reassign owned", new Disown(roles, Optional.of(role(in)), /* isCascade= */ false));
    } else if (in.is("comment")) {
      return in.accept("comment", "on", "policy") ? of(verb, policy(in, verb)) : Optional.empty();
    } else if (in.accept("drop", "owned", "by")) {
      return of(
          "drop owned", new Disown(roles(in), Optional.empty(), DefinitionParser.isCascade(in)));
    } else if (in.peek(3).is("owner") && in.peek(4).is("to") && in.accept("alter", "database")) {
      String name = in.name();
      in.expect("owner", "to");
      return of("alter database", new SetDatabaseOwner(name, role(in)));
    } else if (in.accept(verb, "policy")) {
      return of(verb + " policy", policy(in, verb));
    }
    in.refuse("user mappings", verb, "user", "mapping");
    boolean isUser = in.accept(verb, "user");
    if (!isUser && !in.accept(verb, "role") && !in.accept(verb, "group")) {
      return Optional.empty();
    }
    return of(
        verb + " role",
        switch (verb) {
          case "drop" -> new DropRoles(in.accept("if", "exists"), roles(in));
          case "create" -> defineRole(in, role(in), /* isNew= */ true, isUser);
          default -> alterRole(in);
        });
  }

  private static Optional<AccessStatement> of(String tag, AccessStatement.Body body) {
    return Optional.of(new AccessStatement(Ascii.toUpperCase(tag), body));
  }

  static RoleSpec role(Tokens in) {
    boolean isKeyword = ROLE_KEYWORDS.contains(in.peek().key());
    in.require(isKeyword || in.peek().isName() || in.peek().isTypeOrFunctionName());
    return new RoleSpec(in.label(), isKeyword);
  }

  private static List<RoleSpec> roles(Tokens in) {
    in.accept("group");
    return in.list(AccessParser::role);
  }

  private static OfRoles alterRole(Tokens in) {
    in.refuse("ALTER ROLE ALL", "all");
    RoleSpec role = role(in);
    in.refuse("renaming a role", "rename");
    in.refuse("settings of a role for one database", "in", "database");
    if (in.is("set") || in.is("reset")) {
      return new ConfigureRole(role, ControlParser.defaultSetting(in));
    }
    return defineRole(in, role, /* isNew= */ false, /* logsIn= */ false);
  }

  private static DefineRole defineRole(Tokens in, RoleSpec role, boolean isNew, boolean logsIn) {
    Map<RoleAttribute, Boolean> attributes = new EnumMap<>(RoleAttribute.class);
    Optional<String> password = Optional.empty();
    OptionalLong connectionLimit = OptionalLong.empty();
    List<Membership> memberships = new ArrayList<>();
    in.accept("with");
    while (!in.isAtEndOfStatement()) {
      if (in.accept("password") || in.accept("encrypted", "password")) {
        password = Optional.of(in.accept("null") ? "" : in.string());
      } else if (isNew && (in.accept("in", "role") || in.accept("in", "group"))) {
        memberships.add(
            new Membership(/* isGrant= */ true, roles(in), List.of(role), /* isOption= */ false));
      } else if (isNew && (in.is("role") || in.is("user") || in.is("admin"))) {
        boolean isAdmin = in.next().is("admin");
        memberships.add(new Membership(/* isGrant= */ true, List.of(role), roles(in), isAdmin));
      } else if (in.accept("connection", "limit")) {
        connectionLimit = OptionalLong.of(in.integer());
      } else if (in.accept("valid", "until")) {
        if (!in.string().equals("infinity")) {
          throw in.notSupported("VALID UNTIL");
        }
      } else if (!in.accept("noreplication")) {
        attribute(in, attributes);
      }
    }
    if (logsIn) {
      attributes.putIfAbsent(RoleAttribute.LOGIN, true);
    }
    return new DefineRole(isNew, role, attributes, password, connectionLimit, memberships);
  }

  private static void attribute(Tokens in, Map<RoleAttribute, Boolean> attributes) {
    in.refuse("a role with REPLICATION", "replication");
    Token word = in.next();
    boolean isOn = !word.key().startsWith("no");
    RoleAttribute attribute =
        Enums.getIfPresent(
                RoleAttribute.class, Ascii.toUpperCase(word.key().substring(isOn ? 0 : 2)))
            .toJavaUtil()
            .orElseThrow(() -> in.unexpected(word));
    if (attributes.put(attribute, isOn) != null) {
      throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options").at(word.at());
    }
  }

  /**
   * Reads a {@code GRANT} or {@code REVOKE} of roles or of privileges. Both begin with a list of
   * words: these are roles if {@code TO} or {@code FROM} follows, and privileges if {@code ON}
   * follows.
   *
   * @param isForDefaults whether it is part of {@code ALTER DEFAULT PRIVILEGES}, which names no
   *     objects
   */
  private static AccessStatement.Body grant(Tokens in, boolean isForDefaults) {
    boolean isGrant = in.next().is("grant");
    boolean isOption =
        !isGrant && (in.accept("grant", "option", "for") || in.accept("admin", "option", "for"));
    int at = in.at();
    List<Word> words = words(in);
    if (!isForDefaults && !words.isEmpty() && in.accept(isGrant ? "to" : "from")) {
      var membership =
          new Membership(
              isGrant,
              Lists.transform(words, word -> new RoleSpec(word.text(), /* isKeyword= */ false)),
              roles(in),
              isGrant ? in.accept("with", "admin", "option") : isOption);
      var _ = isCascade(in, isGrant);
      return membership;
    }
    in.expect("on");
    boolean isAll = !isForDefaults && in.accept("all");
    String word = kind(in, isAll || isForDefaults);
    Securable kind = Objects.requireNonNull(KINDS.get(word));
    boolean isNamed = !isAll && !isForDefaults;
    List<FunctionSignature> functions =
        (isNamed && kind == Securable.FUNCTION)
            ? in.list(list -> FunctionParser.signature(list, Ascii.toUpperCase(word)))
            : List.of();
    List<QualifiedName> names =
        (isNamed && functions.isEmpty()) ? in.list(Tokens::qualifiedName) : List.of();
    // ALL ... IN SCHEMA exists only for the first kinds: tables, sequences and functions.
    in.require(!isAll || (kind.compareTo(Securable.FUNCTION) <= 0 && in.accept("in", "schema")));
    List<String> schemas = isAll ? in.list(Tokens::name) : List.of();
    in.expect(isGrant ? "to" : "from");
    List<Granted> privileges = words.stream().map(each -> each.toPrivilege(at)).toList();
    return new ChangeAcls(
        new AclChange(
            isGrant,
            kind,
            privileges,
            roles(in),
            isGrant ? in.accept("with", "grant", "option") : isOption,
            isCascade(in, isGrant)),
        word,
        names,
        functions,
        schemas);
  }

  /** The name of a privilege or of a role. */
  private record Word(String text, List<String> columns) {
    Granted toPrivilege(int at) {
      return new Granted(
          Privilege.named(text)
              .orElseThrow(() ->
                  SqlState.SYNTAX_ERROR.error("unrecognized privilege type \"%s\"", text).at(at)),
          columns);
    }
  }

  /** Reads the privileges or roles after the verb. Empty for all privileges on the whole object. */
  private static List<Word> words(Tokens in) {
    if (!in.accept("all", "privileges") && !in.accept("all")) {
      return in.list(same -> new Word(in.label(), columns(in)));
    }
    List<String> columns = columns(in);
    return columns.isEmpty()
        ? List.of()
        : Lists.transform(Privilege.OF_COLUMNS, each -> new Word(each.name(), columns));
  }

  private static List<String> columns(Tokens in) {
    return in.is("(") ? in.inParentheses(inner -> inner.list(Tokens::name)) : List.of();
  }

  private static boolean isCascade(Tokens in, boolean isGrant) {
    in.refuse("GRANTED BY", "granted");
    return !isGrant && DefinitionParser.isCascade(in);
  }

  /**
   * Reads the kind of object after {@code ON}, and returns it in the singular. The default is a
   * table.
   */
  private static String kind(Tokens in, boolean isPlural) {
    String word = in.peek().key();
    if (isPlural) {
      return KINDS.keySet().stream()
          .filter(each -> !each.equals("database") && in.accept(each + "s"))
          .findFirst()
          .orElseThrow(in::unexpected);
    }
    // The word names a kind only if a name follows it, because a table may be called "language".
    boolean isKeyword = in.peek(1).isLabel() && !in.peek(1).is("to") && !in.peek(1).is("from");
    if (isKeyword && OTHER_KINDS.contains(word)) {
      throw in.notSupported("privileges on " + Ascii.toUpperCase(word));
    }
    return isKeyword && KINDS.containsKey(word) ? in.label() : "table";
  }

  private static ChangeDefaults defaults(Tokens in) {
    List<RoleSpec> creators = new ArrayList<>();
    List<String> schemas = new ArrayList<>();
    while (!in.is("grant") && !in.is("revoke")) {
      if (in.accept("for", "role") || in.accept("for", "user")) {
        creators.addAll(roles(in));
      } else {
        in.expect("in", "schema");
        schemas.addAll(in.list(Tokens::name));
      }
    }
    return new ChangeDefaults(
        creators, schemas, ((ChangeAcls) grant(in, /* isForDefaults= */ true)).change());
  }

  private static OfPolicy policy(Tokens in, String verb) {
    boolean ifExists = verb.equals("drop") && in.accept("if", "exists");
    String name = in.name();
    in.expect("on");
    return new OfPolicy(
        name,
        in.qualifiedName(),
        switch (verb) {
          case "create" -> definePolicy(in, /* isNew= */ true);
          case "alter" ->
              in.accept("rename", "to")
                  ? new RenamePolicy(in.name())
                  : definePolicy(in, /* isNew= */ false);
          case "drop" -> {
            in.acceptAny("cascade", "restrict");
            yield new DropPolicy(ifExists);
          }
          default -> {
            in.expect("is");
            yield new CommentOnPolicy(
                Optional.of(in.accept("null") ? "" : in.string()).filter(text -> !text.isEmpty()));
          }
        });
  }

  private static DefinePolicy definePolicy(Tokens in, boolean isNew) {
    boolean isPermissive =
        !isNew || in.accept("as", "permissive") || !in.accept("as", "restrictive");
    Optional<Privilege> command = Optional.empty();
    if (isNew && in.accept("for") && !in.accept("all")) {
      in.require(in.is("select") || in.is("insert") || in.is("update") || in.is("delete"));
      command = Privilege.named(in.label());
    }
    return new DefinePolicy(
        isNew,
        isPermissive,
        command,
        in.after("to", AccessParser::roles).orElse(List.of()),
        in.after("using", AccessParser::condition),
        in.accept("with", "check") ? Optional.of(condition(in)) : Optional.empty());
  }

  private static Definition.Source condition(Tokens in) {
    return in.inParentheses(inner -> TableParser.source(inner, ExprParser::expression));
  }
}
