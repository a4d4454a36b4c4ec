package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;

/** A rule of a table that refers to the {@code id} of a parent. */
record ForeignKey(Relation child, String rule) {
  String name() {
    return requireNonNull(child.rules().get(rule));
  }

  String column() {
    return rule.replaceFirst("FOREIGN KEY \\((\\w+).*", "$1");
  }

  String parent() {
    return rule.replaceFirst(".*REFERENCES (\\w+).*", "$1");
  }

  boolean hasAction() {
    return rule.contains("ON DELETE");
  }

  /** Erasures follow all other keys. */
  boolean setsNull() {
    return rule.contains("SET NULL");
  }

  /** Before it gets its comment, a key to its own table detaches rows, too. */
  boolean mayDetach() {
    return setsNull() || (!hasAction() && parent().equals(child.name()));
  }

  /** The statement that gives the key another definition. */
  String replace(String other) {
    return "%s, ADD CONSTRAINT %s %s".formatted(child.drop(rule), name(), other);
  }
}
