package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;

/** The declared type of a parameter or result. */
sealed interface Parameter {
  /** Reads a name of {@code pg_type}, which may end in {@code []}. */
  static Parameter named(String name) {
    Pseudo pseudo = Enums.getIfPresent(Pseudo.class, Ascii.toUpperCase(name)).orNull();
    return pseudo != null ? pseudo : new Concrete(type(name));
  }

  static Type type(String name) {
    for (Type type : Types.OF_EXTENSIONS) {
      if (name.equals(type.name())) {
        return type;
      }
    }
    return name.endsWith("[]")
        ? type(name.substring(0, name.length() - 2)).array()
        : Types.named(name).orElseThrow(() -> new IllegalArgumentException("no type " + name));
  }

  default boolean is(Type type) {
    return this instanceof Concrete concrete && concrete.type().is(type);
  }

  default boolean isOfExtension() {
    return this instanceof Concrete concrete && concrete.type().isOfExtension();
  }

  default char category() {
    return this instanceof Concrete concrete ? concrete.type().category() : 'P';
  }

  default boolean isPreferred() {
    return this instanceof Concrete concrete && concrete.type().isPreferred();
  }

  /** One type. {@code record} stands for all records. */
  record Concrete(Type type) implements Parameter {}

  /** The polymorphic types of PostgreSQL, and its {@code "any"}. */
  enum Pseudo implements Parameter {
    ANY,
    ANYELEMENT,
    ANYNONARRAY,
    ANYENUM,
    ANYARRAY,
    ANYCOMPATIBLE,
    ANYCOMPATIBLEARRAY
  }
}
