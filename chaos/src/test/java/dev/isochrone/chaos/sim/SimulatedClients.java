package dev.isochrone.chaos.sim;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** All simulated clients, their operations and what they know. */
final class SimulatedClients {
  private static final int CLIENTS_PER_REGION = 3;
  private static final int KEYS = 12;
  private static final int MULTI_MASTER_KEYS = 4;

  /** Part of every key and document of a row in the residency domain, and of nothing else. */
  private static final String DOMAIN_MARK = "bound-row";

  private static final String HEX_MARK =
      Bytes.wrap(DOMAIN_MARK.getBytes(StandardCharsets.UTF_8)).toHex();

  /**
   * An answered strong read.
   *
   * @param version empty if the row was never written
   */
  record StrongRead(StoredKey key, Optional<Version> version, long beganMillis, long endedMillis) {}

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final List<Operation> operations = new ArrayList<>();
  private final List<StrongRead> reads = new ArrayList<>();
  private final SortedMap<StoredKey, Version> knownVersions = new TreeMap<>();
  private final SortedMap<StoredKey, CausalContext> knownContexts = new TreeMap<>();
  private final SortedMap<StoredKey, Origin> firstHomes = new TreeMap<>();
  private boolean open = true;
  private int pendingRequests;

  SimulatedClients(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
  }

  void start() {
    long session = 0;
    for (SimulatedRegion region : cluster.regions()) {
      for (int i = 0; i < CLIENTS_PER_REGION; i++) {
        new SimulatedClient(cluster, this, region, i == 0 ? 0 : ++session).sendNext();
      }
    }
  }

  /** Stops new requests. */
  void stop() {
    open = false;
  }

  boolean isOpen() {
    return open;
  }

  List<Operation> operations() {
    return operations;
  }

  List<StrongRead> reads() {
    return reads;
  }

  /** Returns whether all operations have an outcome and no server is still processing one. */
  boolean allAnswered() {
    return pendingRequests == 0
        && operations.stream().noneMatch(operation -> operation.hasVerdict(Operation.Verdict.OPEN));
  }

  void onRequestSent() {
    pendingRequests++;
  }

  void onRequestDone() {
    pendingRequests--;
  }

  void addRead(StrongRead read) {
    reads.add(read);
  }

  /** A client has learned a version of the row. Conditions are built from these versions. */
  void addKnownVersion(StoredKey key, Version version) {
    knownVersions.merge(key, version, (a, b) -> a.compareTo(b) >= 0 ? a : b);
  }

  /**
   * A client has read all siblings of a row. Writes that replace them are built from this context.
   */
  void addKnownContext(StoredKey key, CausalContext context) {
    knownContexts.put(key, context);
  }

  /** Returns whether the bytes contain any part of a row in the residency domain. */
  static boolean containsDomainRow(Bytes bytes) {
    return bytes.toHex().contains(HEX_MARK);
  }

  /** Returns the home that a row had before any region was removed. */
  Origin firstHome(StoredKey key) {
    return Objects.requireNonNull(firstHomes.get(key));
  }

  /** Chooses whose rows a region is asked for: its own, or mostly those that it has inherited. */
  private SimulatedRegion randomFirstHome(SimulatedRegion target) {
    SimulatedDirectory directory = cluster.directory();
    List<Origin> inherited =
        directory.heirs().keySet().stream()
            .filter(removed -> directory.home(removed).equals(target.origin()))
            .toList();
    return inherited.isEmpty() || scheduler.chance(25)
        ? target
        : cluster.region(scheduler.oneOf(inherited));
  }

  StoredKey randomHomedKey(SimulatedRegion target) {
    SimulatedRegion home = randomFirstHome(target);
    return key(home, randomHomedTable(home), scheduler.random().nextInt(KEYS));
  }

  private int randomHomedTable(SimulatedRegion home) {
    return home.mayHold(Tables.BOUND) && scheduler.chance(30) ? Tables.BOUND : Tables.HOMED;
  }

  StoredKey randomMultiMasterKey() {
    int number = scheduler.random().nextInt(MULTI_MASTER_KEYS);
    return StoredKey.row(
        scheduler.chance(50) ? Tables.LWW : Tables.VECTOR,
        new Slot(Slot.COUNT / MULTI_MASTER_KEYS * number),
        KeyTuple.encode(Key.of(new KeyPart.Int64(number))));
  }

  /** Creates a random operation for a region. */
  Operation newOperation(SimulatedRegion home) {
    Operation.Request request = scheduler.chance(50) ? homedRequest(home) : multiMasterRequest();
    Operation operation = new Operation(operations.size(), request, scheduler.millis());
    operations.add(operation);
    return operation;
  }

  private Operation.Request multiMasterRequest() {
    StoredKey key = randomMultiMasterKey();
    CausalContext context = knownContexts.get(key);
    return new Operation.Request(
        List.of(key),
        scheduler.chance(15)
            ? Optional.empty()
            : Optional.of(document(operations.size(), key.tableId())),
        Condition.None.NONE,
        context != null && scheduler.chance(40) ? Optional.of(context) : Optional.empty());
  }

  private Operation.Request homedRequest(SimulatedRegion target) {
    SimulatedRegion home = randomFirstHome(target);
    int number = scheduler.random().nextInt(KEYS);
    int table = randomHomedTable(home);
    StoredKey key = key(home, table, number);
    int kind = scheduler.random().nextInt(100);
    Version newest = knownVersions.get(key);
    Optional<Bytes> document =
        kind < 15 ? Optional.empty() : Optional.of(document(operations.size(), table));
    if (kind >= 45 && kind < 60) {
      return new Operation.Request(List.of(key), document, Condition.Absent.ABSENT);
    } else if (kind >= 60 && kind < 85 && newest != null) {
      return new Operation.Request(List.of(key), document, new Condition.IsVersion(newest));
    }
    List<StoredKey> keys = new ArrayList<>(List.of(key));
    StoredKey other = key(home, table, (number + 1) % KEYS);
    boolean areInSamePartition =
        target.partition(other.slot().orElseThrow()) == target.partition(key.slot().orElseThrow());
    if (kind >= 35 && kind < 45 && areInSamePartition) {
      keys.add(other);
    }
    return new Operation.Request(keys, document, Condition.None.NONE);
  }

  private StoredKey key(SimulatedRegion home, int table, int number) {
    StoredKey key =
        StoredKey.row(
            table,
            new Slot(Slot.COUNT / KEYS * number),
            KeyTuple.encode(
                Key.of(
                    new KeyPart.Text(home.peer().region().name() + mark(table)),
                    new KeyPart.Int64(number))));
    firstHomes.put(key, home.origin());
    return key;
  }

  private static String mark(int table) {
    return table == Tables.BOUND ? DOMAIN_MARK : "";
  }

  private static Bytes document(int operation, int table) {
    try {
      return DocumentCodec.encode(
          Document.of(
              Map.of(
                  "operation", new Value.Int64(operation), "mark", new Value.Text(mark(table)))));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }
}
