package dev.isochrone.model.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The roles that every cluster has. */
public enum BuiltInRole {
  READER,
  WRITER,
  SCHEMA,
  OPERATOR,
  ADMIN;

  /** Finds a role by its name in grants. */
  public static Optional<BuiltInRole> named(String name) {
    return Arrays.stream(values()).filter(role -> role.toString().equals(name)).findAny();
  }

  public boolean includes(Action action) {
    return switch (this) {
      case READER -> action == Action.READ;
      case WRITER -> action == Action.READ || action == Action.WRITE || action == Action.DELETE;
      case SCHEMA -> action == Action.SCHEMA;
      case OPERATOR -> action == Action.MONITOR || action == Action.OPERATE;
      case ADMIN -> true;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
