package dev.isochrone.zone.comparison.grpc;

import dev.isochrone.api.internal.v1.CopyProgress;
import dev.isochrone.api.internal.v1.CopySubject;
import dev.isochrone.api.internal.v1.DigestAnswer;
import dev.isochrone.api.internal.v1.DigestRequest;
import dev.isochrone.api.internal.v1.KeyRange;
import dev.isochrone.api.internal.v1.ListCopiesAnswer;
import dev.isochrone.api.internal.v1.RestoreAnswer;
import dev.isochrone.api.internal.v1.RestoreRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.comparison.RangeDigest;
import dev.isochrone.zone.comparison.RowSource;
import dev.isochrone.zone.comparison.RowSummary;
import dev.isochrone.zone.comparison.SiblingSummary;
import dev.isochrone.zone.partition.loss.RestorePage;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts the messages of {@code isochrone.internal.v1.Copies}, with which one region asks another
 * one about its copies of rows. A comparison of copies asks for digests of key ranges, for lists of
 * rows, and for a partition's progress. A {@code RestoreRequest} asks for the rows themselves, to
 * refill a partition whose disks went back in time, or to let an heir find late writes. A {@code
 * CopySubject} names the home partition in question, and is unrelated to encryption subjects.
 */
final class CopiesWire {
  private CopiesWire() {}

  static Outcome<OriginPartition> origin(CopySubject subject) {
    return construct(
        () -> new OriginPartition(new Origin(subject.getOrigin()), subject.getOriginPartition()));
  }

  static RestoreRequest toProto(CopySubject subject, RestorePage.Query query) {
    RestoreRequest.Builder request = RestoreRequest.newBuilder();
    query
        .filter()
        .ifPresent(
            only -> request.addAllTableId(only.tableIds()).setWriter(only.writer().number()));
    return request
        .setSubject(subject)
        .setFirstSlot(query.slots().first())
        .setLastSlot(query.slots().last())
        .setFrom(ProtoBytes.toProto(query.from()))
        .setSince(query.since().packed())
        .build();
  }

  static Outcome<RestorePage.Query> fromProto(RestoreRequest request, Directory directory) {
    return construct(() ->
        new RestorePage.Query(
            directory
                .origin(new Origin(request.getSubject().getOrigin()))
                .orElseThrow(() -> new IllegalArgumentException("its region is not known here"))
                .region(),
            new SlotRange(request.getFirstSlot(), request.getLastSlot()),
            ProtoBytes.fromProto(request.getFrom()),
            new HlcTimestamp(request.getSince()),
            request.getTableIdCount() == 0
                ? Optional.empty()
                : Optional.of(
                    new RestorePage.Filter(
                        new Origin(request.getWriter()), Set.copyOf(request.getTableIdList())))));
  }

  static RestoreAnswer toProto(RestorePage page) {
    RestoreAnswer.Builder answer =
        RestoreAnswer.newBuilder()
            .setNext(ProtoBytes.toProto(page.next()))
            .setHomeVersion(page.homeVersion())
            .setLastSlot(page.last().number());
    for (Change change : page.changes()) {
      answer
          .addCopyBuilder()
          .setKey(ProtoBytes.toProto(change.key().bytes()))
          .setRecord(ProtoBytes.toProto(change.record()))
          .setIsConflict(change.kind() == Change.Kind.CONFLICT_COPY);
    }
    return answer.build();
  }

  static Outcome<RestorePage> fromProto(RestoreAnswer answer) {
    return construct(() -> {
      List<Change> changes = new ArrayList<>();
      for (RestoreAnswer.Copy copy : answer.getCopyList()) {
        // A change needs a position in an outbox, but that of a copy means nothing, so it is 1.
        changes.add(
            new Change(
                1,
                copy.getIsConflict() ? Change.Kind.CONFLICT_COPY : Change.Kind.COPY,
                StoredKey.decode(ProtoBytes.fromProto(copy.getKey())),
                ProtoBytes.fromProto(copy.getRecord())));
      }
      return new RestorePage(
          changes,
          ProtoBytes.fromProto(answer.getNext()),
          answer.getHomeVersion(),
          new Slot(answer.getLastSlot()));
    });
  }

  static KeyRange toProto(StoredKeyRange range) {
    return KeyRange.newBuilder()
        .setFrom(ProtoBytes.toProto(range.from()))
        .setTo(ProtoBytes.toProto(range.to()))
        .build();
  }

  static StoredKeyRange fromProto(KeyRange range) {
    return new StoredKeyRange(
        ProtoBytes.fromProto(range.getFrom()), ProtoBytes.fromProto(range.getTo()));
  }

  static Outcome<List<StoredKeyRange>> ranges(DigestRequest request) {
    return request.getRangeCount() < 1 || request.getRangeCount() > RowSource.RANGES_MAX
        ? Outcome.refused(
            Refusal.of(
                RefusalCode.INVALID_REQUEST, "range: " + request.getRangeCount() + " ranges"))
        : Outcome.done(request.getRangeList().stream().map(CopiesWire::fromProto).toList());
  }

  static DigestAnswer toProto(RowSource.Digests digests) {
    DigestAnswer.Builder proto = DigestAnswer.newBuilder().setFrontier(digests.frontier().packed());
    for (RangeDigest digest : digests.ranges()) {
      proto.addDigest(
          DigestAnswer.Digest.newBuilder()
              .setRows(digest.rows())
              .setHash(ProtoBytes.toProto(digest.hash())));
    }
    return proto.build();
  }

  /**
   * Reads digests.
   *
   * @param requested the number of requested ranges
   */
  static Outcome<RowSource.Digests> fromProto(DigestAnswer answer, int requested) {
    if (answer.getDigestCount() < 1 || answer.getDigestCount() > requested) {
      return invalid(answer.getDigestCount() + " digests of " + requested + " ranges");
    }
    List<RangeDigest> digests =
        answer.getDigestList().stream()
            .map(
                digest -> new RangeDigest(digest.getRows(), ProtoBytes.fromProto(digest.getHash())))
            .toList();
    return construct(() -> new RowSource.Digests(new HlcTimestamp(answer.getFrontier()), digests));
  }

  static ListCopiesAnswer toProto(RowSource.RowList list) {
    ListCopiesAnswer.Builder proto =
        ListCopiesAnswer.newBuilder()
            .setFrontier(list.frontier().packed())
            .setMore(list.hasMore())
            .putAllFrontiers(times(list.frontiers()));
    for (RowSummary row : list.rows()) {
      proto.addRow(
          rowWith(row.siblings())
              .setKey(ProtoBytes.toProto(row.key().bytes()))
              .setHomeEpoch(row.homeEpoch())
              .setAt(row.at().packed())
              .setDeleted(row.isDeleted())
              .setHash(row.hash())
              .setOtherHome(row.otherHome().map(Origin::number).orElse(0)));
    }
    return proto.build();
  }

  static Outcome<RowSource.RowList> fromProto(ListCopiesAnswer answer) {
    return construct(() -> {
      List<RowSummary> rows = new ArrayList<>(answer.getRowCount());
      for (ListCopiesAnswer.Row row : answer.getRowList()) {
        rows.add(
            new RowSummary(
                StoredKey.decode(ProtoBytes.fromProto(row.getKey())),
                row.getHomeEpoch(),
                new HlcTimestamp(row.getAt()),
                row.getDeleted(),
                row.getHash(),
                siblings(row),
                Optional.of(row.getOtherHome()).filter(number -> number != 0).map(Origin::new)));
      }
      return new RowSource.RowList(
          new HlcTimestamp(answer.getFrontier()),
          context(answer.getFrontiersMap()),
          rows,
          answer.getMore());
    });
  }

  static CopyProgress toProto(PartitionProgress progress) {
    return CopyProgress.newBuilder()
        .setOrigin(progress.partition().origin().number())
        .setPartition(progress.partition().partition())
        .addAllRegion(progress.regions().stream().map(Origin::number).toList())
        .setComplete(progress.complete().packed())
        .setOffset(progress.offset())
        .setWritten(progress.written())
        .setTrimmed(progress.trimmed())
        .build();
  }

  static Outcome<PartitionProgress> fromProto(CopyProgress answer) {
    return construct(() ->
        new PartitionProgress(
            new OriginPartition(new Origin(answer.getOrigin()), answer.getPartition()),
            answer.getRegionList().stream().map(Origin::new).collect(Collectors.toSet()),
            new HlcTimestamp(answer.getComplete()),
            answer.getOffset(),
            answer.getWritten(),
            answer.getTrimmed()));
  }

  private static ListCopiesAnswer.Row.Builder rowWith(SiblingSummary siblings) {
    ListCopiesAnswer.Row.Builder row = ListCopiesAnswer.Row.newBuilder();
    siblings
        .hashes()
        .forEach((stamp, hash) ->
            row.addSibling(
                ListCopiesAnswer.Sibling.newBuilder()
                    .setOrigin(stamp.origin().number())
                    .setAt(stamp.at().packed())
                    .setHash(hash)));
    return row.putAllReplaced(times(siblings.replaced()))
        .setLastWriteWins(siblings.isLastWriteWins());
  }

  private static SiblingSummary siblings(ListCopiesAnswer.Row row) {
    SortedMap<Stamp, Long> hashes = new TreeMap<>();
    for (ListCopiesAnswer.Sibling sibling : row.getSiblingList()) {
      hashes.put(
          new Stamp(new HlcTimestamp(sibling.getAt()), new Origin(sibling.getOrigin())),
          sibling.getHash());
    }
    return new SiblingSummary(hashes, context(row.getReplacedMap()), row.getLastWriteWins());
  }

  private static Map<Integer, Long> times(CausalContext context) {
    Map<Integer, Long> times = new TreeMap<>();
    context.upTo().forEach((origin, at) -> times.put(origin.number(), at.packed()));
    return times;
  }

  private static CausalContext context(Map<Integer, Long> times) {
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    times.forEach((origin, at) -> upTo.put(new Origin(origin), new HlcTimestamp(at)));
    return new CausalContext(upTo);
  }

  /** Creates a value from a message. */
  private interface Construction<T> {
    T create() throws FormatException;
  }

  private static <T> Outcome<T> construct(Construction<T> construction) {
    try {
      return Outcome.done(construction.create());
    } catch (FormatException | IllegalArgumentException e) {
      return invalid(String.valueOf(e.getMessage()));
    }
  }

  private static <T> Outcome<T> invalid(String reason) {
    return Outcome.refused(
        Refusal.of(
            RefusalCode.INVALID_REQUEST, "a message of another region is invalid: " + reason));
  }
}
