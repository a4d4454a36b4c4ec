package dev.isochrone.client;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.feed.GroupRows.Definition;
import dev.isochrone.model.feed.GroupRows.Position;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.FieldPath;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Consumer groups: feeds whose positions are stored in the database. A group divides its feed into
 * <b>shards</b>, each with its own position, and its members share these among themselves. Each
 * group is the table {@code feed_groups.NAME}; drop that to drop the group. Thread-safe.
 */
public final class FeedGroups {
  private final IsochroneClient client;

  FeedGroups(IsochroneClient client) {
    this.client = client;
  }

  /**
   * A group and its progress.
   *
   * @param members includes those that have died, until another member notices it
   * @param upTo all shards have passed this time
   */
  public record Status(String name, Definition feed, int members, HlcTimestamp upTo) {}

  /**
   * Creates a group. If it exists with the same feed, it keeps its positions.
   *
   * @param shards at most this many members get changes
   */
  public void create(String name, String table, FeedScope scope, int shards, FeedStart start)
      throws RefusedException, InterruptedException {
    if (!scope.withoutHomes().isEmpty()) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST, "a group can't leave out homes; watch the table instead")
          .asException();
    }
    var feed =
        new Definition(client.table(table).name(), scope.with(new FeedScope.Shard(0, shards)));
    TableName group = GroupTable.nameOf(name);
    // A group is created in two steps, its table and then its first rows. Each step is skipped if
    // it is done, so a repeated call completes an interrupted one. The first call of resolve only
    // checks the start, so that an invalid start leaves no table behind.
    if (client.directory().table(group).isEmpty()) {
      FeedToken unusedCheck = resolve(feed, start);
      var unused = client.schema().createTable(define(name, feed));
      client.awaitDirectory(directory -> directory.table(group).isPresent());
    }
    GroupTable rows = GroupTable.open(client, name);
    if (rows.findSource().isEmpty()) {
      rows.define(feed, resolve(feed, start));
    }
    if (!rows.source().feed().equals(feed)) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the group %s exists with another feed; see 'isochrone feed list'".formatted(name))
          .asException();
    }
  }

  /**
   * Moves all shards of a group to a time. Batches that were read before can't be committed. If the
   * group's table was dropped, the group follows the table that has its name.
   */
  public void reset(String name, FeedStart start) throws RefusedException, InterruptedException {
    GroupTable rows = GroupTable.open(client, name);
    Definition feed = rows.source().feed();
    rows.reset(feed, resolve(feed, start));
  }

  /** Adds a member to a group. It gets its share of the shards within about a second. */
  public GroupMember join(String name) throws RefusedException {
    return GroupMember.join(client, GroupTable.open(client, name));
  }

  /** The groups that the caller may see, by name. A group that can't be read has a refusal. */
  public SortedMap<String, Outcome<Status>> list() {
    SortedMap<String, Outcome<Status>> groups = new TreeMap<>();
    for (TableSpec table : client.directory().tables().values()) {
      if (GroupRows.isGroup(table)) {
        groups.put(table.name().table(), FieldPath.toOutcome(() -> status(table.name().table())));
      }
    }
    return groups;
  }

  private Status status(String name) throws RefusedException {
    GroupTable rows = GroupTable.open(client, name);
    HlcTimestamp upTo =
        rows.positions().values().stream()
            .map(Position::upTo)
            .reduce(HlcTimestamp.MAX, HlcTimestamp::min);
    return new Status(name, rows.source().feed(), rows.members().size(), upTo);
  }

  /** The token of a start. Refuses a feed that can't be read from there. */
  private FeedToken resolve(Definition feed, FeedStart start)
      throws RefusedException, InterruptedException {
    if (start instanceof FeedStart.Token) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "a group begins at a time, not at a token")
          .asException();
    }
    return client.feed(feed.table(), feed.scope(), start).open();
  }

  /**
   * Defines the group's table. Its positions contain keys, so it gets the residency domain of the
   * feed's rows. If the feed's range lies within one partition key, that is the domain of that
   * key's home. Otherwise it is the domain that the feed's scope names, or else that of the whole
   * table, if there is one.
   *
   * <p>The group's home is the client's region if that is in the domain, and otherwise the domain's
   * first region.
   */
  private TableSpec define(String name, Definition feed) throws RefusedException {
    Directory directory = client.directory();
    TableSpec table = client.findTable(feed.table());
    Optional<DomainName> domain =
        RangePlacement.place(
                directory,
                table,
                feed.scope().range(),
                directory.servingRegion(table, client.region()))
            .orThrow()
            .partitionKey()
            .flatMap(key -> directory.domain(table, key.home().region()))
            .map(ResidencyDomain::name)
            .or(feed.scope()::domain)
            .or(table.placement()::residency);
    SortedSet<Region> allowed =
        new TreeSet<>(
            domain
                .map(each -> directory.domains().get(each))
                .<Set<Region>>map(ResidencyDomain::regions)
                .orElse(directory.regions().keySet()));
    return GroupRows.define(
        name, allowed.contains(client.region()) ? client.region() : allowed.first(), domain);
  }
}
