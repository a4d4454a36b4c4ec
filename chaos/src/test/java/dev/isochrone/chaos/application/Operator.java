package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs the cluster that several lives share, and its backup. It disturbs the cluster and repairs it
 * while the lives pause at a point of a commit, so that each of their requests has a known outcome.
 */
final class Operator implements AutoCloseable {
  /** What happens to one region. Splits go on beside the lives. */
  enum Story {
    FAILOVER,
    SPLIT,
    KILL
  }

  private static final String UNDISTURBED = "undisturbed";
  private static final List<Region> REGIONS = List.of(Cluster.EU, Cluster.US);

  final Cluster cluster;

  /** The backup's directory, and the option with its key. */
  final String backupPlace;

  private final Map<Region, IsochroneClient> clients = new TreeMap<>();
  private final Story story;
  private final Region victim;
  private final Region other;
  private List<Region> serving = REGIONS;
  private String state = UNDISTURBED;
  private HlcTimestamp backedUp = HlcTimestamp.MIN;

  /** The number of the round decides on the story and its region. */
  Operator(Path dir, int round) throws Exception {
    story = Story.values()[round % Story.values().length];
    victim = REGIONS.get(round % 2);
    other = REGIONS.get(1 - round % 2);
    cluster = new Cluster(dir, Set.copyOf(REGIONS));
    var unused = WrappingKeys.createFile(dir.resolve("key"));
    backupPlace = dir.resolve("backup") + " --key file:" + dir.resolve("key");
    for (Region region : REGIONS) {
      clients.put(region, cluster.connect(region));
    }
    run("table create probe --key id:int64 --transactional --pinned " + victim);
    backUp(Cluster.now());
  }

  List<Region> serving() {
    return serving;
  }

  /** The region that is disturbed next. */
  Region target() {
    return state.equals(UNDISTURBED) ? victim : other;
  }

  boolean areAllServing() {
    return serving.equals(REGIONS);
  }

  IsochroneClient client(Region region) {
    return requireNonNull(clients.get(region));
  }

  /** Runs a round of the backup, unless one has begun since the moment. */
  synchronized void backUp(HlcTimestamp moment) {
    if (moment.isAfter(backedUp)) {
      HlcTimestamp start = Cluster.now();
      run("backup run --once --to " + backupPlace);
      backedUp = start;
    }
  }

  void disturb() throws Exception {
    state = "after the " + story + " of " + victim;
    switch (story) {
      case FAILOVER -> failOver();
      case SPLIT -> split(victim);
      case KILL -> crash(victim);
    }
  }

  /** Ends a failover. The other stories go on in the other region. */
  void proceed() throws Exception {
    state += story == Story.FAILOVER ? " and its failback" : " and of " + other;
    switch (story) {
      case FAILOVER -> failBack();
      case SPLIT -> split(other);
      case KILL -> {
        split(other);
        crash(other);
      }
    }
  }

  private void split(Region region) throws RefusedException {
    var unused = client(region).partitions().split(region, 1);
  }

  private void crash(Region region) throws IOException {
    cluster.kill(region);
    cluster.restart(region);
    awaitLinks();
  }

  /** The heir first gets all writes, because the model loses none. */
  private void failOver() {
    awaitLinks();
    cluster.kill(victim);
    serving = List.of(other);
    run("region failover " + victim + " --isolated");
  }

  private void failBack() throws IOException {
    cluster.restart(victim);
    Cluster.patiently()
        .alias("the failover ends")
        .until(() -> client(other).refreshDirectory().overrides().versions().failovers().isEmpty());
    run("region failback " + victim);
    serving = REGIONS;
    awaitLinks();
  }

  /** Waits until the other region has all that the victim has written. */
  private void awaitLinks() {
    HlcTimestamp now = Cluster.now();
    Cluster.patiently()
        .alias("the link catches up")
        .until(
            () ->
                client(other)
                    .table("probe")
                    .get("1", ReadLevel.SNAPSHOT)
                    .moment()
                    .orElseThrow()
                    .isAfter(now));
  }

  private void run(String command) {

    cluster.run(other, command, attempt -> {}).requireDone();
  }

  @Override
  public String toString() {
    return state;
  }

  @Override
  public void close() {
    clients.values().forEach(IsochroneClient::close);
    cluster.close();
  }
}
