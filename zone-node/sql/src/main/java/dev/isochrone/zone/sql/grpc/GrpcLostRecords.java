package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.LostRecord;
import dev.isochrone.api.internal.v1.LostRecordsAnswer;
import dev.isochrone.api.internal.v1.LostRecordsGrpc;
import dev.isochrone.api.internal.v1.LostRecordsRequest;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.sql.ddl.RowReplay;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.conflict.LostTransaction;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.sql.LostRecords;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The caller's end of {@code isochrone.internal.v1.LostRecords}, by which a node asks the
 * partitions' leaders for the conflict records of lost transactions. Thread-safe.
 *
 * <p>Each record keeps one lost version of a row. {@code find} lists the records, {@code read}
 * fetches their versions for a replay, {@code recall} looks up their past in the history, and
 * {@code mark} notes that they were replayed or dropped. A version's <b>base</b> is the version
 * that it had replaced.
 */
record GrpcLostRecords(NodeParts node, Gateway gateway, RowSealer sealer) implements LostRecords {
  private static final Duration ANSWER_MAX = Duration.ofMinutes(1);
  private static final int RECORDS_PER_CALL = 256;
  private static final Refusal CORRUPT =
      Refusal.of(RefusalCode.CORRUPT, "a stored conflict record is corrupt");

  @Override
  public Iterator<Entry> find(Directory directory, String after, String prefix) {
    Routes routes = new Routes(directory);
    List<Iterator<Entry>> partitions = new ArrayList<>();
    List<RegionEntry> homes =
        LostRecordServer.tables(directory).stream()
            .flatMap(table -> TableHomes.of(directory, table).stream())
            .map(Home::region)
            .distinct()
            .filter(home -> !routes.versions().isFailedOver(home))
            .map(routes::region)
            .toList();
    for (RegionEntry home : homes) {
      for (PartitionEntry partition : home.layout().partitions()) {
        // A merging partition has returned its slots to an ancestor.
        if (!partition.isMerging()) {
          var request = request(routes, home, partition).setPrefix(prefix);
          // A position is "transaction/record", and `after` names a transaction. "~" sorts after
          // "/", so this skips all records of that transaction.
          partitions.add(
              pages(directory, home, request.setAfter(after.isEmpty() ? "" : after + "~")));
        }
      }
    }
    return Iterators.mergeSorted(partitions, Comparator.comparing(Entry::transaction));
  }

  private Iterator<Entry> pages(
      Directory directory, RegionEntry home, LostRecordsRequest.Builder request) {
    return new AbstractIterator<>() {
      private Iterator<LostRecord> page = Collections.emptyIterator();
      private boolean hasMore = true;

      @Override
      protected @Nullable Entry computeNext() {
        if (!page.hasNext() && hasMore) {
          var answer =
              SqlErrors.valueOf(
                  call(LostRecordsGrpc.getFindMethod(), home, request).future().join());
          page = answer.getRecordList().iterator();
          hasMore = answer.getHasMore();
        }
        if (!page.hasNext()) {
          return endOfData();
        }
        LostRecord record = page.next();
        request.setAfter(record.getPosition());
        return unchecked(() -> toEntry(directory, home.region(), record));
      }
    };
  }

  private static Entry toEntry(Directory directory, Region home, LostRecord record)
      throws RefusedException {
    return new Entry(
        record.getPosition().substring(0, record.getPosition().indexOf('/')),
        new Routes(directory).table(record.getTableId()),
        record.getIsChunk(),
        new Origin(record.getOrigin()),
        record.getHeir() == 0 ? Optional.empty() : Optional.of(new Origin(record.getHeir())),
        home,
        ConflictRecord.State.valueOf(record.getState()),
        record.getId().isEmpty() ? Optional.empty() : Optional.of(LostRecordServer.idOf(record)),
        record.getPrevious());
  }

  @Override
  public Map<Entry, RowReplay.Write> read(List<Entry> entries) {
    Map<Entry, RowReplay.Write> writes = new HashMap<>();
    callAll(LostRecordsGrpc.getReadMethod(), entries, /* isReplayed= */ false)
        .forEach((entry, record) ->
            unchecked(() -> open(entry, record)).ifPresent(it -> writes.put(entry, it)));
    return writes;
  }

  /**
   * Turns the answer for a record into the write that replays it, and decrypts its documents. Empty
   * if the row was erased: either the leader has left the version out, or the row's subject is
   * erased. An answer without a base means that the row has changed since.
   */
  private Optional<RowReplay.Write> open(Entry entry, LostRecord record) throws RefusedException {
    if (!record.getState().equals(entry.state().name())) {
      throw Refusal.of(RefusalCode.NOT_READY, "another call has just settled a lost row")
          .asException();
    }
    StoredKey key = entry.key();
    var write =
        new RowReplay.Write(
            Routes.keyOf(key),
            open(key, record.getVersion()),
            open(key, record.getBase()),
            record.getBase().isEmpty());
    try {
      return (record.getVersion().isEmpty() || sealer.isErased(key))
          ? Optional.empty()
          : Optional.of(write);
    } catch (FormatException e) {
      throw CORRUPT.asException();
    }
  }

  private Optional<Document> open(StoredKey key, ByteString version) throws RefusedException {
    try {
      return version.isEmpty()
          ? Optional.empty()
          : sealer.document(key, RecordCodec.decode(key, ProtoBytes.fromProto(version)));
    } catch (FormatException e) {
      throw CORRUPT.asException();
    }
  }

  @Override
  public Map<Entry, Past> recall(List<Entry> entries) {
    Map<Entry, Past> pasts = new HashMap<>();
    if (FormatFeature.EXACT_LOSSES.isOn(node.formatLevel())) {
      callAll(LostRecordsGrpc.getRecallMethod(), entries, /* isReplayed= */ false)
          .forEach((entry, record) -> pasts.put(entry, unchecked(() -> toPast(entry, record))));
    }
    return pasts;
  }

  private Past toPast(Entry entry, LostRecord record) throws RefusedException {
    var base = new LostTransaction.Content(open(entry.key(), record.getBase()));
    return new Past(
        Optional.of(base).filter(any -> record.getIsBaseKnown()), record.getHasSurvived());
  }

  @Override
  public void mark(List<Entry> entries, Settlement settlement) {
    var _ = callAll(LostRecordsGrpc.getMarkMethod(), entries, settlement != Settlement.DROP);
  }

  /**
   * Asks the leaders of these records, through elections and moves, until each has an answer. A
   * leader answers only for as many records as fit a page, so a batch can take several calls. Calls
   * with an unknown outcome are repeated too.
   */
  private Map<Entry, LostRecord> callAll(
      MethodDescriptor<LostRecordsRequest, LostRecordsAnswer> method,
      List<Entry> entries,
      boolean isReplayed) {
    Map<Entry, LostRecord> answers = new ConcurrentHashMap<>();
    Waiter waiter = new Waiter(node.ticker(), () -> {});
    for (List<Entry> batch : Lists.partition(entries, RECORDS_PER_CALL)) {
      while (!batch.stream().allMatch(answers::containsKey)) {
        var _ =
            SqlErrors.valueOf(
                waiter.repeat(
                    waiter.deadline(),
                    refusal -> Waiter.isTransient(refusal) || refusal.kind() == RefusalKind.UNKNOWN,
                    any -> Step.run(() -> callOnce(method, batch, isReplayed, answers)).future()));
      }
    }
    return answers;
  }

  private Step<List<Step.Ok>> callOnce(
      MethodDescriptor<LostRecordsRequest, LostRecordsAnswer> method,
      List<Entry> entries,
      boolean isReplayed,
      Map<Entry, LostRecord> answers)
      throws RefusedException {
    Routes routes = new Routes(gateway.directory());
    ListMultimap<OriginPartition, Entry> byPartition = ArrayListMultimap.create();
    for (Entry entry : Iterables.filter(entries, each -> !answers.containsKey(each))) {
      LocatedRow row = routes.locate(entry.key());
      boolean asksHeir = method.equals(LostRecordsGrpc.getRecallMethod());
      byPartition.put(asksHeir ? atHeir(routes, row, entry) : routes.partition(row), entry);
    }
    List<Step<Step.Ok>> calls = new ArrayList<>();
    for (OriginPartition to : byPartition.keySet()) {
      List<Entry> asked = byPartition.get(to);
      RegionEntry home = routes.directory().origin(to.origin()).orElseThrow();
      var request = request(routes, home, home.layout().partition(to.partition()));
      for (Entry entry : asked) {
        ByteString id = ProtoBytes.toProto(entry.id().orElseThrow().encode());
        request.addRecordBuilder().setId(id).setPrevious(entry.previous());
      }
      calls.add(
          call(method, home, request.setIsReplayed(isReplayed))
              .then(answer -> {
                Streams.forEachPair(asked.stream(), answer.getRecordList().stream(), answers::put);
                return Step.OK;
              }));
    }
    return Step.all(calls.stream());
  }

  /**
   * The partition to ask for a record's past: that of the heir, because late writes end the history
   * in all other regions. If the heir is failed over, departs or does not hold the row, the home
   * answers.
   */
  private static OriginPartition atHeir(Routes routes, LocatedRow row, Entry entry) {
    return entry
        .heir()
        .filter(heir -> !routes.isFailedOver(heir))
        .flatMap(routes.directory()::origin)
        .filter(heir -> routes.directory().departure(heir.origin()).isEmpty())
        .filter(heir -> routes.directory().holds(row.table(), row.home().region(), heir.region()))
        .map(heir ->
            new OriginPartition(heir.origin(), heir.layout().owner(row.place().slot()).id()))
        .orElseGet(() -> routes.partition(row));
  }

  private LostRecordsRequest.Builder request(Routes routes, RegionEntry home, PartitionEntry to) {
    return LostRecordsRequest.newBuilder()
        .setRegion(gateway.localRegion().name())
        .setOrigin(home.origin().number())
        .setHomeVersion(routes.homeVersion())
        .setLayoutVersion(home.layout().version())
        .setPartition(to.id());
  }

  private Step<LostRecordsAnswer> call(
      MethodDescriptor<LostRecordsRequest, LostRecordsAnswer> method,
      RegionEntry home,
      LostRecordsRequest.Builder request) {
    List<Address> replicas =
        home.layout().partition(request.getPartition()).replicas().stream()
            .flatMap(id -> Stream.ofNullable(home.nodes().get(id)))
            .map(replica -> Address.of(replica.internal()))
            .toList();
    var servers = new ControllerClient(node.channels(), replicas, ANSWER_MAX);
    return new Step<>(servers.callLeader(method, request.build()));
  }

  private static <T> T unchecked(FieldPath.Reading<T> reading) {
    return SqlErrors.valueOf(FieldPath.toOutcome(reading));
  }
}
