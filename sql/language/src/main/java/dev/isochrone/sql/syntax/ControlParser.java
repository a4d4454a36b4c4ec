package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the statements of {@link Control}: those that a session runs itself, such as {@code
 * BEGIN}, {@code SET}, {@code FETCH} and {@code COPY}.
 *
 * <p>Of the methods of {@code Tokens}, {@code is} looks at the next tokens, and {@code accept}
 * consumes them if they match. {@code expect} and {@code require} fail with a syntax error, and
 * {@code refuse} fails if the tokens of an unsupported feature come next.
 */
final class ControlParser {
  private static final Set<String> DISCARDS = Set.of("all", "plans", "sequences", "temp");
  private static final Set<String> VACUUM_OPTIONS =
      Set.of("full", "freeze", "verbose", "analyze", "analyse");
  private static final Set<String> OTHER_DIRECTIONS =
      Set.of("prior", "first", "last", "absolute", "relative", "backward");

  private ControlParser() {}

  static Control control(Tokens in) {
    Token first = in.next();
    return switch (first.key()) {
      case "begin" -> {
        in.acceptAny("work", "transaction");
        yield new Control.Begin("BEGIN", modes(in));
      }
      case "start" -> {
        in.expect("transaction");
        yield new Control.Begin("START TRANSACTION", modes(in));
      }
      case "commit", "end", "rollback", "abort" -> end(in, first);
      case "savepoint" -> new Control.Savepoint(in.name());
      case "release" -> new Control.Release(nameAfter(in, "savepoint"));
      case "set" -> in.accept("constraints") ? setConstraints(in) : set(in);
      case "reset" -> new Control.Reset(settingOrAll(in));
      case "show" -> new Control.Show(settingOrAll(in));
      case "prepare" -> prepare(in, first.at());
      case "execute" -> new Control.Execute(in.name(), in.optionalList(ExprParser::expression));
      case "deallocate" ->
          new Control.Deallocate(
              in.accept("all") || in.accept("prepare", "all")
                  ? Optional.empty()
                  : Optional.of(nameAfter(in, "prepare")));
      case "declare" -> declare(in);
      case "fetch", "move" -> fetch(in, first.is("move"));
      case "close" ->
          new Control.Close(in.accept("all") ? Optional.empty() : Optional.of(in.name()));
      case "copy" -> CopyParser.copy(in);
      case "discard" -> discard(in);
      case "vacuum" -> maintain(in, "VACUUM");
      case "analyze", "analyse" -> maintain(in, "ANALYZE");
      default -> throw in.unexpected(first);
    };
  }

  /** An option in a list such as {@code (FORMAT csv, HEADER)}. */
  static Option option(Tokens in) {
    return new Option(in.at(), in.label(), in.is(",") || in.is(")") ? "true" : in.value());
  }

  /** Reads a name that may have the keyword before it. The keyword alone is taken as the name. */
  private static String nameAfter(Tokens in, String keyword) {
    if (in.peek(1).isName()) {
      in.accept(keyword);
    }
    return in.name();
  }

  private static Control.Modes modes(Tokens in) {
    Optional<Control.Isolation> isolation = Optional.empty();
    Optional<Boolean> isReadOnly = Optional.empty();
    Optional<Boolean> isDeferrable = Optional.empty();
    Optional<String> asOf = Optional.empty();
    for (boolean isFirst = true; !in.isAtEndOfStatement(); isFirst = false) {
      if (!isFirst) {
        in.accept(",");
      }
      if (in.accept("isolation")) {
        isolation = Optional.of(isolation(in));
      } else if (in.accept("read")) {
        isReadOnly = Optional.of(in.is("only"));
        in.require(in.acceptAny("only", "write"));
      } else if (in.accept("as", "of", "system", "time")) {
        asOf = Optional.of(in.string());
      } else {
        isDeferrable = Optional.of(!in.accept("not"));
        in.expect("deferrable");
      }
    }
    return new Control.Modes(isolation, isReadOnly, isDeferrable, asOf);
  }

  private static Control.Isolation isolation(Tokens in) {
    in.expect("level");
    if (in.accept("serializable")) {
      return Control.Isolation.SERIALIZABLE;
    }
    if (in.accept("repeatable", "read")) {
      return Control.Isolation.REPEATABLE_READ;
    }
    if (in.accept("read", "uncommitted")) {
      return Control.Isolation.READ_UNCOMMITTED;
    }
    in.expect("read", "committed");
    return Control.Isolation.READ_COMMITTED;
  }

  private static Control end(Tokens in, Token verb) {
    in.refuse("prepared transactions", "prepared");
    in.acceptAny("work", "transaction");
    if (verb.is("rollback") && in.accept("to")) {
      return new Control.RollbackTo(nameAfter(in, "savepoint"));
    }
    boolean isChained = !in.accept("and", "no", "chain") && in.accept("and", "chain");
    return verb.is("commit") || verb.is("end")
        ? new Control.Commit(isChained)
        : new Control.Rollback(isChained);
  }

  /** The {@code SET} or {@code RESET} within an {@code ALTER}. */
  static Control defaultSetting(Tokens in) {
    in.refuse("tablespaces", "set", "tablespace");
    Token first = in.peek(1);
    Control change = control(in);
    if (change instanceof Control.Reset || (change instanceof Control.Set set && !set.isLocal())) {
      return change;
    }
    throw in.unexpected(first);
  }

  private static Control setConstraints(Tokens in) {
    List<QualifiedName> names = in.accept("all") ? List.of() : in.list(Tokens::qualifiedName);
    boolean isDeferred = in.is("deferred");
    in.require(in.acceptAny("deferred", "immediate"));
    return new Control.SetConstraints(names, isDeferred);
  }

  private static Control set(Tokens in) {
    boolean isLocal = in.accept("local");
    if (!isLocal && !in.peek(1).is("authorization") && !in.peek(1).is("characteristics")) {
      in.accept("session");
    }
    boolean isUser = in.accept("session", "authorization");
    if (isUser || (!in.peek(1).is(".") && in.accept("role"))) {
      boolean takesDefault = in.acceptAny("to", "=") || isUser;
      in.require(
          in.is(Kind.STRING)
              || in.peek().isName()
              || in.peek().isTypeOrFunctionName()
              || (takesDefault && in.is("default")));
      return new Control.Set(
          isUser ? "session_authorization" : "role",
          in.accept("default") ? List.of() : List.of(in.value()),
          isLocal);
    }
    in.refuse("SET TRANSACTION SNAPSHOT", "transaction", "snapshot");

    boolean isForSession = in.accept("session", "characteristics", "as");
    if (isForSession || in.is("transaction")) {
      in.expect("transaction");
      in.require(!in.isAtEndOfStatement());
      return new Control.SetModes(modes(in), isForSession);
    }
    String name;
    if (in.accept("time", "zone")) {
      name = "timezone";
      if (in.accept("local")) {
        return new Control.Set(name, List.of(), isLocal);
      } else if (in.accept("interval")) {
        return new Control.Set(name, List.of(zoneInterval(in)), isLocal);
      }
    } else if (in.accept("names")) {
      name = "client_encoding";
    } else if (in.peek(1).kind() == Kind.STRING && in.accept("schema")) {
      name = "search_path";
    } else {
      name = setting(in);
      in.require(in.acceptAny("to", "="));
    }
    return new Control.Set(
        name, in.accept("default") ? List.of() : in.list(Tokens::value), isLocal);
  }

  /**
   * Reads the value of {@code SET TIME ZONE INTERVAL}. A bare number gets the unit that follows it,
   * so {@code '2' HOUR} becomes {@code INTERVAL '2 hours'}.
   */
  private static String zoneInterval(Tokens in) {
    String text = in.string();
    if (in.accept("hour", "to", "minute")) {
      text += text.matches("[+-]?[0-9]+") ? " minutes" : "";
    } else if (text.matches("[+-]?[0-9]+") && in.accept("hour")) {
      text += " hours";
    }
    return "INTERVAL '" + text + "'";
  }

  private static String setting(Tokens in) {
    return Ascii.toLowerCase(String.join(".", in.dotted(in.name())));
  }

  private static Optional<String> settingOrAll(Tokens in) {
    if (in.accept("time", "zone")) {
      return Optional.of("timezone");
    }
    if (in.accept("transaction", "isolation", "level")) {
      return Optional.of("transaction_isolation");
    }
    if (in.accept("session", "authorization")) {
      return Optional.of("session_authorization");
    }
    return in.accept("all") ? Optional.empty() : Optional.of(setting(in));
  }

  private static Control prepare(Tokens in, int at) {
    if (in.is("transaction") && in.peek(1).kind() == Kind.STRING) {
      throw in.notSupported("prepared transactions");
    }
    String name = in.name();
    List<TypeName> types = in.optionalList(TypeParser::type);
    in.expect("as");
    int body = in.at();
    return new Control.Prepare(
        name, types, WriteParser.queryOrWrite(in), in.textFrom(at), in.textFrom(body));
  }

  private static Control declare(Tokens in) {
    String name = in.name();
    boolean isBinary = false;
    while (!in.accept("cursor")) {
      in.refuse("cursors that move backward", "scroll");
      isBinary |= in.is("binary");
      in.require(
          in.accept("binary")
              || in.accept("no", "scroll")
              || in.acceptAny("insensitive", "asensitive"));
    }
    boolean isWithHold = !in.accept("without", "hold") && in.accept("with", "hold");
    in.expect("for");
    return new Control.Declare(name, isBinary, isWithHold, QueryParser.query(in));
  }

  private static Control fetch(Tokens in, boolean isMove) {
    int at = in.at();
    long count = 1;
    // A single last word is the cursor's name, even if it is a word such as NEXT.
    boolean isOnlyName = in.peek(1).is(";") || in.peek(1).kind() == Kind.END;
    if (!isOnlyName && !in.accept("next")) {
      in.accept("forward");
      if (in.accept("all")) {
        count = Long.MAX_VALUE;
      } else if (!in.peek().isLabel()) {
        count = in.integer();
      } else if (OTHER_DIRECTIONS.contains(in.peek().key())) {
        count = 0;
      }
    }
    if (count < 1) {
      throw SqlException.notSupported("FETCH and MOVE other than forward").at(at);
    }
    in.acceptAny("from", "in");
    return new Control.Fetch(in.name(), count, isMove);
  }

  private static Control discard(Tokens in) {
    if (in.accept("temporary")) {
      return new Control.Discard("TEMP");
    }
    in.require(DISCARDS.contains(in.peek().key()));
    return new Control.Discard(Ascii.toUpperCase(in.label()));
  }

  /**
   * Reads {@code VACUUM} or {@code ANALYZE}. The options and columns are dropped, because both
   * commands only renew the planner's samples of the tables.
   */
  private static Control maintain(Tokens in, String tag) {
    in.optionalList(ControlParser::option);
    while (VACUUM_OPTIONS.contains(in.peek().key())) {
      in.next();
    }
    return new Control.Maintain(
        tag, in.isAtEndOfStatement() ? List.of() : in.list(ControlParser::tableWithColumns));
  }

  private static QualifiedName tableWithColumns(Tokens in) {
    QualifiedName table = in.qualifiedName();
    in.optionalList(Tokens::name);
    return table;
  }

  static Control lock(Tokens in) {
    in.expect("lock");
    in.accept("table");
    List<QualifiedName> tables = in.list(FromParser::table);
    LockMode mode = in.after("in", ControlParser::lockMode).orElse(LockMode.ACCESS_EXCLUSIVE);
    return new Control.Lock(tables, mode, in.accept("nowait"));
  }

  private static LockMode lockMode(Tokens in) {
    for (LockMode mode : LockMode.values()) {
      if (in.accept(Ascii.toLowerCase(mode.name() + "_mode").split("_", -1))) {
        return mode;
      }
    }
    throw in.unexpected();
  }

  static Control ofChannel(Tokens in) {
    return switch (in.next().key()) {
      case "listen" -> new Control.Listen(in.name());
      case "unlisten" ->
          new Control.Unlisten(in.accept("*") ? Optional.empty() : Optional.of(in.name()));
      default -> new Control.Notify(in.name(), in.after(",", Tokens::string).orElse(""));
    };
  }
}
