package dev.isochrone.client;

import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableIdentity;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;

/**
 * The table that a feed reads, whatever it is called now. A rename changes a table's name, and a
 * load replaces the table by a successor with another id, but the feed goes on through both.
 *
 * @param name the last name that it was known by
 * @param id the id in the feed's token, which is the consumer's position; 0 if unknown
 * @param identity stays the same through loads, and so finds the successor
 */
record FollowedTable(TableName name, int id, TableIdentity identity) {
  /** The table that has issued this token under this name. */
  static FollowedTable of(IsochroneClient client, TableName name, FeedToken token)
      throws RefusedException {
    int id = token.tableId();
    Directory directory =
        client.directory().table(id).isPresent() ? client.directory() : client.refreshDirectory();
    return new FollowedTable(
        name,
        id,
        directory
            .table(id)
            .or(() -> directory.table(name))
            .map(TableIdentity::of)
            .orElse(TableIdentity.UNKNOWN));
  }

  /** The name of the table, or of its successor; the last name if it was dropped. */
  TableName nameIn(Directory directory) {
    return directory
        .table(id)
        .or(() -> directory.sqlTables().inUse().filter(identity::matches).findAny())
        .map(TableSpec::name)
        .orElse(name);
  }
}
