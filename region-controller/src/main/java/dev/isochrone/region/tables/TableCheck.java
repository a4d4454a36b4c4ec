package dev.isochrone.region.tables;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Refuses tables and columns that this release does not support. Until the upgrade is finalized, it
 * also refuses what an earlier release can't read.
 */
public final class TableCheck {
  /** The column names that the first release can read. */
  private static final Pattern FIRST_RELEASE_COLUMN_NAME = Pattern.compile("[a-z][a-z0-9_]*");

  private TableCheck() {}

  static Optional<Refusal> check(GlobalDirectoryState state, TableCommand command) {
    // A creation that repeats an earlier one, or names an existing table, creates nothing, and so
    // needs no check.
    if (command instanceof TableCommand.CreateTable create
        && !state.tables().containsKey(create.definition().name())
        && state.numbers().tableCreatedBy(create.requestId()).isEmpty()) {
      return checkNew(state, create.definition());

    } else if (command instanceof TableCommand.UndropTable) {
      return checkAttributesOn(state);
    } else if (command instanceof TableCommand.SetPlacement set) {
      return check(state, set.placement());
    } else if (command instanceof TableCommand.SetAttributes set) {
      Optional<TableSpec> table = Optional.ofNullable(state.tables().get(set.table()));
      return checkAttributesOn(state)
          .or(() -> table.flatMap(found -> checkHistory(state, found, set.attributes())));
    }
    return command instanceof TableCommand.AddColumn add
        ? check(state, add.column())
        : Optional.empty();
  }

  /**
   * The attributes without those that this format level can't store, and can do without. Refuses
   * {@code survive = 'region'} instead of leaving it out, because it is a promise.
   */
  public static TableAttributes storable(TableAttributes attributes, int formatLevel)
      throws RefusedException {
    if (attributes.survivesRegion()
        && !(attributes.hasDefinition() && FormatFeature.SURVIVAL.isOn(formatLevel))) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              "survive = 'region' needs a table of SQL, and format level 5; run 'isochrone upgrade finalize'")
          .asException();
    }
    return attributes.readableAt(formatLevel);
  }

  static Optional<Refusal> checkNew(GlobalDirectoryState state, TableSpec table) {
    return table
        .checkCreatable()
        .or(() -> check(state, table.placement()))
        .or(() -> check(state, table.attributes()))
        .or(() -> checkHistory(state, table, table.attributes()))
        .or(() -> table.load().equals(LoadState.NONE) ? Optional.empty() : checkAttributesOn(state))
        .or(() -> table.key().stream().flatMap(key -> check(state, key).stream()).findFirst())
        .or(() -> table.columns().stream().flatMap(c -> check(state, c).stream()).findFirst());
  }

  static Optional<Refusal> checkStagedCommitsOn(GlobalDirectoryState state) {
    return FormatFeature.STAGED_COMMITS.isOn(state.formatLevel())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.3.0, whose DDL is not transactional. Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }

  static Optional<Refusal> checkDefinitionsOn(GlobalDirectoryState state) {
    return FormatFeature.DEFINITIONS.isOn(state.formatLevel())
        ? Optional.empty()
        : needsFinalize("which has no SQL");
  }

  private static Optional<Refusal> check(
      GlobalDirectoryState state, TableSpec.Placement placement) {
    if (placement.isMerging() && !FormatFeature.MERGEABLE_ROWS.isOn(state.formatLevel())) {
      return needsFinalize("which has no policy merge");
    } else if (placement.isResidentByHome()
        && !FormatFeature.RESIDENCY_BY_HOME.isOn(state.formatLevel())) {
      return needsFinalize("which would copy the rows to all regions");
    }
    return placement.followUsers().equals(FollowUsers.OFF)
            || FormatFeature.HOME_MOVES.isOn(state.formatLevel())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.1.0, in which rows can't follow their"
                    + " users. Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }

  private static Optional<Refusal> check(GlobalDirectoryState state, TableAttributes attributes) {
    return attributes.equals(TableAttributes.NONE) ? Optional.empty() : checkAttributesOn(state);
  }

  private static Optional<Refusal> checkHistory(
      GlobalDirectoryState state, TableSpec table, TableAttributes attributes) {
    return table.placement().locality().isHomed()
            || !attributes.hasHistory()
            || FormatFeature.MULTI_MASTER_HISTORY.isOn(state.formatLevel())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.3.0, whose multi-master tables have no history. Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }

  private static Optional<Refusal> checkAttributesOn(GlobalDirectoryState state) {
    return FormatFeature.HISTORY.isOn(state.formatLevel())
        ? Optional.empty()
        : needsFinalize("which has no history, transactions or expiry");
  }

  private static Optional<Refusal> needsFinalize(String reason) {
    return Optional.of(
        Refusal.of(
            RefusalCode.NOT_SUPPORTED,
            "servers may still go back to 0.2.0, "
                + reason
                + ". Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }

  private static Optional<Refusal> check(GlobalDirectoryState state, KeyColumn column) {
    return check(state, column.name(), column.type() == KeyType.DATE);
  }

  private static Optional<Refusal> check(GlobalDirectoryState state, Column column) {
    return check(state, column.name(), column.type() == ValueType.DATE);
  }

  private static Optional<Refusal> check(GlobalDirectoryState state, String name, boolean isDate) {
    boolean isReadableByFirstRelease = !isDate && FIRST_RELEASE_COLUMN_NAME.matcher(name).matches();
    return isReadableByFirstRelease
            || FormatFeature.DATES_AND_FREE_COLUMN_NAMES.isOn(state.formatLevel())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.1.0, which can't read column "
                    + name
                    + (isDate ? " of type date" : ": it allows lower-case letters, digits and _")
                    + ". Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }
}
