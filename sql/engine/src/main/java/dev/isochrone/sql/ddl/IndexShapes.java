package dev.isochrone.sql.ddl;

import com.google.common.collect.Streams;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.fragment.Portable;
import dev.isochrone.sql.function.Immutability;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexMethod;
import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.OperatorClasses;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.IndexFormulas;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Binds and checks the <b>shape</b> of an index: its keys, included columns, predicate and method.
 * To bind an expression is to resolve its names and types against the table. A shape refers to
 * columns by their numbers, and keeps expressions and the predicate as SQL text. A key is
 * <b>plain</b> if it is a column and no expression.
 *
 * <p>The {@code Edit} that the methods take is the running DDL statement, with its draft of the
 * schema.
 */
final class IndexShapes {
  private IndexShapes() {}

  static IndexShape of(Edit edit, Table table, Definition.CreateIndex create) {
    IndexMethod method = methodOf(edit, create);
    IndexShape shape =
        new IndexShape(
            create.keys().stream().map(key -> term(edit, table, method, key)).toList(),
            create.included().stream().map(name -> Indexes.number(table, name, "")).toList(),
            create.predicate().map(expr -> predicate(edit, table, expr)),
            method,
            create.areNullsEqual());
    return allowed(edit, shape);
  }

  /** Returns the shape, or throws if it needs a format that not all nodes can read yet. */
  static IndexShape allowed(Edit edit, IndexShape shape) {
    if (!edit.store().isOn(FormatFeature.INDEX_SHAPES)
        && !shape.equals(IndexShape.of(shape.plainKeys()))) {
      throw FormatChecks.notSupported(
          edit.store().hasControllers(),
          "expressions, operator classes, INCLUDE, NULLS NOT DISTINCT and WHERE in an index");
    }
    return shape;
  }

  private static IndexMethod methodOf(Edit edit, Definition.CreateIndex create) {
    IndexMethod method = IndexMethod.named(create.method());
    if (method == IndexMethod.BTREE) {
      return method;
    } else if (!edit.store().isOn(FormatFeature.SQL_OBJECTS)) {
      throw FormatChecks.notSupported(edit.store().hasControllers(), "the index method " + method);
    } else if (create.isUnique()
        || !create.included().isEmpty()
        || create.keys().stream().anyMatch(key -> key.isDescending() || key.areNullsFirst())) {
      throw SqlException.notSupported("UNIQUE, INCLUDE and orders with the index method " + method);
    } else if (method == IndexMethod.HASH && create.keys().size() > 1) {
      throw SqlException.notSupported("a hash index with several keys");
    }
    return method;
  }

  /** The numbers of all columns that an index needs, beginning with its plain keys. */
  static List<Integer> columnsOf(Edit edit, Table table, IndexShape shape) {
    Set<Integer> others = new TreeSet<>(shape.included());
    others.addAll(readBy(edit, table, shape));
    shape.plainKeys().forEach(others::remove);
    return Stream.concat(shape.plainKeys().stream(), others.stream()).toList();
  }

  /** Whether an expression or predicate of any index reads a column. */
  static boolean isRead(Edit edit, Table table, SqlColumn column) {
    return table.allIndexes().stream()
        .anyMatch(index -> readBy(edit, table, index.shape()).contains(column.number()));
  }

  private static List<Integer> readBy(Edit edit, Table table, IndexShape shape) {
    return shape.texts().stream()
        .flatMap(text -> IndexFormulas.bind(edit.schema(), table, text).columns().stream())
        .map(at -> table.columns().get(at).number())
        .toList();
  }

  /** Whether an index has an operator class of an extension. */
  static boolean needs(Index index, Extension extension) {
    return index.isInverted()
        && Streams.zip(
                index.keys().stream(),
                index.shape().keys().stream(),
                (key, term) ->
                    OperatorClasses.checkInverted(
                        index.shape().method(), key.type(), term.operatorClass()))
            .anyMatch(Optional.of(extension)::equals);
  }

  /** Binds and checks the indexes of a column that has a new type. */
  static void rebind(Edit edit, Table table, SqlColumn column) {
    for (Index index : table.allIndexes()) {
      if (index.definition().columns().contains(column.number())) {
        if (index.predicate().filter(each -> !each.type().is(Types.BOOL)).isPresent()) {
          throw SqlState.DATATYPE_MISMATCH.error(
              "the predicate of index \"%s\" must be type boolean", index.name());
        }
        Streams.forEachPair(
            index.keys().stream(),
            index.shape().keys().stream(),
            (key, term) ->
                checkKey(edit, index.shape().method(), key.type(), term.operatorClass()));
        Part bound =
            index
                .definition()
                .withTexts(
                    text -> textOf(IndexFormulas.bind(edit.schema(), table, text), "expression"));
        edit.change(table, each -> each.with(bound));
      }
    }
  }

  /**
   * Binds and checks one key. Its term has the number of a plain key's column, or else 0 and the
   * text of the expression.
   */
  private static IndexShape.Term term(
      Edit edit, Table table, IndexMethod method, Definition.IndexKey key) {
    RowExpression bound =
        StoredTexts.bind(
            edit, table, table.fields(), key.expr(), Types.UNKNOWN, "index expressions");
    // COLLATE "C" changes nothing for a column that sorts by code points anyway. That column stays
    // a plain key, which foreign keys can refer to. So this holds if the key is a column with such
    // a COLLATE, and the column sorts the same way without it, by its own collation or by the
    // table's default.
    boolean isNeedlessC =
        key.expr() instanceof Expr.Collate collate
            && collate.operand() instanceof Expr.Name
            && bound.type().rules().isAscii()
            && table
                .columns()
                .get(bound.columns().first())
                .type()
                .sortedBy(table.object().definition().defaultCollation())
                .sortsLike(bound.type());
    Optional<String> expression =
        (isNeedlessC || bound.scalar() instanceof ValueSlot)
            ? Optional.empty()
            : Optional.of(textOf(bound, "expression"));
    checkKey(edit, method, bound.type(), key.operatorClass());
    // ALTER ATTRIBUTE can change a composite type that only functions use, and the index's entries
    // would not follow.
    if (bound.type().contains(Type::isComposite)
        && Scalars.parts(bound.scalar())
            .anyMatch(
                part -> part instanceof UserCall && part.type().contains(Type::isComposite))) {
      throw SqlException.notSupported("an index on the composite result of a function");
    }
    return new IndexShape.Term(
        expression.isPresent() ? 0 : table.columns().get(bound.columns().first()).number(),
        expression,
        // An operator class is stored only if it has an effect and is not the default. inet_ops is
        // kept for GiST, which has no default for addresses unless btree_gist gives it another one.
        key.operatorClass()
            .filter(name ->
                !OperatorClasses.withoutEffect(method, bound.type()).equals(Optional.of(name)))
            .filter(name ->
                !name.equals(OperatorClasses.defaultOf(bound.type()))
                    || (method == IndexMethod.GIST && name.equals("inet_ops"))));
  }

  private static String predicate(Edit edit, Table table, Expr expr) {
    return textOf(
        StoredTexts.bind(edit, table, table.fields(), expr, Types.BOOL, "index predicates"),
        "predicate");
  }

  /**
   * Throws unless the method can index this type with this operator class. An inverted index, such
   * as GIN, has an entry for each token of a value, such as an element of an array. It also accepts
   * some types without tokens; such a key has no effect, and gets a notice.
   */
  private static void checkKey(
      Edit edit, IndexMethod method, Type type, Optional<String> operatorClass) {
    if (method.isInverted()) {
      Optional<Extension> needed = OperatorClasses.checkInverted(method, type, operatorClass);
      Indexes.checkComposites(edit, type);
      if (needed.isPresent() && edit.schema().extension(needed.get()).isEmpty()) {
        throw OperatorClasses.undefined(method, type, operatorClass)
            .withHint("Run CREATE EXTENSION " + needed.get().sqlName() + ".");
      } else if (!OperatorClasses.hasTokens(type, operatorClass)) {
        FormatChecks.require(
            edit.store(),
            FormatFeature.MORE_EXTENSIONS,
            "a key of type " + type + " in this index");
        edit.notice(
            "a key of type %s has no effect in a %s index; a B-tree serves its comparisons"
                .formatted(type, method));
      }
      return;
    }
    operatorClass.ifPresent(name -> OperatorClasses.check(name, type));
    Indexes.checkIndexable(edit, type);
  }

  /**
   * Returns the text to store for an expression or predicate, or throws if an index can't use it.
   *
   * @param role names it in the error message
   */
  private static String textOf(RowExpression bound, String role) {
    if (!isImmutable(bound)) {
      throw SqlState.INVALID_OBJECT_DEFINITION
          .error("functions in index %s must be marked IMMUTABLE", role)
          .withHint(
              "If a function depends only on its arguments, run ALTER FUNCTION ... IMMUTABLE.");
    } else if (Scalars.parts(bound.scalar())
        .anyMatch(part ->
            part instanceof UserCall call && call.site().effect() != CallSite.Effect.NONE)) {
      throw SqlException.notSupported("a function that reads tables in an index");
    }
    return bound.text(/* isPretty= */ false);
  }

  /**
   * Whether an expression always has the same value for the same row. A user's function is trusted
   * if it is declared {@code IMMUTABLE}. Any other part must also be portable, that is, computable
   * without the session and the schema.
   */
  static boolean isImmutable(RowExpression bound) {
    return Scalars.parts(bound.scalar())
        .allMatch(part ->
            part instanceof UserCall call
                ? call.function().definition().isImmutable()
                : (Portable.isByItself(part) && isImmutable(part)));
  }

  private static boolean isImmutable(Scalar part) {
    if (part instanceof Scalar.Call call) {
      return Immutability.isImmutable(call.routine());
    } else if (part instanceof Quantified each) {
      return Immutability.isImmutable(each.operator());
    }
    return !(part instanceof Scalar.Conversion cast)
        || Immutability.isImmutable(cast.operand().type(), cast.type());
  }
}
