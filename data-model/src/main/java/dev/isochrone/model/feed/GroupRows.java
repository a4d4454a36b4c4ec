package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableIdentity;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table in which a consumer group keeps its state. The members of a group share the work of
 * reading one feed, which is divided into shards. The table has a row that defines the feed, a row
 * with the position of each shard, and a row for each member.
 */
public final class GroupRows {
  /** Each table in it is a group. */
  public static final String NAMESPACE = "feed_groups";

  /** The key of the row that names the feed. */
  public static final Key DEFINITION = Key.of("definition", "feed");

  /** The prefix of the rows that say how far each shard is consumed. */
  public static final Key POSITIONS = Key.of("position");

  /** The prefix of the rows whose versions show that members live. */
  public static final Key MEMBERS = Key.of("member");

  private static final List<KeyColumn> KEY =
      List.of(new KeyColumn("kind", KeyType.STRING), new KeyColumn("id", KeyType.STRING));

  private static final String FIRST_ID = "first_table_id";
  private static final String COPY = "table_copy";

  private GroupRows() {}

  /**
   * The identity of the feed's table, from the group's definition row. It stays the same through
   * renames, truncations and loads. Unknown if a client of 0.3.0 wrote that row.
   */
  public static TableIdentity tableOf(Document definition) {
    return definition.fields().containsKey(FIRST_ID)
        ? new TableIdentity((int) definition.getLong(FIRST_ID), definition.getLong(COPY))
        : TableIdentity.UNKNOWN;
  }

  /**
   * The feed of a group.
   *
   * @param scope that of the first shard
   */
  public record Definition(TableName table, FeedScope scope) {
    public int shards() {
      return scope.shard().count();
    }

    public FeedScope scopeOf(int shard) {
      return scope.with(new FeedScope.Shard(shard, shards()));
    }

    /** The row of a group that knows only its table's name. */
    public Document toDocument() {
      return toDocument(TableIdentity.UNKNOWN);
    }

    public Document toDocument(TableIdentity identity) {
      return Document.of(
          Map.of(
              "table",
              table.toString(),
              FIRST_ID,
              (long) identity.firstId(),
              COPY,
              identity.copy(),
              "prefix",
              new Value.Binary(scope.prefix().map(KeyTuple::encode).orElse(Bytes.EMPTY)),
              "domain",
              scope.domain().map(DomainName::name).orElse(""),
              "shards",
              (long) shards(),
              "order",
              scope.order().name()));
    }

    /** Throws {@link IllegalArgumentException} for another row. */
    public static Definition of(Document row) throws FormatException {
      Bytes prefix = row.get("prefix", Bytes.class);
      return new Definition(
          TableName.parse(row.getString("table")),
          new FeedScope(
              prefix.isEmpty() ? Optional.empty() : Optional.of(KeyTuple.decode(prefix)),
              Optional.of(row.getString("domain")).filter(it -> !it.isEmpty()).map(DomainName::new),
              new FeedScope.Shard(0, (int) row.getLong("shards")),
              FeedOrder.valueOf(row.getString("order"))));
    }
  }

  /**
   * How far a shard is consumed.
   *
   * @param token empty if the shard begins after {@code upTo}
   */
  public record Position(Bytes token, HlcTimestamp upTo) {
    /** Empty if the position has no token, or a damaged one. */
    public Optional<FeedToken> findToken() {
      try {
        return Optional.of(FeedToken.decode(token));
      } catch (FormatException e) {
        return Optional.empty();
      }
    }

    public FeedStart start() {
      return token.isEmpty() ? FeedStart.after(upTo) : FeedStart.after(token);
    }

    public Document toDocument() {
      return Document.of(Map.of("token", new Value.Binary(token), "up_to", upTo.packed()));
    }

    /** Throws like {@link Definition#of}. */
    public static Position of(Document row) {
      return new Position(row.get("token", Bytes.class), new HlcTimestamp(row.getLong("up_to")));
    }
  }

  public static Key positionKey(int shard) {
    return Key.of("position", Integer.toString(shard));
  }

  public static Key memberKey(String id) {
    return Key.of("member", id);
  }

  /**
   * The table of a new group.
   *
   * @param domain the residency domain of the feed's rows. The group's table gets it too, because
   *     it stores the feed's prefix, which is a part of these rows' keys
   */
  public static TableSpec define(String name, Region home, Optional<DomainName> domain) {
    var pinned =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(home), Partitioning.HASH);
    // The id 1 is a placeholder; the directory gives a new table its id.
    return new TableSpec(
        1,
        new TableName(NAMESPACE, name),
        KEY,
        /* partitionKeyColumns= */ 1,
        List.of(),
        domain.map(pinned::withResidency).orElse(pinned),
        TableSpec.Versions.FIRST,
        TableAttributes.NONE
            .withHistory(TableAttributes.TRANSACTIONAL_HISTORY_MIN)
            .transactional());
  }

  public static boolean isGroup(TableSpec table) {
    return table.name().namespace().equals(NAMESPACE) && table.key().equals(KEY);
  }
}
