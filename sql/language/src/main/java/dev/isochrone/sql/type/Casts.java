package dev.isochrone.sql.type;

import com.google.common.collect.Streams;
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

  /** Finds the cast to a type and its modifier. It ignores the constraints of domains. */
  public static Optional<Cast> find(Type source, Type target, Use use) {
    Type from = source.base();
    Type to = target.base();
    if (from.equals(to)) {
      return Optional.of(Cast.RELABEL);
      // The target is an ordinary array. Vector types such as int2vector have elements too, but
      // unlike arrays they have array types of their own.
    } else if (to.element().isPresent() && to.arrayOid() == 0) {
      return toArray(from, to, use);
    } else if (from.isRow() && to.is(Types.RECORD)) {
      return Optional.of(Cast.RELABEL)
          .filter(cast -> to.fields().isEmpty() || Types.record(from.fields()).isLike(to));
    } else if (from.is(Types.RECORD) && to.isComposite()) {
      return forEachField(from.fields(), to.fields(), use);
    }
    return convert(from, to, use)
        .map(cast -> cast.isRelabel() ? relabel(from, to) : cast)
        .map(cast -> cast.andThen(Modifiers.enforce(to, use == Use.EXPLICIT)));
  }

  /**
   * Returns a cast that keeps the value unchanged. That is normally the constant {@code RELABEL},
   * which plans ignore. If the types have different equality, as {@code citext} and {@code text}
   * do, plans must not ignore the cast, so it is a separate object.
   */
  public static Cast relabel(Type from, Type to) {
    return from.equatesLike(to) ? Cast.RELABEL : (value, environment) -> value;
  }

  /** The cast that enforces the modifier on a value that was just read. */
  public static Cast fitting(Type type) {
    return find(type.withoutModifier(), type, Use.ASSIGNMENT).orElseThrow();
  }

  /**
   * Whether a cast needs no syntax. Any record passes for a composite type, because the literals
   * among its fields have no types yet.
   */
  public static boolean isImplicit(Type from, Type to) {
    return (from.is(Types.RECORD) && to.isComposite()) || find(from, to, Use.IMPLICIT).isPresent();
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
      } else if (type.isRow() && common.isRow() && !type.is(common)) {
        common = commonRow(common, type);
      } else if (!type.is(Types.UNKNOWN) && type.category() != common.category()) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "%s types %s and %s cannot be matched", construct, common, type);
      } else if (type.is(common) && !type.isLike(common)) {
        throw SqlException.notSupported(construct + " over records whose columns differ");
      } else if (!common.isPreferred() && isImplicit(common, type) && !isImplicit(type, common)) {
        common = type;
      }
    }
    return common.is(Types.UNKNOWN)
        ? Types.TEXT
        : common.withoutModifier().withCollation(Collation.common(types));
  }

  /**
   * The common type of two row types. Two composite types give an anonymous record, and a composite
   * type wins over a record.
   */
  private static Type commonRow(Type left, Type right) {
    if (left.isComposite() && right.isComposite()) {
      return Types.record(left.fields());
    }
    return left.isComposite() ? left : right;
  }

  /** Finds a cast that leaves the modifier to the caller. */
  private static Optional<Cast> convert(Type from, Type to, Use use) {
    if (from.is(to)) {
      return Optional.of(Cast.RELABEL);
    } else if (from.is(Types.UNKNOWN)) {
      return Optional.of(parse(to));
    } else if (to.is(Types.BIT)
        && use == Use.EXPLICIT
        && (from.is(Types.INT4) || from.is(Types.INT8))) {
      return Optional.of(
          (value, environment) -> BitCodec.of((Long) value, Math.max(1, to.modifier())));
    }
    Optional<CastTable.Entry> listed = TABLE.find(from, to);
    if (listed.isPresent()) {
      return listed.filter(entry -> entry.use().compareTo(use) <= 0).map(CastTable.Entry::cast);
    } else if ((to.category() == 'S' && use != Use.IMPLICIT)
        || (from.category() == 'S' && use == Use.EXPLICIT)) {
      // Without a listed cast, a value converts to or from a string (category S) through its text.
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

  private static Optional<Cast> forEachField(List<Type.Field> from, List<Type.Field> to, Use use) {
    List<Cast> casts =
        Streams.zip(from.stream(), to.stream(), (a, b) -> find(a.type(), b.type(), use))
            .flatMap(Optional::stream)
            .toList();
    if (casts.size() != Math.max(from.size(), to.size())) {
      return Optional.empty();
    }
    return Optional.of((value, environment) ->
        Elements.map(
            (List<?>) value, (index, field) -> casts.get(index).apply(field, environment)));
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
