package dev.isochrone.zone.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.TwoRegions;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplacedTableTest {
  private static final HlcTimestamp AT = HlcTimestamp.of(1, 0);
  private static final TableSpec OLD = GroupRows.define("any", TwoRegions.EU, Optional.empty());
  private static final LoadState LOADED = new LoadState(OLD.id(), AT, Optional.empty());

  @Test
  void find_restoredCopyWithTheSameFirstId_isNoSuccessor() throws RefusedException {
    TableSpec successor = OLD.as(2, OLD.name(), LOADED);
    var restored = new Ancestry("root", 7, new TreeMap<>(), /* hasErasedRows= */ false);

    assertThat(findUnder(successor)).isPresent();
    assertThat(findUnder(successor.with(OLD.attributes().with(restored)))).isEmpty();
    assertThat(findUnder(OLD.as(2, TableName.parse("copy"), LOADED))).isEmpty();
  }

  private static Optional<ReplacedTable> findUnder(TableSpec named) throws RefusedException {
    var token = new FeedToken(OLD.id(), 0, AT, AT, 0, new TreeMap<>());
    return ReplacedTable.find(
        TwoRegions.directory(OLD.droppedAt(AT), named), named, FeedStart.after(token.encode()));
  }
}
