package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.List;
import java.util.Optional;

/**
 * A step of a load, as a command for the directory. A load closes each <b>old table</b> to writers,
 * and creates a <b>hidden table</b> that the client fills and that then replaces the old one. A
 * step changes all its tables or none, and a repetition changes nothing.
 *
 * @param load the id of the load
 * @param loadedAt for a commit: a time that no row of the hidden tables is after
 * @param successors for a begin by SQL; without them, the hidden tables are defined like the old
 *     ones
 */
public record LoadCommand(
    Step step,
    String load,
    List<OldTable> tables,
    HlcTimestamp loadedAt,
    Optional<Successors> successors)
    implements GlobalDirectoryCommand.Feature {
  /** The most tables of a load. The directory must remember the begin and the commit of each. */
  public static final int TABLES_MAX = 100;

  /**
   * The steps, which {@link LoadChanges} applies. BEGIN closes the old tables and creates the
   * hidden ones. PREPARE stops all writes and strong reads of both. COMMIT gives each hidden table
   * the name of its old table, and ROLL_BACK drops the hidden tables instead.
   */
  public enum Step {
    BEGIN(1),
    PREPARE(2),
    COMMIT(3),
    ROLL_BACK(4);

    private final int number;

    Step(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  /** A table that the load replaces, with any id that it has had. */
  public record OldTable(int id, TableName name) {}

  /**
   * The definitions of the hidden tables.
   *
   * @param basis a digest of the tables' definitions on which these are based, as in {@link
   *     DefinitionCommand}
   * @param tables each with the id and name of the table that it replaces
   */
  public record Successors(long basis, List<TableSpec> tables) {}

  public LoadCommand {
    tables = List.copyOf(tables);
    if (load.isEmpty() || load.length() > REQUEST_CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "the id of a load must have 1 to " + REQUEST_CHARACTERS_MAX + " characters");
    } else if (tables.isEmpty()
        || tables.size() > TABLES_MAX
        || tables.stream().map(OldTable::name).distinct().count() < tables.size()) {
      throw new IllegalArgumentException("a load has 1 to " + TABLES_MAX + " different tables");
    }
  }

  public LoadCommand(Step step, String load, List<OldTable> tables, HlcTimestamp loadedAt) {
    this(step, load, tables, loadedAt, Optional.empty());
  }

  /** The begin of a load by SQL. */
  public LoadCommand(String load, Successors successors) {
    this(
        Step.BEGIN,
        load,
        successors.tables().stream().map(table -> new OldTable(table.id(), table.name())).toList(),
        HlcTimestamp.MIN,
        Optional.of(successors));
  }

  public LoadCommand(Step step, String load, List<OldTable> tables) {
    this(step, load, tables, HlcTimestamp.MIN);
  }

  @Override
  public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return new LoadChanges(state, this).apply();
  }

  @Override
  public Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return FormatFeature.LOADS.isOn(state.formatLevel())
        ? successors.stream()
            .flatMap(all -> all.tables().stream())
            .flatMap(table -> TableCheck.checkNew(state, table).stream())
            .findFirst()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.2.0, which has no loads. Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }

  @Override
  public Optional<HlcTimestamp> changesTablesAt(HlcTimestamp now) {
    return step == Step.COMMIT ? Optional.of(loadedAt) : Optional.empty();
  }

  @Override
  public boolean isSizeLimited() {
    return step == Step.BEGIN;
  }
}
