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

  /** The residency domain that has both regions, and so can fail over. */
  static final String BOTH = "atlantic";

  private static final String UNDISTURBED = "undisturbed";
  private static final List<Region> REGIONS = List.of(Cluster.EU, Cluster.US);

  final Cluster cluster;
  final Story story;
  final Region victim;

  /** Runs the backup, and is never failed over. */
  final Region other;

  /** The backup of the tables without a residency. */
  final Backup backup;

  /** The backup of {@link #BOTH}. */
  final Backup residentBackup;

  private final Map<Region, IsochroneClient> clients = new TreeMap<>();
  private final Path dir;
  private List<Region> serving = REGIONS;
  private String state = UNDISTURBED;
  private boolean isLinkPaused;

  /** A backup that runs in single rounds. */
  final class Backup {
    /** Its directory, and the option with its key. */
    final String place;

    private final String options;
    private HlcTimestamp begun = HlcTimestamp.MIN;

    private Backup(String name, String options) throws IOException {
      this.place = dir.resolve(name) + " --key " + newKey(name + ".key");
      this.options = options;
    }

    /** Runs a round, unless one has begun since the moment. */
    synchronized void reach(HlcTimestamp moment) {
      if (moment.isAfter(begun)) {
        HlcTimestamp start = Cluster.now();
        run("backup run --once --to " + place + options);
        begun = start;
      }
    }
  }

  /** The number of the round decides on the story and its region. */
  Operator(Path dir, int round) throws Exception {
    this.dir = dir;
    story = Story.values()[round % Story.values().length];
    victim = REGIONS.get(round % 2);
    other = REGIONS.get(1 - round % 2);
    cluster = new Cluster(dir, Set.copyOf(REGIONS));
    backup = new Backup("backup", "");
    residentBackup = new Backup(BOTH, " --domain " + BOTH);
    for (Region region : REGIONS) {
      clients.put(region, cluster.connect(region));
      run(
          "table create %s --key id:int64 --transactional --pinned %s"
              .formatted(probeOf(region), region));
      run("residency create %s --regions %1$s".formatted(region));
    }
    run("residency create " + BOTH + " --regions eu-west,us-east");
    backup.reach(Cluster.now());
    residentBackup.reach(Cluster.now());
  }

  /** Creates a wrapping key, and returns its URI. */
  String newKey(String name) throws IOException {
    var _ = WrappingKeys.createFile(dir.resolve(name));
    return "file:" + dir.resolve(name);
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

  /** Makes the failover lose the victim's further writes. The failback replays them. */
  void pauseLink() {
    awaitLink(victim, other);
    run("replication pause --from %s --to %s".formatted(victim, other));
    isLinkPaused = true;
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
    var _ = client(region).partitions().split(region, 1);
  }

  private void crash(Region region) throws IOException {
    cluster.kill(region);
    cluster.restart(region);
    awaitLink(victim, other);
  }

  private void failOver() {
    if (!isLinkPaused) {
      awaitLink(victim, other);
    }
    cluster.kill(victim);
    serving = List.of(other);
    run("region failover " + victim + " --isolated");
  }

  private void failBack() throws IOException {
    cluster.restart(victim);
    run("replication resume --from %s --to %s".formatted(victim, other));
    Cluster.patiently()
        .alias("the failover ends")
        .until(() -> client(other).refreshDirectory().overrides().versions().failovers().isEmpty());
    run("region failback " + victim);
    serving = REGIONS;
    awaitLinks();
    cluster
        .run(other, "lost replay --all", attempt -> System.out.print(attempt.output()))
        .requireDone();
  }

  void awaitLinks() {
    awaitLink(victim, other);
    awaitLink(other, victim);
  }

  /** Waits until a region has all that another has written. */
  private void awaitLink(Region from, Region to) {
    HlcTimestamp now = Cluster.now();
    Cluster.patiently()
        .alias("the link catches up")
        .until(() ->
            client(to)
                .table(probeOf(from))
                .get("1", ReadLevel.SNAPSHOT)
                .moment()
                .orElseThrow()
                .isAfter(now));
  }

  private static String probeOf(Region home) {
    return "probe" + REGIONS.indexOf(home);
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
