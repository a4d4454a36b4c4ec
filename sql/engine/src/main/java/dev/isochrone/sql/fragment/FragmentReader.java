package dev.isochrone.sql.fragment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.sql.fragment.Tags.OfNode;
import dev.isochrone.sql.fragment.Tags.OfScalar;
import dev.isochrone.sql.fragment.Tags.OfType;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.Broadcast;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.HashTable;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ColumnReader;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a {@link Fragment}, which is the part of a query's plan that a gateway sends to the
 * partitions. A {@link FragmentWriter} has written it: the session's styles, time zone and start of
 * transaction, then the tree of plan nodes.
 *
 * <p>Java evaluates arguments from left to right, so their order in each constructor call is the
 * order of the encoding.
 */
final class FragmentReader {
  private final ByteReader in;

  /**
   * The slots read so far, by their numbers in the encoding. A slot is the place of one value, such
   * as a column, while the plan runs. Slots get new numbers here, without gaps.
   */
  private final Map<Long, ValueSlot> slots = new HashMap<>();

  private final ZoneId timeZone;
  private final Styles styles;
  private final Instant transactionStart;

  FragmentReader(Bytes bytes) throws FormatException {
    this.in = new ByteReader(bytes);
    boolean hasStyles = new ByteReader(bytes).u8() == Tags.FORMAT_WITH_STYLES;
    in.checkFormat(hasStyles ? Tags.FORMAT_WITH_STYLES : Tags.FORMAT, "fragment");
    this.styles =
        hasStyles
            ? new Styles(
                Styles.Dates.valueOf(in.string()),
                Styles.Order.valueOf(in.string()),
                flag(),
                flag())
            : Styles.DEFAULT;
    this.timeZone = ZoneId.of(in.string());
    this.transactionStart = (Instant) requireNonNull(ValueCodec.read(in));
  }

  /**
   * Reads the plan and its output slots. The leading flag says whether the top node reduces the
   * rows, as a partial aggregate or a sort with a limit does.
   */
  Fragment read() throws FormatException {
    boolean isReduced = flag();
    Node top = node();
    List<ValueSlot> outputs = slots();
    in.checkEnd("fragment");
    return new Fragment(top, isReduced, outputs, slots.size(), environment());
  }

  private Surroundings environment() {
    return new Surroundings(timeZone, styles, transactionStart, () -> {});
  }

  /**
   * Reads a plan node with its inputs. The nodes whose parts are not obvious have these, in this
   * order:
   *
   * <ul>
   *   <li>{@code LOOKUP}, the right side of a join whose rows are in the scanned row's partition:
   *       its slots, its columns, the id of its table, the first values of the key, the types of
   *       those values, and the conditions on the found rows.
   *   <li>{@code JOIN}: both sides, and whether it is an outer join.
   *   <li>{@code AGGREGATE}: the input, the grouping keys, the values that those keys determine,
   *       the calls, the outputs, whether it merges the states of an earlier phase, and whether a
   *       later phase follows.
   *   <li>{@code SORT}: the input, the keys (each with flags for descending and nulls first), the
   *       outputs, and the number of rows to keep. The writer has added the query's offset to that
   *       number, so the offset here is null.
   *   <li>{@code LIMIT}: the input, and a list of the limit and the offset.
   * </ul>
   */
  private Node node() throws FormatException {
    return switch (tag(OfNode.values())) {
      case SCAN -> new LocalRead.Scanned(slots(), columns());
      case LOOKUP ->
          new Filter(
              new LocalRead.Found(slots(), columns(), in.u32(), scalars(), types()), scalars());
      case BROADCAST -> broadcast();
      case VALUES -> new Values(slots(), in.list(1, same -> scalars()));
      case FILTER -> new Filter(node(), scalars());
      case PROJECT -> new Project(node(), slots(), scalars());
      case JOIN -> new Join(node(), node(), flag());
      case AGGREGATE ->
          new Aggregate(
              node(), scalars(), slots(), in.list(1, same -> call()), slots(), flag(), flag());
      case SORT ->
          new Sort(
              node(),
              in.list(1, same -> new SortKey(scalar(), flag(), flag())),
              slots(),
              Optional.of(new Limit.Bounds(scalar(), new Scalar.Constant(Types.INT8, null))));
      case DISTINCT -> new Distinct(node(), scalars());
      case LIMIT -> limit(node(), scalars());
    };
  }

  private static Node limit(Node input, List<Scalar> bounds) {
    return new Limit(input, new Limit.Bounds(bounds.get(0), bounds.get(1)));
  }

  /**
   * Reads the call of an aggregate: its function, its arguments and its {@code FILTER} condition.
   */
  private AggregateCall call() throws FormatException {
    return new AggregateCall(
        new Scalar.Call(routine(), scalars()), /* isDistinct= */ false, List.of(), scalar());
  }

  /**
   * Reads where each column is stored: its type, its form, its position in the key, its field, and
   * its value in rows that were written before the column was added.
   */
  private ColumnReader columns() throws FormatException {
    return new ColumnReader(
        in.list(
            1,
            same ->
                new ColumnReader.Source(
                    type(),
                    tag(ColumnReader.Form.values()),
                    in.u32(),
                    in.string(),
                    DocumentCodec.decodeValue(in))));
  }

  /**
   * Reads the rows that the gateway has sent as the right side of a join, and builds their hash
   * table.
   */
  private Node broadcast() throws FormatException {
    List<ValueSlot> columns = slots();
    List<Scalar> keys = scalars();
    List<Scalar> values = scalars();
    Iterator<@Nullable Object[]> rows =
        Iterators.transform(
            LongStream.range(0, in.varint()).iterator(),
            any -> ValueCodec.readRow(in, columns.size()));
    Execution run = new Execution(environment(), Memory.withoutFile(), new Object[0], slots.size());
    HashTable table =
        HashTable.build(
            Cursors.over(rows, columns, run), columns, keys, run, run.memory().open(this));
    return new Broadcast(table, values, table.hasUniqueKeys(run));
  }

  private Scalar scalar() throws FormatException {
    return switch (tag(OfScalar.values())) {
      case CONSTANT -> new Scalar.Constant(type(), ValueCodec.read(in));
      case SLOT -> slot();
      case CALL -> new Scalar.Call(routine(), scalars());
      case CONVERSION -> conversion(type(), scalar(), flag());
      case SPECIAL -> new Scalar.Special(type(), tag(Form.values()), scalars());
      case LET -> new Scalar.Let(slot(), scalar(), scalar());
      case QUANTIFIED -> new Quantified(routine(), flag(), scalar(), scalar());
      case SUBQUERY -> Subquery.of(tag(Subquery.Kind.values()), node(), slot());
    };
  }

  private static Scalar conversion(Type type, Scalar operand, boolean isExplicit) {
    Cast cast =
        Casts.find(operand.type(), type, isExplicit ? Casts.Use.EXPLICIT : Casts.Use.ASSIGNMENT)
            .orElseThrow();
    return new Scalar.Conversion(type, cast, operand, isExplicit);
  }

  private Routine routine() throws FormatException {
    return Portable.resolve(in.string(), types());
  }

  private Type type() throws FormatException {
    return switch (tag(OfType.values())) {
      case BUILT_IN ->
          Types.withModifier(
              Types.withOid(in.u32()).orElseThrow(FragmentReader::unknown), in.u32());
      case ENUM ->
          Types.enumeration(in.u32(), in.u32(), in.string(), in.list(1, ByteReader::string));
      case ARRAY -> type().array();
      case COMPOSITE -> Types.composite(in.u32(), in.string(), type().fields());
      case COLLATED -> {
        Optional<Collation> collation = Optional.of(Collation.read(in));
        yield type().withCollation(collation);
      }
      case RECORD -> Types.record(in.list(1, same -> field(type(), in.string())));
    };
  }

  private static Type.Field field(Type type, String name) {
    return new Type.Field(name, type);
  }

  /**
   * Reads a slot. Each mention repeats the slot's type, but all mentions of one number return the
   * same object, with the next free number at its first mention.
   */
  private ValueSlot slot() throws FormatException {
    long id = in.varint();
    ValueSlot next = new ValueSlot(slots.size(), type(), "", "");
    return slots.computeIfAbsent(id, any -> next);
  }

  private List<Type> types() throws FormatException {
    return in.list(1, same -> type());
  }

  private List<ValueSlot> slots() throws FormatException {
    return in.list(1, same -> slot());
  }

  private List<Scalar> scalars() throws FormatException {
    return in.list(1, same -> scalar());
  }

  private boolean flag() throws FormatException {
    return in.u8() != 0;
  }

  private <T extends Enum<T>> T tag(T[] constants) throws FormatException {
    String name = in.string();
    return Arrays.stream(constants)
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow(FragmentReader::unknown);
  }

  private static FormatException unknown() {
    return new FormatException(
        FormatException.Problem.NEWER_FORMAT, "a fragment has an unknown part");
  }
}
