package dev.isochrone.sql.schema;

import com.google.common.collect.Streams;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Deferral;
import dev.isochrone.sql.syntax.PartitionClause;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.TriggerMode;
import dev.isochrone.sql.syntax.TriggerShape;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Something that a table's definition lists besides its columns: an index, a constraint, a trigger,
 * a policy, or the table's role in {@code PARTITION BY}.
 *
 * <p>Writers obey an index or constraint from the moment it is stored. It is valid once the rows
 * that existed before have been checked and indexed.
 */
public sealed interface Part {
  /**
   * Identifies the part within its table; from 1. The table's OID plus this number is the OID of
   * the part.
   */
  int number();

  String name();

  /** The numbers of all columns that it needs. */
  List<Integer> columns();

  boolean isValid();

  default Deferral deferral() {
    return Deferral.NOT_DEFERRABLE;
  }

  /** Its expressions, which are stored as SQL text. */
  default List<String> texts() {
    return List.of();
  }

  /**
   * A copy in which {@code change} has rewritten each of the {@code texts}, for example because an
   * object that they name was renamed.
   */
  default Part withTexts(UnaryOperator<String> change) {
    return this;
  }

  Part with(String name, boolean isValid);

  /**
   * A policy of row security.
   *
   * @param command the kind of statement to which it applies; empty for all kinds
   * @param sources empty unless its expressions have subqueries. It then names the policy's own
   *     table and the relations that the subqueries read, as constants of {@code regclass}. A
   *     rename then changes only these constants, and the expressions stay as they were written
   */
  record Policy(
      int number,
      String name,
      List<Integer> columns,
      Optional<Privilege> command,
      boolean isPermissive,
      List<String> roles,
      Optional<String> using,
      Optional<String> check,
      List<String> sources)
      implements Part {
    @Override
    public boolean isValid() {
      return true;
    }

    /** As in {@code pg_policy.polcmd}. */
    public char letter() {
      return command.map(Privilege::letter).orElse('*');
    }

    @Override
    public List<String> texts() {
      return Streams.concat(using.stream(), check.stream(), sources.stream()).toList();
    }

    @Override
    public Policy withTexts(UnaryOperator<String> change) {
      UnaryOperator<String> own = sources.isEmpty() ? change : same -> same;
      return new Policy(
          number,
          name,
          columns,
          command,
          isPermissive,
          roles,
          using.map(own),
          check.map(own),
          sources.stream().map(change).toList());
    }

    @Override
    public Policy with(String name, boolean isValid) {
      return new Policy(number, name, columns, command, isPermissive, roles, using, check, sources);
    }

    /** Its table, after the policy has lost a role. The policy ends with its last role. */
    public TableDefinition without(String role, TableDefinition table) {
      List<String> others = roles.stream().filter(each -> !each.equals(role)).toList();
      return others.isEmpty() ? table.without(this) : table.with(withRoles(others));
    }

    public Policy withNumber(int other) {
      return new Policy(other, name, columns, command, isPermissive, roles, using, check, sources);
    }

    public Policy withRoles(List<String> others) {
      return new Policy(
          number, name, columns, command, isPermissive, others, using, check, sources);
    }

    /** The same policy, but it accepts no row. */
    Policy closed() {
      return new Policy(
          number,
          name,
          List.of(),
          command,
          isPermissive,
          roles,
          using.map(any -> "false"),
          check.map(any -> "false"),
          List.of());
    }
  }

  /**
   * An index, or the constraint that it enforces.
   *
   * @param orders for each key, as in {@code pg_index.indoption}: 1 for DESC, plus 2 for NULLS
   *     FIRST
   * @param entries the id of the hidden table that stores its entries; 0 if the index is the key by
   *     which the table's rows are stored. An index of a multi-master table, a {@link CopyIndex},
   *     has no hidden table, and a random number here
   * @param storedShape how entries are made from rows. It is empty for the stored key, and for an
   *     index whose entries have the first, oldest format. Both ignore {@code orders}
   */
  record Indexed(
      int number,
      String name,
      List<Integer> columns,
      boolean isValid,
      Index.Kind kind,
      List<Integer> orders,
      long entries,
      Deferral deferral,
      Optional<IndexShape> storedShape)
      implements Part {
    public static final int DESCENDING = 1;
    public static final int NULLS_FIRST = 2;

    public Indexed(
        int number,
        String name,
        List<Integer> columns,
        boolean isValid,
        Index.Kind kind,
        List<Integer> orders,
        long entries) {
      this(
          number,
          name,
          columns,
          isValid,
          kind,
          orders,
          entries,
          Deferral.NOT_DEFERRABLE,
          Optional.empty());
    }

    public Indexed asUniqueConstraint() {
      return new Indexed(
          number,
          name,
          columns,
          isValid,
          Index.Kind.UNIQUE_CONSTRAINT,
          orders,
          entries,
          deferral,
          storedShape);
    }

    public Indexed withDeferral(Deferral other) {
      return new Indexed(number, name, columns, isValid, kind, orders, entries, other, storedShape);
    }

    public Indexed withEntries(long id, Optional<IndexShape> shape) {
      return new Indexed(number, name, columns, isValid, kind, orders, id, deferral, shape);
    }

    public IndexShape shape() {
      return storedShape.orElseGet(() -> IndexShape.of(columns));
    }

    @Override
    public List<String> texts() {
      return shape().texts();
    }

    @Override
    public Indexed withTexts(UnaryOperator<String> change) {
      return withEntries(entries, storedShape.map(shape -> shape.withTexts(change)));
    }

    public boolean isKey() {
      return entries == 0;
    }

    @Override
    public Indexed with(String name, boolean isValid) {
      return new Indexed(
          number, name, columns, isValid, kind, orders, entries, deferral, storedShape);
    }
  }

  /** A check. Its text is as {@code pg_get_expr} prints it with the search path {@code public}. */
  record Check(int number, String name, List<Integer> columns, boolean isValid, String text)
      implements Part {
    @Override
    public List<String> texts() {
      return List.of(text);
    }

    @Override
    public Check withTexts(UnaryOperator<String> change) {
      return new Check(number, name, columns, isValid, change.apply(text));
    }

    @Override
    public Check with(String name, boolean isValid) {
      return new Check(number, name, columns, isValid, text);
    }
  }

  /**
   * A trigger.
   *
   * @param updated the columns of {@code UPDATE OF}
   * @param condition like the text of a check, over {@code old} and {@code new}
   * @param function the id of a user's function, unless {@code builtIn} has the name of one of ours
   */
  record Trigger(
      int number,
      String name,
      List<Integer> columns,
      TriggerShape shape,
      List<Integer> updated,
      Optional<String> condition,
      long function,
      Optional<String> builtIn,
      TriggerMode mode)
      implements Part {
    @Override
    public boolean isValid() {
      return true;
    }

    @Override
    public Deferral deferral() {
      return shape.constraint().orElse(Deferral.NOT_DEFERRABLE);
    }

    @Override
    public List<String> texts() {
      return condition.stream().toList();
    }

    @Override
    public Trigger withTexts(UnaryOperator<String> change) {
      return new Trigger(
          number, name, columns, shape, updated, condition.map(change), function, builtIn, mode);
    }

    @Override
    public Trigger with(String name, boolean isValid) {
      return new Trigger(number, name, columns, shape, updated, condition, function, builtIn, mode);
    }

    public Trigger with(TriggerMode other) {
      return new Trigger(
          number, name, columns, shape, updated, condition, function, builtIn, other);
    }
  }

  /**
   * The names of the foreign keys, from or to this table, that its writes ignore after {@code
   * DISABLE TRIGGER ALL}.
   */
  record DisabledKeys(int number, List<String> keys) implements Part {
    @Override
    public String name() {
      return "";
    }

    @Override
    public List<Integer> columns() {
      return List.of();
    }

    @Override
    public boolean isValid() {
      return true;
    }

    @Override
    public Part with(String name, boolean isValid) {
      return this;
    }
  }

  /**
   * Makes its table partitioned, so that the table has no rows of its own.
   *
   * @param columns the one column of the key
   * @param partitions their ids. Each has a {@link PartitionOf} that names this table
   */
  record PartitionBy(
      int number, List<Integer> columns, PartitionClause.Strategy strategy, List<Long> partitions)
      implements Part {
    @Override
    public String name() {
      return "";
    }

    @Override
    public boolean isValid() {
      return true;
    }

    @Override
    public Part with(String name, boolean isValid) {
      return this;
    }

    public PartitionBy withPartitions(List<Long> others) {
      return new PartitionBy(number, columns, strategy, others);
    }
  }

  /**
   * The bound of a partition.
   *
   * @param values constants, printed like the text of a check: those of a list, the two ends of a
   *     range, or modulus and remainder. An open end is an empty text. The default partition has
   *     none
   */
  record PartitionOf(int number, long parent, List<String> values) implements Part {
    @Override
    public String name() {
      return "";
    }

    @Override
    public List<Integer> columns() {
      return List.of();
    }

    @Override
    public boolean isValid() {
      return true;
    }

    @Override
    public List<String> texts() {
      return values.stream().filter(text -> !text.isEmpty()).toList();
    }

    @Override
    public Part withTexts(UnaryOperator<String> change) {
      return new PartitionOf(
          number,
          parent,
          values.stream().map(text -> text.isEmpty() ? text : change.apply(text)).toList());
    }

    @Override
    public Part with(String name, boolean isValid) {
      return this;
    }

    public boolean isDefault() {
      return values.isEmpty();
    }
  }

  /**
   * A foreign key; see also {@link Reference}.
   *
   * @param parent the id of the table to which it refers
   * @param parentColumns the numbers of the columns there
   */
  record ForeignKey(
      int number,
      String name,
      List<Integer> columns,
      boolean isValid,
      long parent,
      List<Integer> parentColumns,
      boolean isMatchFull,
      Constraint.Action onDelete,
      Constraint.Action onUpdate,
      Deferral deferral)
      implements Part {
    @Override
    public ForeignKey with(String name, boolean isValid) {
      return new ForeignKey(
          number,
          name,
          columns,
          isValid,
          parent,
          parentColumns,
          isMatchFull,
          onDelete,
          onUpdate,
          deferral);
    }

    public ForeignKey withNumber(int other) {
      return new ForeignKey(
          other,
          name,
          columns,
          isValid,
          parent,
          parentColumns,
          isMatchFull,
          onDelete,
          onUpdate,
          deferral);
    }

    public ForeignKey withDeferral(Deferral other) {
      return new ForeignKey(
          number,
          name,
          columns,
          isValid,
          parent,
          parentColumns,
          isMatchFull,
          onDelete,
          onUpdate,
          other);
    }
  }
}
