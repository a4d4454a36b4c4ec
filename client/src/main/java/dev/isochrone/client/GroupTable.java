package dev.isochrone.client;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.feed.GroupRows.Definition;
import dev.isochrone.model.feed.GroupRows.Position;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableIdentity;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.FieldPath;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and writes the table in which a consumer group keeps its state. The <b>members</b> of a
 * group are clients that share the work of reading one feed. The feed is divided into
 * <b>shards</b>, and a shard's <b>position</b> says how far it is consumed. The table has one row
 * with the feed's definition, one with the position of each shard, and one for each member. All
 * reads are strong. Thread-safe.
 */
record GroupTable(IsochroneClient client, Table table) {
  private static final KeyForm DEFINITION = new KeyForm.Typed(GroupRows.DEFINITION);

  static TableName nameOf(String group) throws RefusedException {
    return FieldPath.of("name").construct(() -> new TableName(GroupRows.NAMESPACE, group));
  }

  static GroupTable open(IsochroneClient client, String group) throws RefusedException {
    return new GroupTable(client, client.table(nameOf(group).toString()));
  }

  /** The feed of a group, under the present name of its table. */
  record Source(Definition feed, FollowedTable table) {}

  /**
   * Reads the group's feed; empty if the group has no definition yet. The followed table may have
   * been renamed, or replaced by a load. So it is looked up by the table id in the positions'
   * tokens, and then by the identity in the definition, which stays the same through loads. If the
   * tokens differ, the lowest id counts, and 0 if there is no token.
   */
  Optional<Source> findSource() throws RefusedException {
    Optional<Document> row = table.get(DEFINITION, Consistency.STRONG).document();
    if (row.isEmpty()) {
      return Optional.empty();
    }
    int id =
        positions().values().stream()
            .flatMap(position -> position.findToken().stream())
            .mapToInt(FeedToken::tableId)
            .min()
            .orElse(0);
    try {
      Definition stored = Definition.of(row.get());
      var followed = new FollowedTable(stored.table(), id, GroupRows.tableOf(row.get()));
      TableName name = followed.nameIn(client.refreshDirectory());
      return Optional.of(new Source(new Definition(name, stored.scope()), followed));
    } catch (FormatException | IllegalArgumentException e) {
      throw damaged("an invalid definition");
    }
  }

  Source source() throws RefusedException {
    return findSource().orElseThrow(() -> damaged("no definition"));
  }

  /** Writes the first rows, unless another client has done so. */
  void define(Definition feed, FeedToken start) throws RefusedException {
    client.transact(transaction -> {
      if (transaction.getForUpdate(table, DEFINITION).isEmpty()) {
        reset(transaction, feed, start);
      }
    });
  }

  void reset(Definition feed, FeedToken start) throws RefusedException {
    client.transact(transaction -> reset(transaction, feed, start));
  }

  /**
   * Writes the definition, and puts each shard at the start. A position is a token and not a time,
   * because a token has the table's id, so no other table of that name accepts it.
   */
  private void reset(Transaction transaction, Definition feed, FeedToken start)
      throws RefusedException {
    TableIdentity identity = FollowedTable.of(client, feed.table(), start).identity();
    transaction.put(table, DEFINITION, feed.toDocument(identity));
    for (int shard = 0; shard < feed.shards(); shard++) {
      int scope = feed.scopeOf(shard).fingerprint(client.directory().cluster().id());
      Position first = new Position(start.inScope(scope).encode(), start.since());
      transaction.put(table, keyOf(shard), first.toDocument());
    }
  }

  /** The positions by their rows' keys. */
  Map<Key, Position> positions() throws RefusedException {
    Map<Key, Position> positions = new HashMap<>();
    try {
      scan(
          GroupRows.POSITIONS,
          row -> positions.put(row.key(), Position.of(row.document().orElseThrow())));
    } catch (IllegalArgumentException e) {
      throw damaged("an invalid position");
    }
    return positions;
  }

  /**
   * Runs the effects and advances a shard's position in one transaction, if the position is still
   * {@code from}. Otherwise it does neither, and returns false.
   */
  boolean advance(int shard, Position from, Position to, Transaction.Body effects)
      throws RefusedException {
    return client.transactAndGet(transaction -> {
      if (!transaction.get(table, keyOf(shard)).equals(Optional.of(from.toDocument()))) {
        return false;
      }
      effects.run(transaction);
      transaction.put(table, keyOf(shard), to.toDocument());
      return true;
    });
  }

  /** The keys of the members in their order, each with its last sign of life. */
  Map<Key, Version> members() throws RefusedException {
    Map<Key, Version> members = new LinkedHashMap<>();
    scan(GroupRows.MEMBERS, row -> members.put(row.key(), row.version()));
    return members;
  }

  /** Writes a member's row, whose new version is its sign of life. */
  void beat(Key member) throws RefusedException {
    table.put(new KeyForm.Typed(member), Document.EMPTY);
  }

  /** Deletes a member's row. If the member is still alive, its next beat creates the row again. */
  void remove(Key member) throws RefusedException {
    table.delete(new KeyForm.Typed(member));
  }

  private void scan(Key prefix, Consumer<ScannedRow> action) throws RefusedException {
    ScanOptions strong = ScanOptions.DEFAULT.withLevel(ReadLevel.of(Consistency.STRONG));
    try (RowScan scan = table.scan(ScanRange.of(prefix), strong)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
        action.accept(row.get());
      }
    }
  }

  private static KeyForm keyOf(int shard) {
    return new KeyForm.Typed(GroupRows.positionKey(shard));
  }

  RefusedException damaged(String what) {
    return Refusal.of(
            RefusalCode.INVALID_REQUEST,
            "%s has %s; drop that table, and run 'isochrone feed create' again"
                .formatted(table.name(), what))
        .asException();
  }
}
