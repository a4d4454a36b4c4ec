package dev.isochrone.model.access;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text form of grants. The directory stores it, so every text that was valid stays valid.
 *
 * <pre>
 * ROLE [on TABLES] [where CONDITION [and CONDITION]...] to HOLDER
 * CONDITION: action|home|residency|caller in NAME[,NAME]...
 * </pre>
 *
 * <p>Keywords may have any case, and {@code from} may replace {@code to}. The holder is the rest of
 * the text, because names in certificates can contain blanks.
 */
final class GrantText {
  static final int CHARACTERS_MAX = 1_024;

  private static final List<String> SUBJECTS = List.of("action", "home", "residency", "caller");
  private static final Pattern TOKEN = Pattern.compile("\\s*(,|[^\\s,]+)");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,63}");

  private final String text;
  private int position;

  GrantText(String text) {
    this.text = text;
  }

  static String format(String role, Conditions conditions) {
    List<Collection<?>> values =
        List.of(
            conditions.actions(), conditions.homes(), conditions.domains(), conditions.callers());
    StringJoiner where = new StringJoiner(" and ", " where ", "").setEmptyValue("");
    for (int i = 0; i < values.size(); i++) {
      if (!values.get(i).isEmpty()) {
        where.add(condition(SUBJECTS.get(i), values.get(i)));
      }
    }
    return role + (conditions.tables().isAll() ? "" : " on " + conditions.tables()) + where;
  }

  static String condition(String subject, Collection<?> names) {
    return subject + " in " + names.stream().map(Object::toString).collect(Collectors.joining(","));
  }

  Grant parse() {
    if (text.length() > CHARACTERS_MAX) {
      throw new IllegalArgumentException("a grant has at most " + CHARACTERS_MAX + " characters");
    }
    String role = next("a role");
    TablePattern tables = accept("on") ? TablePattern.parse(next("a table")) : TablePattern.ALL;
    Map<String, SortedSet<String>> conditions = new HashMap<>();
    if (accept("where")) {
      do {
        readCondition(conditions);
      } while (accept("and"));
    }
    if (!accept("to") && !accept("from")) {
      throw expected("'to' and a holder");
    }
    SortedSet<String> none = Collections.emptySortedSet();
    return new Grant(
        role,
        new Conditions(
            tables,
            actions(conditions.getOrDefault("action", none)),
            conditions.getOrDefault("home", none),
            conditions.getOrDefault("residency", none),
            conditions.getOrDefault("caller", none)),
        Principal.parse(text.substring(position).strip()));
  }

  private void readCondition(Map<String, SortedSet<String>> conditions) {
    String subject =
        SUBJECTS.stream()
            .filter(this::isNext)
            .findFirst()
            .orElseThrow(() -> expected("one of " + SUBJECTS));
    boolean unused = accept(subject);
    if (!accept("in")) {
      throw expected("'in'");
    }
    SortedSet<String> names = new TreeSet<>();
    do {
      if (peek().filter(NAME.asMatchPredicate()).isEmpty()) {
        throw expected("a name");
      }
      names.add(next("a name"));
    } while (accept(","));
    if (conditions.put(subject, names) != null) {
      throw new IllegalArgumentException("a grant has at most one condition on " + subject);
    }
  }

  private static SortedSet<Action> actions(SortedSet<String> names) {
    SortedSet<Action> actions = new TreeSet<>();
    for (String name : names) {
      actions.add(
          Action.named(name)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "there is no action "
                          + name
                          + "; the actions are "
                          + List.of(Action.values()))));
    }
    return actions;
  }

  private Matcher token() {
    return TOKEN.matcher(text).region(position, text.length());
  }

  private Optional<String> peek() {
    Matcher token = token();
    return token.lookingAt() ? Optional.of(token.group(1)) : Optional.empty();
  }

  private String next(String what) {
    Matcher token = token();
    if (!token.lookingAt()) {
      throw expected(what);
    }
    position = token.end();
    return token.group(1);
  }

  private boolean isNext(String keyword) {
    return peek().filter(keyword::equalsIgnoreCase).isPresent();
  }

  private boolean accept(String keyword) {
    boolean isPresent = isNext(keyword);
    if (isPresent) {
      String unused = next(keyword);
    }
    return isPresent;
  }

  private IllegalArgumentException expected(String what) {
    return new IllegalArgumentException(
        "expected %s, but found %s. Example: writer on orders where home in eu to shop"
            .formatted(what, peek().map(found -> "'" + found + "'").orElse("the end")));
  }
}
