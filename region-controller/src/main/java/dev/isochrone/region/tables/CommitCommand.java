package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A step of a staged commit, as a command for the directory; {@link CommitChanges} applies it. It
 * may come late or twice.
 *
 * <p>The gateway closes tables to other writers, and uploads its rows into hidden tables ({@code
 * Stage}). If the commit has patches, {@code Decide} follows, after which the commit can't fail,
 * and the gateway writes the patches into their tables. {@code Seal} then stops strong reads, and
 * {@code Publish} shows all changes at once. Most steps begin a fence, which must end before the
 * next step.
 */
public sealed interface CommitCommand extends GlobalDirectoryCommand.Feature {
  int ID_CHARACTERS_MAX = 200;

  /** The id of the commit, which is never used again. */
  String id();

  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return new CommitChanges(state, id()).apply(this);
  }

  @Override
  default Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return TableCheck.checkStagedCommitsOn(state)
        .or(() ->
            newTables().stream()
                .flatMap(table -> TableCheck.checkNew(state, table).stream())
                .findFirst());
  }

  @Override
  default boolean isSizeLimited() {
    return !newTables().isEmpty();
  }

  /** The tables that the step adds to the directory. */
  default List<TableSpec> newTables() {
    return List.of();
  }

  /**
   * The definition of a hidden table.
   *
   * @param table has the id of the table that it replaces or patches. A new table instead has a
   *     "first id", which SQL has reserved for it
   * @param lockHolder empty unless other transactions may still write the old table. For a patch,
   *     it is the id of the transaction whose row locks the hidden table stores
   */
  record Hidden(TableSpec table, LoadState.Role role, Bytes lockHolder) {

    public Hidden(TableSpec table, LoadState.Role role) {
      this(table, role, Bytes.EMPTY);
    }

    public Hidden {
      if (role == LoadState.Role.LOAD
          || role == LoadState.Role.CLOSED
          || (role == LoadState.Role.NEW && table.load().firstId() == 0)) {
        throw new IllegalArgumentException(
            table.label() + " is no replacement, patch, or new table with a first id");
      } else if (role == LoadState.Role.NEW && !lockHolder.isEmpty()) {
        throw new IllegalArgumentException(table.label() + " is new, so it can't stay open");
      }
    }
  }

  /**
   * Changes the commit's set of tables: closes some, reopens others, and creates hidden tables. It
   * begins a fence, unless it reopens or creates any.
   *
   * @param after the last step that has succeeded; 0 begins the commit
   * @param step greater than all that the gateway has tried
   */
  record Stage(
      String id,
      int after,
      int step,
      List<Integer> closed,
      List<Integer> reopened,
      List<Hidden> hidden)
      implements CommitCommand {
    public Stage {
      if (id.isEmpty() || id.length() > ID_CHARACTERS_MAX || after < 0 || step <= after) {
        throw new IllegalArgumentException(
            "a commit needs ascending steps, and an id of 1 to "
                + ID_CHARACTERS_MAX
                + " characters");
      }
    }

    @Override
    public List<TableSpec> newTables() {
      return hidden.stream().map(Hidden::table).toList();
    }
  }

  /**
   * Copies records of moved homes from a closed table to its replacement, before the replacement
   * gets any row. The directory knows a moved key only by a token, a hash that depends on the
   * table's id, so the gateway computes the new tokens.
   *
   * @param tokens maps each token in the closed table to the token in the replacement
   */
  record Inherit(String id, int hiddenId, SortedMap<Bytes, Bytes> tokens) implements CommitCommand {
    public Inherit {
      if (tokens.values().stream().anyMatch(token -> token.length() != HomeOverrides.TOKEN_BYTES)) {
        throw new IllegalArgumentException("a token of a moved home has a wrong length");
      }
    }

    @Override
    public boolean isSizeLimited() {
      return true;
    }
  }

  /**
   * Decides a commit with patches.
   *
   * @param fence one that began after the uploads, and has ended
   * @param change has the commit's id, and the time of that fence
   */
  record Decide(int fence, DefinitionCommand change) implements CommitCommand {
    @Override
    public String id() {
      return change.requestId();
    }

    @Override
    public List<TableSpec> newTables() {
      return change.created();
    }
  }

  /**
   * Says that all rows are written, and stops strong reads of the changed tables until the
   * publication.
   *
   * @param after the commit's step when the caller began to write them
   * @param at by a node's clock
   */
  record Seal(String id, int after, HlcTimestamp at) implements CommitCommand {}

  /**
   * Ends a commit whose fence has ended, and shows its changes.
   *
   * @param change has the commit's id, and the time of that fence. After a decision, it lists no
   *     tables, because the directory has them from {@code Decide}
   */
  record Publish(int fence, DefinitionCommand change) implements CommitCommand {
    @Override
    public String id() {
      return change.requestId();
    }

    @Override
    public List<TableSpec> newTables() {
      return change.created();
    }

    @Override
    public Optional<HlcTimestamp> changesTablesAt(HlcTimestamp now) {
      return Optional.of(change.at());
    }
  }

  /** Does nothing to a commit that is decided or has ended. */
  record RollBack(String id) implements CommitCommand {}
}
