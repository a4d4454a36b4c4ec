package dev.isochrone.sql.routine;

import com.google.common.collect.Iterators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.function.Routine;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.syntax.EmbeddedSql;
import dev.isochrone.sql.syntax.Program;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The variables of one call of a function, as a stack. A block pushes its declarations and removes
 * them at its end, and the newest entry with a name hides the older ones.
 *
 * <p>A statement always meets the same names at the same positions. So its plan reads the variables
 * as parameters, by their positions in the stack.
 */
public final class Frame implements Variables {
  /**
   * The prefix of the entries that hold a trigger's transition tables. No variable's name can have
   * it.
   */
  private static final String TABLES = "\0";

  private static final long TREE_BYTES_PER_CHARACTER = 8;

  /** A variable. One that is declared as {@code record} takes the type of each value. */
  static final class Variable {
    final Type declared;
    Datum content;
    boolean isConstant;
    boolean isNotNull;

    /** What the memory has counted for it. */
    long bytes;

    Variable(Datum content) {
      this.declared = content.type();
      this.content = content;
    }
  }

  /**
   * A name of a variable.
   *
   * @param label that of the block or function, which can qualify the name
   */
  private record Entry(String label, String name, Variable variable, boolean isAlias) {}

  private final List<Entry> entries = new ArrayList<>();
  private final Program.NameConflict onConflict;
  private final Memory.Account memory;

  /**
   * Whether {@code find} gives a variable's present value as a constant, instead of a parameter.
   */
  private boolean givesConstants;

  Frame(Program.NameConflict onConflict, Memory.Account memory) {
    this.onConflict = onConflict;
    this.memory = memory;
  }

  /** Adds a variable, whose first value does not count as memory. */
  @CanIgnoreReturnValue
  Variable declare(String label, String name, Datum content) {
    Variable variable = new Variable(content);
    entries.add(new Entry(label, name, variable, /* isAlias= */ false));
    return variable;
  }

  void alias(String label, String name, Variable variable) {
    entries.add(new Entry(label, name, variable, /* isAlias= */ true));
  }

  void declareTable(String name, Type row, Iterable<@Nullable Object> rows) {
    declare("", TABLES + name, new Datum(row, rows));
  }

  void set(Variable variable, Datum content) {
    long before = variable.bytes;
    // If the memory is refused, an exception handler may go on. The variable is then null.
    variable.content = new Datum(content.type(), null);
    variable.bytes = Memory.sizeOf(content.value());
    memory.add(variable.bytes - before);
    variable.content = content;
  }

  /**
   * Counts the memory for parsing a text, which recursion could multiply. A nameless variable holds
   * these bytes, so that {@code truncate} releases them.
   */
  void reserveFor(String source) {
    Variable tree = declare("", "", Datum.NULL);
    tree.bytes = TREE_BYTES_PER_CHARACTER * source.length();
    memory.add(tree.bytes);
  }

  int size() {
    return entries.size();
  }

  /** Another frame that shares the first variables. */
  Frame prefix(int size) {
    Frame other = new Frame(onConflict, memory);
    entries.stream().limit(size).forEach(other.entries::add);
    return other;
  }

  /** Another frame that shares the transition tables. */
  Frame onlyTables() {
    Frame other = prefix(size());
    other.entries.removeIf(entry -> !entry.name().startsWith(TABLES));
    return other;
  }

  /** Removes the entries from this position on, and releases the memory of their variables. */
  void truncate(int size) {
    while (entries.size() > size) {
      Entry entry = entries.remove(entries.size() - 1);
      memory.add(entry.isAlias() ? 0 : -entry.variable().bytes);
    }
  }

  Optional<Variable> variable(List<String> parts) {
    return indexOf(parts).map(i -> entries.get(i).variable());
  }

  private Optional<Integer> indexOf(List<String> parts) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry entry = entries.get(i);
      if ((parts.size() == 1 || (parts.size() == 2 && parts.get(0).equals(entry.label())))
          && parts.get(parts.size() - 1).equals(entry.name())) {
        return Optional.of(i);
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<Scalar> find(List<String> parts) {
    return indexOf(parts).map(this::scalarAt);
  }

  private Scalar scalarAt(int index) {
    Datum content = entries.get(index).variable().content;
    return givesConstants
        ? new Scalar.Constant(content.type(), content.value())
        : new Scalar.Parameter(content.type(), index);
  }

  @Override
  public Program.NameConflict onConflict() {
    return onConflict;
  }

  @Override
  public Optional<Scalar> table(String name) {
    Routine.Generator rows =
        (arguments, environment) ->
            Iterators.<@Nullable Object>unmodifiableIterator(
                ((Iterable<?>) Objects.requireNonNull(arguments[0])).iterator());
    return find(List.of(TABLES + name))
        .map(table ->
            new Scalar.Call(
                new Routine(
                    "transition_table",
                    List.of(table.type()),
                    table.type(),
                    /* isStrict= */ true,
                    /* isVolatile= */ false,
                    rows),
                List.of(table)));
  }

  /** The same names with their present values, for a statement that takes no parameters. */
  public Variables asConstants() {
    Frame other = prefix(size());
    other.givesConstants = true;
    return other;
  }

  /** The parameters of a plan. */
  public @Nullable Object[] values() {
    @Nullable Object[] values = new Object[entries.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = entries.get(i).variable().content.value();
    }
    return values;
  }

  /** The key of a statement's plan, which depends on the names and types of the variables. */
  public Object keyOf(EmbeddedSql sql) {
    List<Object> key = new ArrayList<>(2 * entries.size() + 1);
    key.add(sql);
    for (Entry entry : entries) {
      key.add(entry.name());
      key.add(entry.variable().content.type());
    }
    return key;
  }
}
