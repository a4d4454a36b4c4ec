package dev.isochrone.sql.type;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Optional;

/** Finds conversions between types by the rules of chapter 10 of PostgreSQL's manual. */
public final class Casts {
  /** Where a cast happens. Each use allows the casts of the earlier ones, and more. */
  public enum Use {
    IMPLICIT,
    ASSIGNMENT,
    EXPLICIT
  }

  private static final CastTable TABLE = new CastTable();

  private Casts() {}

  /** Finds the cast to a type and its modifier. */
  public static Optional<Cast> find(Type from, Type to, Use use) {
    if (from.equals(to)) {
      return Optional.of(Cast.RELABEL);
    } else if (to.element().isPresent() && to.arrayOid() == 0) {
      return toArray(from, to, use);
    } else if (from.is(Types.RECORD) && to.is(Types.RECORD)) {
      return Optional.of(Cast.RELABEL).filter(cast -> to.fields().isEmpty() || from.isLike(to));
    }
    return convert(from, to, use)
        .map(cast -> cast.andThen(Modifiers.enforce(to, use == Use.EXPLICIT)));
  }

  public static boolean isImplicit(Type from, Type to) {
    return find(from, to, Use.IMPLICIT).isPresent();
  }

  /**
   * Chooses the type of the results of a construct such as {@code CASE} or {@code UNION}. It keeps
   * a modifier that all inputs have. The caller still needs a cast for each input.
   */
  public static Type common(String construct, List<Type> types) {
    if (types.stream().distinct().count() == 1 && !types.get(0).is(Types.UNKNOWN)) {
      return types.get(0);
    }
    Type common = Types.UNKNOWN;
    for (Type type : types) {
      if (common.is(Types.UNKNOWN)) {
        common = type;
      } else if (!type.is(Types.UNKNOWN) && type.category() != common.category()) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "%s types %s and %s cannot be matched", construct, common, type);
      } else if (type.is(common) && !type.isLike(common)) {
        throw SqlException.notSupported(construct + " over records whose columns differ");
      } else if (!common.isPreferred() && isImplicit(common, type) && !isImplicit(type, common)) {
        common = type;
      }
    }
    return common.is(Types.UNKNOWN) ? Types.TEXT : common.withoutModifier();
  }

  /** Finds a cast that leaves the modifier to the caller. */
  private static Optional<Cast> convert(Type from, Type to, Use use) {
    if (from.is(to)) {
      return Optional.of(Cast.RELABEL);
    } else if (from.is(Types.UNKNOWN)) {
      return Optional.of(parse(to));
    }
    Optional<CastTable.Entry> listed = TABLE.find(from, to);
    if (listed.isPresent()) {
      return listed.filter(entry -> entry.use().compareTo(use) <= 0).map(CastTable.Entry::cast);
    } else if ((to.category() == 'S' && use != Use.IMPLICIT)
        || (from.category() == 'S' && use == Use.EXPLICIT)) {
      Type plain = to.withoutModifier();
      return Optional.of(
          (value, environment) -> plain.parse(from.format(value, environment), environment));
    }
    return Optional.empty();
  }

  private static Cast parse(Type to) {
    if (to.is(Types.TEXT) || to.is(Types.VARCHAR) || to.is(Types.BPCHAR)) {
      return Cast.RELABEL;
    }
    return (value, environment) -> to.parse((String) value, environment);
  }

  private static Optional<Cast> toArray(Type from, Type to, Use use) {
    Type element = to.element().orElseThrow();
    if (from.element().isPresent()) {
      return find(from.element().get(), element, use).map(Casts::forEachElement);
    }
    Cast enforce = forEachElement(Modifiers.enforce(element, use == Use.EXPLICIT));
    return convert(from, to, use).map(cast -> cast.andThen(enforce));
  }

  private static Cast forEachElement(Cast cast) {
    if (cast.isRelabel()) {
      return cast;
    }
    return (value, environment) -> {
      SqlArray array = (SqlArray) value;
      return new SqlArray(
          Elements.map(array.elements(), (index, part) -> cast.apply(part, environment)),
          array.lowerBound());
    };
  }
}
