package dev.isochrone.sql.type;

import java.util.List;
import java.util.Optional;

public final class Casts {
  public enum Use {
    IMPLICIT,
    ASSIGNMENT,
    EXPLICIT
  }

  public static Optional<Cast> find(Type from, Type to, Use use) {
    return Optional.empty();
  }

  public static Type common(String construct, List<Type> types) {
    return types.get(0);
  }
}
