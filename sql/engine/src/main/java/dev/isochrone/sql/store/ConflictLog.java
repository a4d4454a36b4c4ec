package dev.isochrone.sql.store;

import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import java.util.Iterator;
import java.util.Optional;

/** The conflict records of all tables, with the caller's rights. It belongs to no transaction. */
public interface ConflictLog {
  /**
   * A lost write.
   *
   * @param lost its stored fields; empty for a deletion
   * @param state recorded, withdrawn, replayed or dropped
   */
  record Entry(
      Bytes id, Key key, Optional<Document> lost, Stamp loser, Stamp winner, String state) {}

  /**
   * Lists the records of a table lazily. A table with residency by home, whose rows stay in the
   * domains of their homes, needs the domain whose records are wanted.
   */
  Iterator<Entry> list(TableSpec table, Optional<DomainName> domain);

  /**
   * Replays or drops the lost write of a record, as the settlement says. Returns the record
   * afterwards; empty if it is unknown.
   */
  Optional<Entry> settle(TableSpec table, Bytes id, Settlement settlement);

  /** The region that has written a version, if its name is still known. */
  Optional<Region> regionOf(Stamp version);
}
