package dev.isochrone.zone.partition.retention;

import com.google.common.collect.ImmutableSortedMap;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Commands that remove what no region needs any more. */
public sealed interface RetentionCommand extends Command {

  List<CommandKind> KINDS = List.of(Remove.KIND, Forget.KIND, Detach.KIND, Clear.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(RetentionHandler handler);

  /**
   * Removes old tombstones, rows of dropped tables, and conflict records. The leader chooses them,
   * because that needs its clock and configuration, which apply must not use.
   *
   * @param rows deleted rows and rows of dropped tables, each by its newest version
   */
  record Remove(List<RowKey> rows, List<ConflictId> conflicts) implements RetentionCommand {

    private static final CommandKind KIND = new CommandKind(18, "remove", Remove::read);

    public Remove {
      rows = List.copyOf(rows);
      conflicts = List.copyOf(conflicts);
    }

    /**
     * Returns a copy without the rows that the partition has given to a child in a split. These
     * must not change, because the child copies them as they were.
     */
    Remove within(PartitionIdentity partition) {
      return new Remove(
          rows.stream().filter(row -> partition.contains(row.key())).toList(),
          conflicts.stream().filter(conflict -> partition.contains(conflict.key())).toList());
    }

    /** The number of rows and conflict records. */
    public int size() {
      return rows.size() + conflicts.size();
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter(256).varint(rows.size());
      rows.forEach(row -> out.bytes(row.encode()));
      out.varint(conflicts.size());
      conflicts.forEach(conflict -> out.bytes(conflict.encode()));
      return KIND.frame(out);
    }

    private static Remove read(ByteReader in) throws FormatException {
      return new Remove(
          in.list(2, row -> RowKey.decode(row.bytes())),
          in.list(2, conflict -> ConflictId.decode(conflict.bytes())));
    }

    @Override
    public ApplyResult applyTo(RetentionHandler handler) {
      return handler.remove(this);
    }
  }

  /**
   * Removes rows that the region no longer holds, as after a relocation, with their conflict
   * records. It also discards the history of their table.
   *
   * @param homeVersion the home version of the directory that chose the rows. Apply refuses the
   *     command if the partition has heard of a later version, which may have brought the rows back
   */
  record Forget(int homeVersion, int tableId, List<StoredKey> rows) implements RetentionCommand {
    private static final CommandKind KIND =
        new CommandKind(
            120,
            "forget_rows",
            in ->
                new Forget(
                    in.nonNegativeInt("home version"),
                    in.nonNegativeInt("table id"),
                    in.list(2, key -> StoredKey.decode(key.bytes()))));

    public Forget {
      rows = List.copyOf(rows);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter(256).u32(homeVersion).u32(tableId).varint(rows.size());
      rows.forEach(key -> out.bytes(key.bytes()));
      return KIND.frame(out);
    }

    @Override
    public ApplyResult applyTo(RetentionHandler handler) {
      return handler.forget(this);
    }
  }

  /**
   * Makes dropped tables immutable: from here on, not even other regions, splits and merges change
   * their rows. It is the first step of {@link TableClearer}. The leader can then sum up each
   * table's part of the partition's <b>digest</b>, a checksum over all rows, which {@code Clear}
   * needs.
   */
  record Detach(List<Integer> tables) implements RetentionCommand {
    private static final CommandKind KIND =
        new CommandKind(
            121,
            "detach_tables",
            in -> new Detach(in.list(Integer.BYTES, table -> table.nonNegativeInt("table id"))));

    public Detach {
      tables = List.copyOf(tables);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter().varint(tables.size());
      tables.forEach(out::u32);
      return KIND.frame(out);
    }

    @Override
    public ApplyResult applyTo(RetentionHandler handler) {
      return handler.detach(this);
    }
  }

  /**
   * Removes all rows and conflict records of detached tables.
   *
   * @param digests each table's part of the partition's digest, by table id
   * @param partitions the value of {@code SplitProgress.partitions}, the region's number of
   *     partition ids after this partition's last split or merge, when the digests were summed. A
   *     split since then has taken rows away, so the command then has no effect
   */
  record Clear(Map<Integer, Digest> digests, int partitions) implements RetentionCommand {
    private static final CommandKind KIND = new CommandKind(122, "clear_tables", Clear::read);

    public Clear {
      digests = ImmutableSortedMap.copyOf(digests);
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter().varint(digests.size());
      digests.forEach((table, digest) -> out.u32(table).u64(digest.high()).u64(digest.low()));
      // The last field is left out if it is 0, as in a partition that has never split or merged.
      return KIND.frame(partitions == 0 ? out : out.u32(partitions));
    }

    private static Clear read(ByteReader in) throws FormatException {
      Map<Integer, Digest> digests = new TreeMap<>();
      for (int left = in.count(Integer.BYTES + 2 * Long.BYTES); left > 0; left--) {
        digests.put(in.nonNegativeInt("table id"), new Digest(in.u64(), in.u64()));
      }
      return new Clear(digests, in.remaining() == 0 ? 0 : in.nonNegativeInt("partitions"));
    }

    @Override
    public ApplyResult applyTo(RetentionHandler handler) {
      return handler.clear(this);
    }
  }
}
