package dev.isochrone.region;

import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.NodeCopy;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.WrappingKeyUri;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeCopiesTest {
  private final RegionDirectoryState old = Places.placed(Places.newCluster(), EU);
  private final RegionDirectoryState newest =
      old.apply(new RegionDirectoryCommand.Register(Places.node(EU, 7))).state();
  private final PublishedRegion published = old.published().orElseThrow();
  private final Map<NodeId, RegionDirectoryState> copies = new HashMap<>();
  private final AtomicLong nanos = new AtomicLong();
  private final NodeCopies restore =
      new NodeCopies(
          (node, cluster) ->
              CompletableFuture.completedFuture(
                  Optional.ofNullable(copies.get(node.node()))
                      .map(region -> Outcome.done(new NodeCopy(Places.running(), region)))
                      .orElseGet(
                          () -> Outcome.refused(Refusal.of(RefusalCode.NOT_READY, "no copy")))),
          nanos::get);

  @Test
  void next_allNodesAnswer_isNewestCopy() {
    published.nodes().keySet().forEach(node -> copies.put(node, old));
    copies.put(published.nodes().lastKey(), newest);

    assertThat(next()).as("asks first").isEmpty();
    RegionDirectoryCommand.Restore command = next().orElseThrow();

    assertThat(command.copy()).isEqualTo(newest);
    RegionDirectoryState restored = RegionDirectoryState.EMPTY.apply(command).state();
    assertThat(restored.nodes()).isEqualTo(newest.nodes());
    assertThat(restored.version()).isGreaterThan(newest.version() + 100);
    assertThat(newest.apply(command).state()).as("it is not empty").isSameAs(newest);
  }

  @Test
  void next_higherVersionLacksTheKeys_isCopyWithKeys() {
    RegionKeys keys =
        RegionKeys.first(new WrappingKeyUri.File(Path.of("/key")), Bytes.wrap(new byte[1]));
    RegionDirectoryState encrypted = old.apply(new RegionDirectoryCommand.SetKeys(keys)).state();
    RegionDirectoryState reverted =
        newest.apply(new RegionDirectoryCommand.Register(Places.node(EU, 8))).state();
    published.nodes().keySet().forEach(node -> copies.put(node, encrypted));
    copies.put(published.nodes().lastKey(), reverted);

    assertThat(next()).as("asks first").isEmpty();
    assertThat(next().orElseThrow().copy().keys()).contains(keys);
  }

  /** The missing node may have the newest copy, so it is waited for, but not for ever. */
  @Test
  void next_nodeMissing_waitsForIt() {
    published.nodes().keySet().forEach(node -> copies.put(node, old));
    copies.remove(published.nodes().firstKey());

    for (int minute = 0; minute < 5; minute++) {
      assertThat(next()).isEmpty();
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    }
    nanos.addAndGet(1);
    assertThat(next()).isPresent();
  }

  private Optional<RegionDirectoryCommand.Restore> next() {
    return restore
        .newest(Places.CLUSTER.id(), published)
        .map(copy -> new RegionDirectoryCommand.Restore(copy.region()));
  }
}
