package dev.isochrone.region.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.access.ChangeAccess;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableCheckTest {
  @Test
  void check_followUsersBeforeTheUpgradeIsFinal_isRefused() {
    GlobalDirectoryState first = Places.allPlaced();
    GlobalDirectoryState upgraded =
        first.apply(new GlobalDirectoryCommand.RaiseFormatLevel(2)).state();
    TableSpec table = Places.pinned("pages", Places.EU);
    TableSpec.Placement following =
        table.placement().with(FollowUsers.OFF.with(FollowUsers.Mode.DRY_RUN));

    for (GlobalDirectoryCommand command :
        List.of(
            new TableCommand.CreateTable("create", table.with(following)),
            new TableCommand.SetPlacement(table.name(), table.id(), following))) {
      assertThat(command.checkSupported(first).orElseThrow().message())
          .contains("upgrade finalize");
      assertThat(command.checkSupported(upgraded)).isEmpty();
    }
  }

  @Test
  void check_historyBeforeTheUpgradeIsFinal_isRefused() {
    GlobalDirectoryState second =
        Places.allPlaced().apply(new GlobalDirectoryCommand.RaiseFormatLevel(2)).state();
    GlobalDirectoryState third =
        second.apply(new GlobalDirectoryCommand.RaiseFormatLevel(3)).state();
    TableSpec table = Places.pinned("pages", Places.EU);
    Grant grant = Grant.parse("admin where action in history to ann");

    for (GlobalDirectoryCommand command :
        List.of(
            new TableCommand.CreateTable("create", table.with(TableAttributes.DEFAULT)),
            new TableCommand.SetAttributes(table.name(), table.id(), TableAttributes.NONE),
            new ChangeAccess(new AccessChange.AddGrant(grant)),
            new ChangeAccess(new AccessChange.RemoveGrant(grant)))) {
      assertThat(command.checkSupported(second).orElseThrow().message())
          .contains("upgrade finalize");
      assertThat(command.checkSupported(third)).isEmpty();
    }
  }
}
