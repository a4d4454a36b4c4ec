package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import dev.isochrone.cli.command.InputException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

  /** An insert, update or delete, with whole rows. */
  record Change(
      PublishedTable table,
      Optional<List<@Nullable String>> before,
      Optional<List<@Nullable String>> after)
      implements Message {}

  record Truncate(List<PublishedTable> tables) implements Message {}

  /** Describes a table, a type or an origin, and changes no row. */
  record Description() implements Message {}

  private static final Instant EPOCH = Instant.parse("2000-01-01T00:00:00Z");

  private final Map<Long, PublishedTable> tables;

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

  private Change change(byte kind, ByteBuffer in) throws InputException {
    PublishedTable table = table(in);
    Optional<List<@Nullable String>> before =
        kind == 'I' ? Optional.empty() : Optional.of(row(in, Optional.empty()));
    return new Change(table, before, kind == 'D' ? Optional.empty() : Optional.of(row(in, before)));
  }

  /** A large value that an update has left unchanged is only in the old row. */
  private static List<@Nullable String> row(ByteBuffer in, Optional<List<@Nullable String>> old) {
    in.get(); // Says whether the row is old or new.
    int count = in.getShort();
    List<@Nullable String> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      switch (in.get()) {
        case 'n' -> values.add(null);
        case 'u' -> values.add(old.orElseThrow().get(i));
        default -> values.add(text(in, in.getInt()));
      }
    }
    return values;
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

  private Description checkRelation(ByteBuffer in) throws InputException {
    PublishedTable table = table(in);
    String name = name(in) + "." + name(in);
    boolean isSame = in.get() == 'f' && in.getShort() == table.columns().size();
    for (int i = 0; isSame && i < table.columns().size(); i++) {
      PublishedTable.Column column = table.columns().get(i);
      in.get(); // Flags.
      String columnName = PublishedTable.quote(name(in));
      isSame =
          Integer.toUnsignedLong(in.getInt()) == column.typeOid()
              && columnName.equals(column.name());
      in.getInt(); // The type's modifier.
    }
    if (!isSame) {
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
