package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import dev.isochrone.cli.command.InputException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes version 1 of PostgreSQL's "Logical Replication Message Formats". */
final class PgOutput {
  /** A message of the stream. Whole transactions arrive in the order of their commits. */
  sealed interface Message {}

  /** The position is where the transaction's commit record begins. */
  record Begin(long position, Instant commitTime) implements Message {}

  /** The position is where the commit record ends. */
  record Commit(long position) implements Message {}

  /**
   * An insert, update or delete, with whole rows. A row is a list of its values as text. An insert
   * has no {@code before}, and a delete has no {@code after}.
   */
  record Change(
      PublishedTable table,
      Optional<List<@Nullable String>> before,
      Optional<List<@Nullable String>> after)
      implements Message {}

  /**
   * An update or delete that names its old row only by the primary key.
   *
   * @param unchanged the positions of large values that the new row lacks
   */
  record KeyedChange(
      PublishedTable table,
      List<@Nullable String> key,
      Optional<List<@Nullable String>> after,
      List<Integer> unchanged)
      implements Message {
    Change with(List<@Nullable String> before) {
      return new Change(
          table, Optional.of(before), after.map(row -> new Tuple(row, unchanged).over(before)));
    }
  }

  /**
   * A row as the stream sends it, without its generated columns. The large values that an update
   * has kept are missing too; {@code unchanged} has their positions, and {@code over} takes them
   * from the old row.
   */
  private record Tuple(List<@Nullable String> values, List<Integer> unchanged) {
    List<@Nullable String> over(List<@Nullable String> old) {
      List<@Nullable String> row = new ArrayList<>(values);
      unchanged.forEach(i -> row.set(i, old.get(i)));
      return row;
    }
  }

  record Truncate(List<PublishedTable> tables) implements Message {}

  /** Describes a table, a type or an origin, and changes no row. */
  record Description() implements Message {}

  private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");

  private final Map<Long, PublishedTable> tables;

  /** For each table's OID, the positions of the generated columns among those of the stream. */
  private final Map<Long, BitSet> skipped = new HashMap<>();

  PgOutput(List<PublishedTable> tables) {
    this.tables = Maps.uniqueIndex(tables, PublishedTable::oid);
  }

  Message decode(ByteBuffer in) throws InputException {
    byte kind = in.get();
    return switch (kind) {
      case 'B' -> new Begin(in.getLong(), EPOCH.plus(in.getLong(), ChronoUnit.MICROS));
      case 'C' -> new Commit(in.getLong(in.position() + 1 + Long.BYTES));
      case 'I', 'U', 'D' -> change(kind, in);
      case 'T' -> truncate(in);
      case 'R' -> checkRelation(in);
      case 'Y', 'O' -> new Description();
      default -> throw new IllegalStateException("unknown message of pgoutput: " + kind);
    };
  }

  /**
   * Decodes an insert, update or delete. Each row follows a letter: O for a whole old one, K for an
   * old key, N for the new one.
   */
  private Message change(byte kind, ByteBuffer in) throws InputException {
    PublishedTable table = table(in);
    byte version = in.get();
    Tuple first = tuple(in, table);
    if (kind == 'I') {
      return new Change(table, Optional.empty(), Optional.of(first.values()));
    }
    // An update that keeps its key may come without an old row. Its first row is then the new one,
    // which also supplies the key.
    Optional<Tuple> after =
        kind == 'D'
            ? Optional.empty()
            : Optional.of(version == 'N' ? first : tuple(in.position(in.position() + 1), table));
    return version == 'O'
        ? new Change(table, Optional.of(first.values()), after.map(row -> row.over(first.values())))
        : new KeyedChange(
            table,
            table.keyOf(first.values()),
            after.map(Tuple::values),
            after.map(Tuple::unchanged).orElse(List.of()));
  }

  private Tuple tuple(ByteBuffer in, PublishedTable table) {
    BitSet generated = Objects.requireNonNull(skipped.get(table.oid()));
    int count = in.getShort();
    Tuple tuple = new Tuple(new ArrayList<>(count), new ArrayList<>(0));
    for (int i = 0; i < count; i++) {
      byte form = in.get();
      String value = form == 't' ? text(in, in.getInt()) : null;
      if (!generated.get(i)) {
        if (form == 'u') {
          tuple.unchanged().add(tuple.values().size());
        }
        tuple.values().add(value);
      }
    }
    return tuple;
  }

  private Truncate truncate(ByteBuffer in) throws InputException {
    int count = in.getInt();
    in.get(); // The options: cascades are listed, and the cut-over sets the sequences.
    List<PublishedTable> truncated = new ArrayList<>();
    while (truncated.size() < count) {
      truncated.add(table(in));
    }
    return new Truncate(truncated);
  }

  /**
   * Decodes the description of a table, and fails unless its columns and its replica identity are
   * as expected. The identity {@code f} is FULL, and {@code d} is the primary key.
   */
  private Description checkRelation(ByteBuffer in) throws InputException {
    PublishedTable table = table(in);
    String name = name(in) + "." + name(in);
    byte identity = in.get();
    boolean isSame = identity == 'f' || (identity == 'd' && !table.key().isEmpty());
    BitSet generated = new BitSet();
    Iterator<PublishedTable.Column> expected = table.columns().iterator();
    for (int i = 0, count = in.getShort(); i < count; i++) {
      boolean isInKey = in.get() != 0;
      String columnName = PublishedTable.quote(name(in));
      long type = Integer.toUnsignedLong(in.getInt());
      in.getInt(); // The type's modifier.
      if (table.generated().contains(columnName)) {
        generated.set(i);
        continue;
      }
      PublishedTable.Column column = Iterators.getNext(expected, null);
      isSame &=
          column != null
              && type == column.typeOid()
              && columnName.equals(column.name())
              && (identity == 'f' || isInKey == column.isInKey());
    }
    skipped.put(table.oid(), generated);
    if (!isSame || expected.hasNext()) {
      throw Migration.broken(
          "DDL at the source has changed the columns or the replica identity of " + name);
    }
    return new Description();
  }

  private PublishedTable table(ByteBuffer in) throws InputException {
    PublishedTable table = tables.get(Integer.toUnsignedLong(in.getInt()));
    if (table == null) {
      throw Migration.broken("DDL at the source has changed the published tables");
    }
    return table;
  }

  private static String name(ByteBuffer in) {
    int length = 0;
    while (in.get(in.position() + length) != 0) {
      length++;
    }
    String name = text(in, length);
    in.get();
    return name;
  }

  private static String text(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }
}
