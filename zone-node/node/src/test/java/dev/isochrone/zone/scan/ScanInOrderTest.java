package dev.isochrone.zone.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.TwoRegions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scans in the order of the primary key, at a node that has all partitions. */
@Timeout(120)
class ScanInOrderTest {
  private static final List<String> COUNTRIES = List.of("DE", "ES", "FR");
  private static final ScanRequest ALL = request(ScanRange.ALL).inOrder(ScanDirection.DESCENDING);

  @ForSeeds(20)
  void scanInOrder_randomRangesLimitsAndTokens_matchesModel(long seed) throws Exception {
    Random random = new Random(new Random(seed).nextLong());
    Layout layout = RandomLayout.of(random);
    var limits =
        new ScanLimits(
            1, 1, ScanLimits.DEFAULT.ageMax(), 50, 1 + random.nextInt(900), 1 + random.nextInt(30));
    try (ScanFixture node =
        ScanFixture.open(
            limits,
            layout,
            layout.entries().stream().map(PartitionEntry::id).collect(Collectors.toSet()))) {
      for (int i = 0; i < 80; i++) {
        node.put(COUNTRIES.get(random.nextInt(3)), random.nextInt(-20, 20));
        node.delete(COUNTRIES.get(random.nextInt(3)), random.nextInt(-20, 20));
      }
      for (int i = 0; i < 6; i++) {
        ScanRange range = new ScanRange(bound(random), bound(random), bound(random));
        ScanDirection direction = i % 2 == 0 ? ScanDirection.ASCENDING : ScanDirection.DESCENDING;

        assertThat(inPieces(node, request(range).inOrder(direction), random))
            .isEqualTo(
                node.model.values().stream()
                    .filter(row -> contains(range, KeyTuple.encode(row.key())))
                    .sorted(
                        Comparator.comparing(
                            (ScannedRow row) -> KeyTuple.encode(row.key()),
                            direction.<Bytes>order()))
                    .toList());
      }
    }
  }

  @Test
  void scanInOrder_tokenOfAnotherOrder_isRefused() throws Exception {
    try (ScanFixture node = ScanFixture.open(ScanLimits.DEFAULT)) {
      var last = node.stored(ScanFixture.key("FR", 1));
      var ascending =
          new ResumeToken(
              1, ScanRange.ALL, new ResumeToken.AfterKey(ScanDirection.ASCENDING, last.tuple()));
      for (ResumeToken token : List.of(ascending, new ResumeToken(1, ScanRange.ALL, last))) {
        assertThatThrownBy(() ->
                pages(node, ALL.withRest(ALL.limits(), Optional.of(token)), /* isPacked= */ true))
            .hasMessageContaining("another order");
      }
      assertThatThrownBy(() ->
              node.pages(request(ScanRange.ALL).withRest(ALL.limits(), Optional.of(ascending)))
                  .next())
          .hasMessageContaining("another order");
    }
  }

  @Test
  void open_partFromBeforeASplit_isRefused() throws Exception {
    Layout split =
        TwoRegions.layout(
            List.of(
                List.of(new SlotRange(0, 99)), List.of(new SlotRange(100, SlotRange.ALL.last()))));
    try (ScanFixture before = ScanFixture.open(ScanLimits.DEFAULT);
        ScanFixture after = ScanFixture.open(ScanLimits.DEFAULT, split, Set.of(0, 1))) {
      ScanParts scan = before.scans.divide(ALL).orThrow().orElseThrow();

      assertThat(
              after
                  .scans
                  .open(scan.request(scan.parts().get(0), Optional.empty(), 1), refusal -> {})
                  .join())
          .isEqualTo(Outcome.refused(OwnSlots.SPLITTING));
    }
  }

  @Test
  void scanInOrder_callerThatReadsNothing_countsUntilItLeavesOrExpires() throws Exception {
    try (ScanFixture node =
        ScanFixture.open(new ScanLimits(2, 1, ScanLimits.DEFAULT.ageMax(), 1, 1, 1))) {
      List<ClientCall<?, ?>> calls = List.of(idleCall(node), idleCall(node));
      assertThatThrownBy(() -> pages(node, ALL, /* isPacked= */ true))
          .hasMessageContaining("2 open scans");

      calls.get(0).cancel("left", null);
      assertThat(node.scans.openCount()).isOne();

      node.nanos.set(ScanLimits.DEFAULT.ageMax().toNanos() + 1);
      node.scans.endExpired();
      assertThat(node.scans.openCount()).isZero();
    }
  }

  private static ClientCall<?, ?> idleCall(ScanFixture node) {
    var call = node.channel().newCall(DataGrpc.getScanInOrderMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(ScanInOrderRequest.newBuilder().setScan(ScanWire.toProto(ALL)).build());
    call.halfClose();
    return call;
  }

  /** Resumes after random pages of streams with random limits. */
  private static List<ScannedRow> inPieces(ScanFixture node, ScanRequest request, Random random)
      throws Exception {
    List<ScannedRow> rows = new ArrayList<>();
    Optional<ResumeToken> resume = Optional.empty();
    do {
      var limits = new ScanRequest.Limits(1 + random.nextInt(60), 1 + random.nextInt(12));
      var pages = pages(node, request.withRest(limits, resume), random.nextBoolean());
      assertThat(pages).allMatch(page -> page.rows().size() <= limits.pageRows());
      assertThat(pages.stream().mapToLong(page -> page.rows().size()).sum())
          .isLessThanOrEqualTo(limits.rows());
      for (var page : pages.subList(0, 1 + random.nextInt(pages.size()))) {
        rows.addAll(page.rows());
        resume =
            page.resume().isEmpty()
                ? Optional.empty()
                : Optional.of(ResumeToken.decode(page.resume()));
      }
    } while (resume.isPresent());
    return rows;
  }

  private static List<ScanPage<ScannedRow>> pages(
      ScanFixture node, ScanRequest request, boolean isPacked) throws Exception {
    var message =
        ScanInOrderRequest.newBuilder()
            .setScan(ScanWire.toProto(request).toBuilder().setPacked(isPacked))
            .setDescending(request.direction().orElseThrow() == ScanDirection.DESCENDING);
    List<ScanPage<ScannedRow>> pages = new ArrayList<>();
    for (var stream = node.data().scanInOrder(message.build()); stream.hasNext(); ) {
      pages.add(ScanWire.fromProto(stream.next()).orThrow());
    }
    return pages;
  }

  private static boolean contains(ScanRange range, Bytes tuple) {
    return range.prefix().stream().allMatch(key -> tuple.startsWith(KeyTuple.encode(key)))
        && range.from().stream().allMatch(key -> tuple.compareTo(KeyTuple.encode(key)) >= 0)
        && range.to().stream().allMatch(key -> tuple.compareTo(KeyTuple.encode(key)) < 0);
  }

  private static Optional<Key> bound(Random random) {
    Key key = ScanFixture.key(COUNTRIES.get(random.nextInt(3)), random.nextInt(-20, 20));
    return random.nextInt(3) == 0
        ? Optional.of(key.prefix(1 + random.nextInt(2)))
        : Optional.empty();
  }

  private static ScanRequest request(ScanRange range) {
    return new ScanRequest(
        new RequestHeader("r-1", Optional.empty(), /* noForward= */ false, Optional.empty()),
        TwoRegions.CITIES,
        range,
        Optional.empty(),
        ScanRequest.Limits.ALL,
        Optional.empty(),
        Optional.empty());
  }
}
