package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.EraseDeletedRequest;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.internal.v1.FindConflictsRequest;
import dev.isochrone.api.internal.v1.FindLastVersionsRequest;
import dev.isochrone.api.internal.v1.ListDeletedAnswer;
import dev.isochrone.api.internal.v1.ListDeletedRequest;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.StoreContext;
import dev.isochrone.zone.sql.erasure.ErasureCalls.Listed;
import dev.isochrone.zone.sql.grpc.ErasureLeaders.Request;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/**
 * Sends the calls with which an erasure finds and erases rows that were deleted earlier. History
 * still has the content of such rows, so the erasure must cover them too. This class divides the
 * calls among the partitions that have the rows. Not thread-safe.
 */
record DeletedRowsClient(StoreContext context, ErasureLeaders leaders) {
  /** A range has up to three keys: its prefix and two bounds. */
  private static final int RANGES_PER_CALL = Routes.KEYS_PER_CALL / 3;

  private record Partition(Region region, int id) {}

  /**
   * Lists lazily the deleted rows in these ranges that are not erased yet, page by page.
   *
   * @param query has all fields except the table and the ranges
   */
  Iterator<Listed> list(
      TableSpec table, Collection<ScanRange> ranges, ListDeletedRequest.Builder query) {
    var pages =
        leaders.askAll(
            ErasureStepsGrpc.getListDeletedMethod(),
            divide(table, ranges, query.setTableId(table.id()).build()),
            (request, page) ->
                Optional.of(page.getNext())
                    .filter(next -> !next.isEmpty())
                    .map(next -> request.toBuilder().setResumeToken(next).build()));
    return Iterators.concat(
        Iterators.transform(
            pages,
            page -> Iterators.transform(page.getRowList().iterator(), DeletedRowsClient::decode)));
  }

  /**
   * Makes the requests for each home of each range. Ranges that lie within one partition key are
   * collected by partition and share its requests, if the format level allows that. Any other range
   * gets its own request, which names only the range's prefix.
   */
  private List<Request<ListDeletedRequest>> divide(
      TableSpec table, Collection<ScanRange> ranges, ListDeletedRequest query) {
    Routes routes = routes();
    boolean canShare = FormatFeature.NARROW_ERASURES.isOn(context.node().formatLevel());
    List<Request<ListDeletedRequest>> requests = new ArrayList<>();
    ListMultimap<Partition, ListDeletedRequest.Range> shared = ArrayListMultimap.create();
    for (ScanRange range : ranges) {
      for (Region home : leaders.homesOf(table, range)) {
        var key =
            SqlErrors.valueOf(RangePlacement.place(routes.directory(), table, range))
                .partitionKey();
        if (canShare && key.isPresent()) {
          shared.put(
              new Partition(home, routes.region(home).layout().owner(key.get().slot()).id()),
              encode(range));
        } else {
          requests.add(
              leaders.in(home, query.toBuilder().setPrefix(encode(range.prefix())).build()));
        }
      }
    }
    for (Partition partition : shared.keySet()) {
      for (var some : Lists.partition(shared.get(partition), RANGES_PER_CALL)) {
        requests.add(leaders.in(partition.region, query.toBuilder().addAllRange(some).build()));
      }
    }
    return requests;
  }

  private static ListDeletedRequest.Range encode(ScanRange range) {
    return ListDeletedRequest.Range.newBuilder()
        .setPrefix(encode(range.prefix()))
        .setFrom(encode(range.from()))
        .setTo(encode(range.to()))
        .build();
  }

  private static ByteString encode(Optional<Key> bound) {
    return ProtoBytes.toProto(bound.map(KeyTuple::encode).orElse(Bytes.EMPTY));
  }

  private static Listed decode(ListDeletedAnswer.Row row) {
    try {
      List<Document> documents = new ArrayList<>();
      for (ByteString each : row.getDocumentList()) {
        documents.add(DocumentCodec.fromVerifiedRecord(ProtoBytes.fromProto(each)));
      }
      return new Listed(
          KeyTuple.decode(ProtoBytes.fromProto(row.getKey())), documents, row.getIsComplete());
    } catch (FormatException e) {
      throw SqlState.DATA_CORRUPTED.error("a deleted row is damaged; run 'isochrone verify'");
    }
  }

  /**
   * Finds the last versions of deleted rows, as far as any replica has them. It asks each node that
   * may have a copy of the rows. An answer may cover only the first keys, and the rest is then
   * asked again.
   *
   * @param query has all fields except the table and the keys
   */
  SetMultimap<Key, Document> findLastVersions(
      TableSpec table, List<Key> keys, FindLastVersionsRequest.Builder query) {
    Directory directory = context.gateway().directory();
    List<Region> homes = leaders.homesOf(table, ScanRange.ALL);
    query.setTableId(table.id());
    keys.forEach(key -> query.addKey(encode(Optional.of(key))));
    List<Request<FindLastVersionsRequest>> requests =
        homes.stream()
            .flatMap(home -> directory.holders(table, home).stream())
            .distinct()
            .flatMap(region -> leaders.nodesOf(region).stream())
            .map(node -> new Request<>(List.of(node), query.build()))
            .toList();
    SetMultimap<Key, Document> found = LinkedHashMultimap.create();
    leaders
        .askAll(
            ErasureStepsGrpc.getFindLastVersionsMethod(),
            requests,
            (request, answer) ->
                Optional.of(
                        request.getKeyList().subList(answer.getRowCount(), request.getKeyCount()))
                    .filter(rest -> !rest.isEmpty())
                    .map(rest -> request.toBuilder().clearKey().addAllKey(rest).build()))
        .forEachRemaining(answer ->
            answer.getRowList().stream()
                .map(DeletedRowsClient::decode)
                .forEach(row -> found.putAll(row.key(), row.versions())));
    return found;
  }

  /**
   * Returns the ids of those tables that may have conflict records. It asks each partition of the
   * tables' homes once. A request names its partition by the first slot and the number of slots; a
   * leader whose slots differ answers with all tables.
   */
  Set<Integer> findConflicts(List<TableSpec> tables) {
    ListMultimap<Region, Integer> byHome = ArrayListMultimap.create();
    for (TableSpec table : tables) {
      leaders.homesOf(table, ScanRange.ALL).forEach(home -> byHome.put(home, table.id()));
    }
    List<Request<FindConflictsRequest>> requests = new ArrayList<>();
    for (Region home : byHome.keySet()) {
      for (PartitionEntry partition : routes().region(home).layout().partitions()) {
        var request =
            FindConflictsRequest.newBuilder()
                .addAllTableId(byHome.get(home))
                .setFirstSlot(partition.slots().get(0).first())
                .setSlots(partition.slots().stream().mapToInt(SlotRange::size).sum());
        requests.add(leaders.in(home, request.build()));
      }
    }
    Set<Integer> found = new HashSet<>();
    leaders
        .askAll(
            ErasureStepsGrpc.getFindConflictsMethod(),
            requests,
            (request, answer) -> Optional.empty())
        .forEachRemaining(answer -> found.addAll(answer.getTableIdList()));
    return found;
  }

  /**
   * Erases those of these rows that are deleted. An answer may cover only the first keys of its
   * request, and the rest is then sent again.
   *
   * @param onErased gets the number of keys that each answer has covered
   */
  void erase(Map<TableSpec, ? extends Collection<Key>> rows, IntConsumer onErased) {
    List<Request<EraseDeletedRequest>> requests = new ArrayList<>();
    rows.forEach((table, keys) -> requests.addAll(divide(table, keys)));
    leaders
        .askAll(
            ErasureStepsGrpc.getEraseDeletedMethod(),
            requests,
            (request, answer) ->
                Optional.of(request.getKeyList().subList(answer.getKeys(), request.getKeyCount()))
                    .filter(rest -> !rest.isEmpty())
                    .map(rest -> request.toBuilder().clearKey().addAllKey(rest).build()))
        .forEachRemaining(answer -> onErased.accept(answer.getKeys()));
  }

  private List<Request<EraseDeletedRequest>> divide(TableSpec table, Collection<Key> keys) {
    Routes routes = routes();
    try {
      NavigableSet<StoredKey> stored = new TreeSet<>();
      for (Key key : keys) {
        stored.add(
            Placement.place(routes.directory(), routes.table(table.id()), key).orThrow().key());
      }
      List<Request<EraseDeletedRequest>> requests = new ArrayList<>();
      for (Routes.Batch batch : routes.batches(stored)) {
        var request = EraseDeletedRequest.newBuilder().setTableId(table.id());
        batch.keys().forEach(key -> request.addKey(ProtoBytes.toProto(key.tuple())));
        requests.add(
            leaders.in(routes.locate(batch.keys().get(0)).home().region(), request.build()));
      }
      return requests;
    } catch (RefusedException e) {
      throw SqlErrors.of(e.refusal());
    }
  }

  private Routes routes() {
    return new Routes(context.gateway().directory());
  }
}
