package dev.isochrone.zone.sql.grpc;

import dev.isochrone.api.internal.v1.LostRecord;
import dev.isochrone.api.internal.v1.LostRecordsAnswer;
import dev.isochrone.api.internal.v1.LostRecordsRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Succession;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.homes.LostPast;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.RepeatedVersions;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A leader's end of one call of {@code LostRecords}, by which another node finds, reads and settles
 * the conflict records of lost transactions. It may block on the disk.
 *
 * <p>Each record keeps one lost version of a row. {@code find} lists the records, {@code read}
 * returns their versions for a replay, {@code recall} looks up their past, and {@code mark} notes
 * that they were replayed or dropped.
 *
 * <p>Records are returned in the order of their <b>position</b>: a text of the commit time, a hash
 * of the commit, and a hash of the record's id. So the records of one transaction are neighbours. A
 * lost version's <b>base</b> is the version that it had replaced.
 */
record LostRecordServer(
    Routes routes, Region region, PartitionReplica leader, LostRecordsRequest request) {
  private static final int PAGE_BYTES_MAX = 1 << 20;

  /** Each record may be as large as a row. */
  private static final int READ_AT_ONCE = 32;

  static List<TableSpec> tables(Directory directory) {
    return directory.tables().values().stream()
        .filter(table -> table.attributes().isTransactional() && !table.isHidden())
        .toList();
  }

  /**
   * Lists a page of the records of rows whose home is this region. Records are stored by row, so
   * each page reads them all, and keeps the first by position. It refuses unless the replica owns
   * the rows of each such home, and has the same slots before and after the search.
   */
  LostRecordsAnswer find() throws RefusedException {
    var page = new Page();
    checkSlots();
    for (TableSpec table : tables(routes.directory())) {
      for (Home home : TableHomes.of(routes.directory(), table)) {
        if (home.region().equals(region)) {
          Checks.require(
              new Ownership(region, routes.directory(), leader.metadata()).check(table, home));
        }
      }
      scan(table, page);
    }
    checkSlots();
    return LostRecordsAnswer.newBuilder()
        .addAllRecord(page.records.values())
        .setHasMore(page.end != null)
        .build();
  }

  /**
   * The records with the least positions so far. {@code end} is the least position that did not
   * fit.
   */
  private static final class Page {
    final NavigableMap<String, LostRecord> records = new TreeMap<>();
    @Nullable String end;
    int bytes;

    void add(LostRecord record) {
      if (end == null || record.getPosition().compareTo(end) < 0) {
        records.put(record.getPosition(), record);
        bytes += record.getSerializedSize();
      }
      while (bytes > PAGE_BYTES_MAX) {
        end = records.lastKey();
        bytes -= records.pollLastEntry().getValue().getSerializedSize();
      }
    }
  }

  /** During a split, a partition lacks records of its slots or has those of others. */
  private void checkSlots() throws RefusedException {
    Checks.require(
        OwnSlots.checkSame(leader, routes.ownLayout(region).partition(request.getPartition())));
    Checks.require(leader.metadata().parts().split().transfer().map(any -> OwnSlots.SPLITTING));
  }

  private void scan(TableSpec table, Page page) throws RefusedException {
    Optional<ConflictRecord> last = Optional.empty();
    List<ConflictRecord> records;
    do {
      Optional<ConflictId> after = last.map(ConflictRecord::id);
      records = leader.records().conflicts(table.id(), after, READ_AT_ONCE).orThrow();
      for (ConflictRecord record : records) {
        String position = positionOf(record);
        // A record is listed if its position has the requested prefix and follows the previous
        // page, no split has given its row away, and this region is the row's home now. Other
        // regions store the record too, but only the home lists it.
        if (position.startsWith(request.getPrefix())
            && position.compareTo(request.getAfter()) > 0
            && OwnSlots.check(leader.metadata(), record.key()).isEmpty()
            && Succession.home(routes.directory(), table, record.key())
                .equals(Optional.of(region))) {
          page.add(describe(table, record, last).setPosition(position).build());
        }
        last = Optional.of(record);
      }
    } while (records.size() == READ_AT_ONCE);
  }

  /**
   * The position of a record. A commit in one partition has no id in its cause, so only its time
   * and region name it.
   */
  private static String positionOf(ConflictRecord record) {
    RowVersion lost = record.loser();
    Bytes cause = lost.cause().id();
    int commit = cause.isEmpty() ? record.id().origin().number() : (int) Murmur3.of(cause).high();
    HexFormat hex = HexFormat.of();
    String transaction = hex.toHexDigits(lost.time().packed()) + hex.toHexDigits(commit);
    return transaction + "/" + hex.toHexDigits(Murmur3.of(record.id().encode()).high());
  }

  /**
   * Describes a record without its versions. Its id contains the row's key, so it is left out if
   * residency forbids that key in the caller's region.
   *
   * @param last the stored record before this one. If it is of the same row and home epoch, it has
   *     the lost version that this one had replaced, the <b>previous</b> one
   */
  private LostRecord.Builder describe(
      TableSpec table, ConflictRecord record, Optional<ConflictRecord> last)
      throws RefusedException {
    LostRecord.Builder entry =
        LostRecord.newBuilder()
            .setTableId(table.id())
            .setIsChunk(Chunks.isChunk(table, Routes.keyOf(record.key())))
            .setOrigin(record.id().origin().number())
            .setHeir(record.winner().stamp().origin().number())
            .setState(record.state().name());
    last.filter(other -> other.key().equals(record.key()))
        .map(other -> other.loser().version())
        .filter(other -> other.homeEpoch() == record.loser().version().homeEpoch())
        .ifPresent(other -> entry.setPrevious(other.stamp().at().packed()));
    return mayLeave(table) ? entry.setId(ProtoBytes.toProto(record.id().encode())) : entry;
  }

  /** Whether residency allows the table's rows of this home in the caller's region. */
  private boolean mayLeave(TableSpec table) {
    return routes.directory().mayHold(table, region, new Region(request.getRegion()));
  }

  /**
   * Returns the state, the lost version and the base for the first of the requested records, as
   * many as fit a page. The versions are left out if an erasure may concern the row: the table is a
   * dropped one whose successor has had an erasure ({@code hasErasedRows}), or an erasure has
   * written the lost version or the present row.
   */
  LostRecordsAnswer read() throws RefusedException {
    LostRecordsAnswer.Builder answer = LostRecordsAnswer.newBuilder();
    for (int i = 0, bytes = 0; i < request.getRecordCount() && bytes < PAGE_BYTES_MAX; i++) {
      ConflictId id = idOf(request.getRecord(i));
      ConflictRecord record = leader.records().conflict(id).orThrow().orElse(null);
      TableSpec table = locate(id).table();
      if (record == null || !mayLeave(table)) {
        throw Refusal.of(RefusalCode.NOT_READY, "a lost row has just moved or gone").asException();
      }
      Optional<RowVersion> row = leader.records().row(id.key()).orThrow();
      LostRecord.Builder versions = answer.addRecordBuilder().setState(record.state().name());
      if (!table.attributes().ancestry().hasErasedRows()
          && Stream.concat(Stream.of(record.loser()), row.stream())
              .noneMatch(version -> version.cause().cause() == Cause.ERASURE)) {
        versions.setVersion(ProtoBytes.toProto(RecordCodec.encode(id.key(), record.loser())));
        base(record, request.getRecord(i).getPrevious(), row)
            .map(base -> ProtoBytes.toProto(RecordCodec.encode(id.key(), base)))
            .ifPresent(versions::setBase);
      }
      bytes += versions.getVersion().size() + versions.getBase().size();
    }
    return answer.build();
  }

  /**
   * The version that the lost one had replaced, unless the row has certainly changed since.
   *
   * <p>If that version was not lost, it is the present row, provided that the row's content is
   * older than the lost version. A newer content means that the row was written after the failover.
   * If that version was lost too, it counts only once it has been replayed, so that the
   * transactions of one row are replayed in their order.
   *
   * @param previous the time of that version if it was lost too, and otherwise 0
   */
  private Optional<RowVersion> base(ConflictRecord record, long previous, Optional<RowVersion> row)
      throws RefusedException {
    if (previous == 0) {
      return row.filter(
          it -> RepeatedVersions.precedes(it, record.loser(), routes.versions().cuts()));
    }
    return findPrevious(record, previous)
        .filter(earlier -> earlier.state() == ConflictRecord.State.REPLAYED)
        .map(ConflictRecord::loser);
  }

  private Optional<ConflictRecord> findPrevious(ConflictRecord record, long previous)
      throws RefusedException {
    Stamp stamp = new Stamp(new HlcTimestamp(previous), record.id().origin());
    return leader.records().conflict(new ConflictId(record.key(), stamp)).orThrow();
  }

  /**
   * Searches this replica's history for the base of each record, and for whether the heir has
   * completed its commit. This region need not be the home of the rows. The answer for a record
   * stays empty if this replica lacks the record, or if residency forbids the rows of its home in
   * the caller's region.
   */
  LostRecordsAnswer recall() throws RefusedException {
    LostRecordsAnswer.Builder answer = LostRecordsAnswer.newBuilder();
    for (int i = 0, bytes = 0; i < request.getRecordCount() && bytes < PAGE_BYTES_MAX; i++) {
      ConflictId id = idOf(request.getRecord(i));
      LocatedRow row = routes.locate(id.key());
      Region caller = new Region(request.getRegion());
      Optional<ConflictRecord> record = leader.records().conflict(id).orThrow();
      LostRecord.Builder past = answer.addRecordBuilder();
      if (record.isPresent()
          && routes.directory().mayHold(row.table(), row.home().region(), caller)) {
        recall(record.get(), request.getRecord(i).getPrevious(), past);
      }
      bytes += past.getBase().size();
    }
    return answer.build();
  }

  private void recall(ConflictRecord record, long previous, LostRecord.Builder answer)
      throws RefusedException {
    LostPast past = LostPast.search(leader.store().history(), record, routes.versions().cuts());
    Optional<RowVersion> base =
        previous == 0 ? past.base() : findPrevious(record, previous).map(ConflictRecord::loser);
    base.ifPresent(it -> answer.setBase(ProtoBytes.toProto(RecordCodec.encode(record.key(), it))));
    // If history reaches back to before the lost version and has no base, the base is known too:
    // the row did not exist.
    answer.setIsBaseKnown(base.isPresent() || (previous == 0 && past.reachesBack()));
    answer.setHasSurvived(past.isCompleted());
  }

  /**
   * Marks the requested records as replayed or dropped. It changes no row: a transaction has done
   * the replay already.
   */
  Step<LostRecordsAnswer> mark() throws RefusedException {
    boolean isReplayed = request.getIsReplayed();
    Settlement settlement = isReplayed ? Settlement.REPLAY : Settlement.DROP;
    List<Command> commands = new ArrayList<>();
    for (LostRecord record : request.getRecordList()) {
      ConflictId id = idOf(record);
      commands.add(new RowCommand.Settle(id, settlement, Routes.routedBy(locate(id)), isReplayed));
    }
    return Step.all(commands.stream().map(command -> new Step<>(leader.propose(command))))
        .then(any -> {
          checkSlots(); // Apply ignores a record that a split has taken away.
          return Step.done(
              LostRecordsAnswer.newBuilder().addAllRecord(request.getRecordList()).build());
        });
  }

  private LocatedRow locate(ConflictId id) throws RefusedException {
    LocatedRow row = routes.locate(id.key());
    Checks.require(new Ownership(region, routes.directory(), leader.metadata()).check(row.home()));
    return row;
  }

  static ConflictId idOf(LostRecord record) throws RefusedException {
    return FieldPath.of("id").decode(record.getId(), ConflictId::decode);
  }
}
