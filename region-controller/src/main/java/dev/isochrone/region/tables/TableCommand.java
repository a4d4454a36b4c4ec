package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.Optional;

/**
 * A command of the controllers' log that changes tables or residency domains in the directory. A
 * command for an existing table has both its name and its {@code id}, which distinguishes it from a
 * later table with the same name.
 */
public sealed interface TableCommand extends GlobalDirectoryCommand.Feature {
  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return new TableChanges(state).apply(this);
  }

  @Override
  default Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return TableCheck.check(state, this);
  }

  @Override
  default Optional<HlcTimestamp> changesTablesAt(HlcTimestamp now) {
    return Optional.of(now);
  }

  @Override
  default boolean isSizeLimited() {
    return this instanceof CreateTable || this instanceof AddColumn || this instanceof CreateDomain;
  }

  /**
   * Creates a table.
   *
   * @param requestId id of the request, 1 to 64 characters. It prevents a late repetition from
   *     creating the table again after it was dropped
   * @param definition the definition; its id and versions are ignored and assigned by the directory
   */
  record CreateTable(String requestId, TableSpec definition) implements TableCommand {

    public CreateTable {
      if (requestId.isEmpty() || requestId.length() > REQUEST_CHARACTERS_MAX) {
        throw new IllegalArgumentException(
            "a request id must have 1 to " + REQUEST_CHARACTERS_MAX + " characters: " + requestId);
      }
    }
  }

  /**
   * Adds a declared column at the end.
   *
   * @param id id of the table, which distinguishes it from a later table with the same name
   */
  record AddColumn(TableName table, int id, Column column) implements TableCommand {}

  /**
   * Changes whether the rows follow their users, that is, move to the region that writes them.
   * Refused if anything else in the placement differs.
   */
  record SetPlacement(TableName table, int id, TableSpec.Placement placement)
      implements TableCommand {}

  /** Replaces the attributes. Refused if a transactional table would stop being so. */
  record SetAttributes(TableName table, int id, TableAttributes attributes)
      implements TableCommand {}

  /** Drops a table with history, and keeps it under another name, so that it can be undropped. */
  record KeepDropped(TableName table, int id, HlcTimestamp at) implements TableCommand {}

  /** Gives a dropped table that is kept its name back. */
  record UndropTable(TableName table, int id) implements TableCommand {}

  /** Drops a table for good, also one that is kept. Its id is never reused. */
  record DropTable(TableName table, int id) implements TableCommand {}

  /** Creates a residency domain. Only a relocation changes its regions. */
  record CreateDomain(ResidencyDomain domain) implements TableCommand {}

  /** Drops a residency domain. Refused while a table is bound to it. */
  record DropDomain(DomainName domain) implements TableCommand {}
}
