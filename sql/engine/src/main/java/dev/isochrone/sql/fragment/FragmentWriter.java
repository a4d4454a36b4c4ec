package dev.isochrone.sql.fragment;

import com.google.common.collect.Iterators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.fragment.Tags.OfNode;
import dev.isochrone.sql.fragment.Tags.OfScalar;
import dev.isochrone.sql.fragment.Tags.OfType;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.operator.Aggregate;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.Distinct;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.HashTable;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Limit;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.ReadAhead;
import dev.isochrone.sql.operator.Sort;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ColumnReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Encodes a <b>fragment</b>: the part of a query's plan that the gateway sends to the partitions,
 * so that they run it on their own rows. That part is a <b>chain</b> of operators above one scan,
 * and is given by its top node.
 *
 * <p>A fragment serves one run of the plan. The writer computes all that does not depend on the
 * scanned rows, and sends the results: parameters, subqueries, and the hash tables of joins. {@link
 * FragmentReader} must read in the same order.
 */
final class FragmentWriter {
  /**
   * The largest fragment, 2.5 MiB. Together with the key ranges of a call, it must fit a message.
   */
  static final int BYTES_MAX = 5 << 19;

  /** The chain can't be sent to the partitions in this run, so the gateway must run it. */
  private static final class Unfit extends RuntimeException {
    Unfit() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  private final Execution run;
  private final TableScan source;
  private final Colocation colocation;

  /**
   * The slots that the chain or its caller reads. Only their columns are decoded at the partitions.
   */
  private final Set<ValueSlot> read;

  private final ByteWriter out = new ByteWriter(256);

  /**
   * The slots that the nodes written so far fill at the partitions. A scalar that reads none of
   * them is sent as a constant.
   */
  private final Set<ValueSlot> filled = new HashSet<>();

  /**
   * The other tables in which the fragment looks up rows, within the partition of the scanned row.
   */
  private final Set<TableSpec> colocated = new LinkedHashSet<>();

  private FragmentWriter(Node top, List<ValueSlot> outputs, Execution run) {
    this.run = run;
    this.source = Remote.source(top);
    this.colocation = Colocation.of(top);
    this.read = new HashSet<>(outputs);
    addReads(top);
  }

  private void addReads(Node top) {
    top.allNodes()
        .forEach(node -> {
          read.addAll(node.readSlots());
          Scalars.subqueries(node.scalars())
              .filter(each -> !each.outerSlots().isEmpty())
              .forEach(each -> addReads(each.plan()));
        });
  }

  /**
   * Encodes the chain with this top. Empty if it can't travel: for example if the fragment is too
   * large, or if computing one of its parts fails. The plan may never need such a part, so the
   * error is left to its ordinary run.
   */
  static Optional<Computation> write(
      Node top, List<ValueSlot> outputs, long rowsMax, Execution run) {
    FragmentWriter writer = new FragmentWriter(top, outputs, run);
    List<ScanRange> ranges = writer.source.ranges(run);
    try {
      writer.fragment(top, outputs);
    } catch (Unfit e) {
      return Optional.empty();
    } catch (SqlException e) {
      if (e.isOfData()) {
        return Optional.empty();
      }
      throw e;
    }
    return Optional.of(
        new Computation(
            writer.source.table().spec(),
            ranges,
            List.copyOf(writer.colocated),
            writer.out.toBytes(),
            rowsMax));
  }

  /**
   * Writes the settings on which expressions depend, and then the chain and its outputs. The top
   * node may be a <b>reduction</b>, such as an aggregate or a top N: each partition runs it on its
   * own rows, and the partial results are combined afterwards. So an aggregate travels as its first
   * phase, which gives states instead of results.
   */
  private void fragment(Node top, List<ValueSlot> outputs) {
    Styles styles = run.environment().styles();
    if (styles.equals(Styles.DEFAULT)) {
      out.u8(Tags.FORMAT);
    } else {
      out.u8(Tags.FORMAT_WITH_STYLES).string(styles.dates().name()).string(styles.order().name());
      flag(styles.hasIsoIntervals());
      flag(styles.hasEscapedBytes());
    }
    out.string(run.environment().timeZone().getId());
    ValueCodec.write(out, run.environment().transactionStart());
    // A limit on top is not encoded. It travels beside the fragment, as rowsMax.
    boolean isReduced = Reduction.of(top).isPresent() && !(top instanceof Limit);
    flag(isReduced);
    if (top instanceof Aggregate aggregate) {
      node(aggregate.firstPhase());
    } else if (top instanceof Sort sort) {
      node(new Sort(sort.input(), sort.keys(), outputs, sort.top()));
    } else {
      node(top instanceof Limit limit ? limit.input() : top);
    }
    slots(outputs);
  }

  private void node(Node node) {
    switch (node) {
      case TableScan scan when scan.table().isGlobal() -> oneReplica(scan);
      case TableScan scan -> tag(OfNode.SCAN).columns(scan);
      case KeyLookup lookup -> lookup(lookup);
      case Probe probe -> broadcast(probe);
      case ReadAhead _ -> node(node.inputs().get(0));
      case Values values ->
          tag(OfNode.VALUES).slots(values.outputs()).list(values.rows(), this::scalars);
      case Join join -> {
        tag(OfNode.JOIN).node(join.left());
        node(join.right());
        flag(join.isOuter());
      }
      default -> stage((Stage) node);
    }
    filled.addAll(node.outputs());
  }

  private void stage(Stage stage) {
    switch (stage) {
      case Filter filter -> begin(OfNode.FILTER, stage).scalars(filter.scalars());
      case Project project ->
          begin(OfNode.PROJECT, stage).slots(project.outputs()).scalars(project.scalars());
      case Aggregate aggregate -> {
        begin(OfNode.AGGREGATE, stage).scalars(aggregate.keys()).slots(aggregate.dependents());
        list(aggregate.calls(), call -> call(call, aggregate.readsStates()))
            .slots(aggregate.outputs());
        flag(aggregate.readsStates()).flag(aggregate.givesStates());
      }
      case Sort sort -> {
        begin(OfNode.SORT, stage)
            .list(
                sort.keys(),
                key -> scalar(key.value()).flag(key.isDescending()).flag(key.areNullsFirst()));
        slots(sort.outputs())
            .scalar(new Scalar.Constant(Types.INT8, sort.top().orElseThrow().end(run)));
      }
      case Distinct distinct -> begin(OfNode.DISTINCT, stage).scalars(distinct.scalars());
      default -> begin(OfNode.LIMIT, stage).scalars(stage.scalars());
    }
  }

  private FragmentWriter begin(OfNode tag, Stage stage) {
    tag(tag).node(stage.input());
    return this;
  }

  /** A phase that merges states needs no arguments. */
  private void call(AggregateCall call, boolean readsStates) {
    routine(call.call().routine());
    scalars(readsStates ? List.of() : call.call().operands())
        .scalar(readsStates ? Scalar.Constant.TRUE : call.filter());
  }

  /**
   * Writes the lookup of a join: as a local read if its rows are in the scanned row's partition,
   * and else as a broadcast hash table, which the gateway fills and sends with the fragment.
   *
   * <p>No lookup can travel if the commit validates the transaction's reads. It would not know
   * which rows the local reads have found, and for a hash table it would have to validate the whole
   * table.
   */
  private void lookup(KeyLookup lookup) {
    Context context = run.context();
    Table table = lookup.scan().table();
    if (context
        .transaction()
        .isValidated()) { // The commit would validate no lookup, or the whole table.
      throw new Unfit();
    } else if (colocation.holdsFor(lookup, context.store())
        && context.transaction().table(table.spec()).canCompute()) {
      colocated.add(table.spec());
      tag(OfNode.LOOKUP).columns(lookup.scan());
      out.u32(table.spec().id());
      List<Scalar> prefix = Colocation.prefix(lookup);
      scalars(prefix)
          .list(
              table.primary().columns().subList(0, prefix.size()),
              at -> type(table.columns().get(at).type()));
      scalars(lookup.conditions());
      return;
    }
    Set<Region> homes = lookup.scan().homes(run);
    // The hash table would read homes that the lookups, made by the gateway, might not ask. That is
    // so if its scan can leave the homes that the query names, or if the table is read in several
    // homes, of which the chain's own scan does not read all.
    if (lookup.hashLeavesHomes() || (homes.size() > 1 && !source.homes(run).containsAll(homes))) {
      throw new Unfit();
    }
    node(lookup.byHash());
  }

  /**
   * Writes the scan of a global table, with a filter on one home. A fragment gets all rows that its
   * region serves, and after a failover an heir serves each global row under several homes.
   */
  private void oneReplica(TableScan scan) {
    ValueSlot home = scan.outputs().get(scan.table().homePosition());
    String near = scan.table().nearHome(run.context().store().region());
    read.add(home);
    tag(OfNode.FILTER).tag(OfNode.SCAN).columns(scan);
    scalars(
        List.of(
            Form.NOT.test(Form.IS_DISTINCT.test(home, new Scalar.Constant(home.type(), near)))));
  }

  /**
   * Writes the columns of a scan that are read, each with where a stored row has its value. So the
   * partitions need not know the table's definition.
   */
  private void columns(TableScan scan) {
    List<ValueSlot> wanted = scan.outputs().stream().filter(read::contains).toList();
    filled.addAll(scan.outputs());
    slots(wanted)
        .list(
            wanted,
            slot -> {
              ColumnReader.Source from = scan.table().codec().source(scan.outputs().indexOf(slot));
              type(from.type()).tag(from.form());
              out.u32(from.keyPart()).string(from.field());
              try {
                DocumentCodec.encode(out, from.missing());
              } catch (FormatException e) {
                throw new AssertionError("the definition has encoded this value", e);
              }
            });
  }

  private void broadcast(Probe probe) {
    HashTable table = probe.table(run);
    if (!table.rows().isInMemory()) {
      throw new Unfit();
    }
    filled.addAll(table.slots());
    tag(OfNode.BROADCAST).slots(table.slots()).scalars(table.keys()).scalars(probe.values());
    out.varint(Iterators.size(table.rows().all()));
    table
        .rows()
        .all()
        .forEachRemaining(row -> {
          out.raw(row);
          checkSize();
        });
  }

  private void checkSize() {
    if (out.size() > BYTES_MAX) {
      throw new Unfit();
    }
  }

  @CanIgnoreReturnValue
  private FragmentWriter scalar(Scalar scalar) {
    if (Portable.isFolded(scalar, filled)) {
      tag(OfScalar.CONSTANT).type(scalar.type());
      ValueCodec.write(out, scalar.evaluate(run));
      checkSize();
    } else if (scalar instanceof ValueSlot slot) {
      tag(OfScalar.SLOT).slot(slot);
    } else if (scalar instanceof Scalar.Call call) {
      tag(OfScalar.CALL).routine(call.routine()).scalars(call.operands());
    } else if (scalar instanceof Scalar.Conversion conversion) {
      tag(OfScalar.CONVERSION)
          .type(conversion.type())
          .scalar(conversion.operand())
          .flag(conversion.isExplicit());
    } else if (scalar instanceof Scalar.Special special) {
      tag(OfScalar.SPECIAL).type(special.type()).tag(special.form()).scalars(special.operands());
    } else if (scalar instanceof Scalar.Let let) {
      filled.add(let.slot());
      tag(OfScalar.LET).slot(let.slot()).scalar(let.value()).scalar(let.body());
    } else if (scalar instanceof Quantified each) {
      tag(OfScalar.QUANTIFIED)
          .routine(each.operator())
          .flag(each.isAll())
          .scalar(each.left())
          .scalar(each.array());
    } else {
      Subquery subquery = (Subquery) scalar;
      tag(OfScalar.SUBQUERY).tag(subquery.kind()).node(subquery.plan());
      slot(subquery.value());
    }
    return this;
  }

  @CanIgnoreReturnValue
  private FragmentWriter routine(Routine routine) {
    out.string(routine.name());
    return list(routine.parameters(), this::type);
  }

  @CanIgnoreReturnValue
  private FragmentWriter type(Type type) {
    if (type.collation().isPresent()) {
      if (!run.context().store().isOn(FormatFeature.SQL_OBJECTS)) {
        throw new Unfit();
      }
      type.rules().write(tag(OfType.COLLATED).out);
    }
    if (type.needsSqlObjects() && !run.context().store().isOn(FormatFeature.SQL_OBJECTS)) {
      throw new Unfit();
    } else if (type.category() == 'E') {
      tag(OfType.ENUM).out.u32(type.oid()).u32(type.arrayOid()).string(type.name());
      return list(type.labels(), out::string);
    } else if (type.isComposite()) {
      tag(OfType.COMPOSITE).out.u32(type.oid()).string(type.name());
      return type(Types.record(type.fields()));
    } else if (type.is(Types.RECORD)) {
      return tag(OfType.RECORD)
          .list(type.fields(), field -> type(field.type()).out.string(field.name()));
    } else if (type.element().isPresent() && type.arrayOid() == 0) {
      return tag(OfType.ARRAY).type(type.element().get());
    }
    tag(OfType.BUILT_IN).out.u32(type.oid()).u32(type.modifier());
    return this;
  }

  @CanIgnoreReturnValue
  private FragmentWriter slot(ValueSlot slot) {
    out.varint(slot.id());
    return type(slot.type());
  }

  @CanIgnoreReturnValue
  private FragmentWriter slots(List<ValueSlot> slots) {
    return list(slots, this::slot);
  }

  @CanIgnoreReturnValue
  private FragmentWriter scalars(List<? extends Scalar> scalars) {
    return list(scalars, this::scalar);
  }

  @CanIgnoreReturnValue
  private <T> FragmentWriter list(List<? extends T> elements, Consumer<T> write) {
    out.varint(elements.size());
    elements.forEach(write);
    return this;
  }

  @CanIgnoreReturnValue
  private FragmentWriter tag(Enum<?> constant) {
    out.string(constant.name());
    return this;
  }

  @CanIgnoreReturnValue
  private FragmentWriter flag(boolean value) {
    out.u8(value ? 1 : 0);
    return this;
  }
}
