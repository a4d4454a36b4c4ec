package dev.isochrone.zone.health.traffic;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.traffic.KeyTraffic;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeTraffic;
import dev.isochrone.wire.traffic.PartitionTraffic;
import dev.isochrone.wire.traffic.Rate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A sample of the requests that a node has served recently, and the estimates that follow from it:
 * the busiest rows and partition keys, and the load of each partition. Each sampled request has a
 * <b>weight</b>, the number of requests that it stands for. Immutable.
 */
public final class RecentRequests {
  static final int ROWS_MAX = 100;

  /** The stated error of a rate is this many standard deviations. */
  private static final double DEVIATIONS = 3;

  /**
   * A key is reported only if the error of its rate is at most this fraction of the rate, which
   * takes about 16 samples. Among many equally busy keys, some get a few samples by chance.
   */
  private static final double ERROR_MAX = 0.75;

  private final List<Request> requests;
  private final double seconds;

  /** The most requests that one in the sample stands for. */
  private final double weightMax;

  private record Request(
      TableSpec table, StoredKey key, Slot slot, int partition, boolean isWrite, long weight) {
    Key partitionKey() {
      return decode(key).prefix(table.partitionKeyColumns());
    }
  }

  /** Requests that have something in common; at least one. */
  private record Group(List<Request> requests, Rate rate) {
    Request first() {
      return requests.get(0);
    }

    /** Whether the group has enough samples that its rate is no accident; see {@code ERROR_MAX}. */
    boolean standsOut() {
      return rate.error() <= ERROR_MAX * rate.total();
    }

    KeyTraffic named(Key key) {
      return new KeyTraffic(first().table().name(), KeyText.format(key), first().partition(), rate);
    }
  }

  private RecentRequests(List<Request> requests, double seconds, double weightMax) {
    this.weightMax = weightMax;
    this.requests = requests;
    this.seconds = seconds;
  }

  /** Leaves out the requests to dropped tables, and all if the region was removed. */
  static RecentRequests of(
      Directory directory,
      Optional<RegionEntry> region,
      List<Sampler.Sample<StoredKey>> reads,
      List<Sampler.Sample<StoredKey>> writes,
      Duration duration) {
    Map<Integer, TableSpec> tables = new HashMap<>();
    directory.tables().values().forEach(table -> tables.put(table.id(), table));
    List<Request> requests = new ArrayList<>();
    for (boolean isWrite : List.of(false, true)) {
      for (Sampler.Sample<StoredKey> sample : isWrite ? writes : reads) {
        TableSpec table = tables.get(sample.event().tableId());
        Slot slot = sample.event().slot().orElse(Slot.FIRST);
        if (table != null && region.isPresent()) {
          int partition = region.get().layout().owner(slot).id();
          requests.add(
              new Request(table, sample.event(), slot, partition, isWrite, sample.weight()));
        }
      }
    }
    return new RecentRequests(
        requests,
        Math.max(1, duration.toNanos() / 1e9),
        (double) requests.stream().mapToLong(Request::weight).max().orElse(1));
  }

  /** Only the requests to one table. */
  public RecentRequests toTable(int id) {
    return new RecentRequests(
        requests.stream().filter(request -> request.table().id() == id).toList(),
        seconds,
        weightMax);
  }

  /** The estimates with keys, for a client. */
  public NodeTraffic traffic() {
    List<PartitionTraffic> partitions = new ArrayList<>();
    byPartition()
        .forEach((id, ofPartition) ->
            partitions.add(
                new PartitionTraffic(
                    id,
                    rate(ofPartition),
                    Optional.of(busiestPartitionKey(ofPartition))
                        .filter(Group::standsOut)
                        .map(key -> key.named(key.first().partitionKey())))));
    List<KeyTraffic> rows = new ArrayList<>();
    // An upper bound for the rate of any sampled row that the list leaves out, with its error.
    double unlistedMax = 0;
    for (Group row : busiestFirst(requests, Request::key)) {
      if (rows.size() < ROWS_MAX && row.standsOut()) {
        rows.add(row.named(decode(row.first().key())));
      } else {
        unlistedMax = Math.max(unlistedMax, row.rate().total() + row.rate().error());
      }
    }
    return new NodeTraffic(partitions, rows, unlistedMax);
  }

  /** The estimates without keys, for a controller. */
  public List<NodeLoad.PartitionLoad> load() {
    return byPartition().entrySet().stream()
        .map(partition ->
            new NodeLoad.PartitionLoad(
                partition.getKey(),
                rate(partition.getValue()).total(),
                busiestPartitionKey(partition.getValue()).rate().total(),
                quartile(1, partition.getValue()),
                quartile(3, partition.getValue())))
        .toList();
  }

  private Map<Integer, List<Request>> byPartition() {
    return requests.stream().collect(groupingBy(Request::partition, TreeMap::new, toList()));
  }

  /** The rows of a partition key share a slot, so only the keys of the busiest slot are decoded. */
  private Group busiestPartitionKey(List<Request> ofPartition) {
    Group slot = busiestFirst(ofPartition, Request::slot).get(0);
    return busiestFirst(slot.requests(), each -> Map.entry(each.table().id(), each.partitionKey()))
        .get(0);
  }

  private List<Group> busiestFirst(List<Request> all, Function<Request, Object> common) {
    return all.stream().collect(groupingBy(common, LinkedHashMap::new, toList())).values().stream()
        .map(group -> new Group(group, rate(group)))
        .sorted(Comparator.comparingDouble(group -> -group.rate().total()))
        .toList();
  }

  /**
   * Estimates a rate and its error by the estimator of Horvitz and Thompson: each request was kept
   * with probability 1 / weight. The variance counts one more request of the greatest weight,
   * because a key that was seen in a quiet second may have been missed in a busy one.
   */
  private Rate rate(List<Request> sample) {
    double reads = 0;
    double writes = 0;
    double variance = weightMax * (weightMax - 1);
    for (Request request : sample) {
      double weight = (double) request.weight();
      reads += request.isWrite() ? 0 : weight;
      writes += request.isWrite() ? weight : 0;
      variance += weight * (weight - 1);
    }
    return new Rate(reads / seconds, writes / seconds, DEVIATIONS * Math.sqrt(variance) / seconds);
  }

  /**
   * The first slot up to which the sample has {@code number} quarters of its weight. Weights are
   * multiplied by 4 to avoid fractions.
   */
  private static Slot quartile(int number, List<Request> sample) {
    long left = number * sample.stream().mapToLong(Request::weight).sum();
    for (Request request : sample.stream().sorted(Comparator.comparing(Request::slot)).toList()) {
      left -= 4 * request.weight();
      if (left <= 0) {
        return request.slot();
      }
    }
    throw new AssertionError("an empty sample");
  }

  static Key decode(StoredKey key) {
    try {
      return KeyTuple.decode(key.tuple());
    } catch (FormatException e) {
      throw new IllegalStateException("the gateway encoded an invalid key", e);
    }
  }
}
