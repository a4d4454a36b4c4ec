package dev.isochrone.model.backup;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.DomainName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a running backup reports of itself, as a row of {@link BackupTables#STATE}. A running backup
 * keeps saving the changes of its tables, so {@code upTo} advances.
 *
 * @param domain the residency domain whose rows it saves; empty for the rows without a domain
 * @param tables the ids of the tables that it follows
 * @param upTo the newest moment to which all of them can be restored; at first the backup's start
 * @param problem why it does not advance; empty if nothing is wrong
 */
public record Coverage(
    String name,
    Optional<DomainName> domain,
    List<Long> tables,
    HlcTimestamp upTo,
    String problem) {
  /** The prefix of these rows. */
  public static final Key ALL = Key.of("backup");

  public Key key() {
    return Key.of("backup", name);
  }

  public Document toDocument() {
    return Document.of(
        Map.of(
            "name",
            name,
            "domain",
            domain.map(DomainName::name).orElse(""),
            "tables",
            tables,
            "up_to",
            upTo.packed(),
            "problem",
            problem));
  }

  /** Throws {@link IllegalArgumentException} for another row. */
  public static Coverage of(Document row) {
    return new Coverage(
        row.getString("name"),
        Optional.of(row.getString("domain")).filter(it -> !it.isEmpty()).map(DomainName::new),
        row.getList("tables", Long.class),
        new HlcTimestamp(row.getLong("up_to")),
        row.getString("problem"));
  }
}
