package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the statements about triggers. */
final class TriggerParser {
  private TriggerParser() {}

  static boolean isStatement(Tokens in) {
    int ahead = in.is("create", "or", "replace") ? 3 : in.is("comment", "on") ? 2 : 1;
    return !in.is("truncate")
        && in.peek((in.is("create") && in.peek(ahead).is("constraint")) ? ahead + 1 : ahead)
            .is("trigger");
  }

  static Definition statement(Tokens in) {
    if (in.accept("create")) {
      return create(in);
    } else if (in.accept("drop", "trigger")) {
      boolean ifExists = in.accept("if", "exists");
      Definition drop = new Definition.DropTrigger(in.name(), table(in), ifExists);
      in.acceptAny("cascade", "restrict");
      return drop;
    }
    boolean isComment = in.accept("comment", "on", "trigger");
    in.require(isComment || in.accept("alter", "trigger"));
    String name = in.name();
    QualifiedName table = table(in);
    if (isComment) {
      in.expect("is");
      return new Definition.CommentOnTrigger(
          name,
          table,
          Optional.of(in.accept("null") ? "" : in.string()).filter(text -> !text.isEmpty()));
    }
    in.refuse("DEPENDS ON EXTENSION", "depends");
    in.expect("rename", "to");
    return new Definition.RenameTrigger(name, table, in.name());
  }

  static boolean isAction(Tokens in) {
    return (in.is("enable") || in.is("disable"))
        && (in.peek(1).is("trigger") || in.peek(2).is("trigger"));
  }

  static Alteration action(Tokens in) {
    // ENABLE ALWAYS and ENABLE REPLICA need the name of one trigger, and don't take ALL or USER.
    boolean isForOne = in.accept("enable") && (in.is("always") || in.is("replica"));
    TriggerMode mode =
        isForOne
            ? TriggerMode.valueOf(Ascii.toUpperCase(in.label()))
            : in.accept("disable") ? TriggerMode.DISABLED : TriggerMode.ORIGIN;
    in.expect("trigger");
    boolean isAll = in.is("all");
    return new Alteration.SetTriggers(
        mode,
        (!isForOne && in.acceptAny("all", "user")) ? Optional.empty() : Optional.of(in.name()),
        isAll);
  }

  private static Definition create(Tokens in) {
    in.refuse("CREATE OR REPLACE CONSTRAINT TRIGGER", "or", "replace", "constraint");
    boolean orReplace = in.accept("or", "replace");
    boolean isConstraint = in.accept("constraint");
    in.expect("trigger");
    String name = in.name();
    in.refuse("INSTEAD OF triggers", "instead");
    boolean isBefore = !isConstraint && in.accept("before");
    in.require(isBefore || in.accept("after"));
    Set<Event> events = EnumSet.noneOf(Event.class);
    List<String> columns = List.of();
    do {
      Event event = Enums.getIfPresent(Event.class, Ascii.toUpperCase(in.peek().key())).orNull();
      in.require(event != null && events.add(event));
      if (in.next().is("update") && in.accept("of")) {
        columns = in.list(Tokens::name);
      }
    } while (in.accept("or"));
    QualifiedName table = table(in);
    in.refuse("FROM in a constraint trigger", "from");
    Optional<Deferral> constraint =
        isConstraint ? Optional.of(TableParser.deferral(in)) : Optional.empty();
    Map<String, String> transitions =
        (!isConstraint && in.accept("referencing")) ? transitions(in) : Map.of();
    boolean isForRow = in.accept("for", "each", "row") || in.accept("for", "row");
    in.require(isForRow || !isConstraint);
    if (!isForRow && in.accept("for")) {
      in.accept("each");
      in.expect("statement");
    }
    Optional<Expr> condition = in.after("when", same -> in.inParentheses(ExprParser::expression));
    in.require(in.accept("execute") && in.acceptAny("function", "procedure"));
    QualifiedName function = in.qualifiedName(in.at(), in.dotted(in.label()));
    var shape =
        new TriggerShape(
            isBefore,
            isForRow,
            events,
            constraint,
            Optional.ofNullable(transitions.get("old")),
            Optional.ofNullable(transitions.get("new")),
            in.accept("(", ")") ? List.of() : in.listInParentheses(Tokens::value));
    return new Definition.CreateTrigger(
        name, table, orReplace, shape, columns, condition, function);
  }

  private static Map<String, String> transitions(Tokens in) {
    Map<String, String> names = new HashMap<>();
    do {
      String version = in.peek().key();
      in.require(!names.containsKey(version) && in.acceptAny("old", "new"));
      in.refuse("naming the rows of a trigger", "row");
      in.expect("table");
      in.accept("as");
      names.put(version, in.name());
    } while (in.is("old") || in.is("new"));
    return names;
  }

  private static QualifiedName table(Tokens in) {
    in.expect("on");
    return in.qualifiedName();
  }
}
