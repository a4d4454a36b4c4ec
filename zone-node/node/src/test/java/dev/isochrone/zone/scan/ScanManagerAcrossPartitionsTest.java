package dev.isochrone.zone.scan;

import static dev.isochrone.zone.partition.TwoRegions.CITIES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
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
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.partition.TwoRegions;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scans over a table in a region with several partitions, of which the node holds all or some. */
@Timeout(120)
class ScanManagerAcrossPartitionsTest {
  private static final RequestHeader HEADER =
      new RequestHeader("r-1", Optional.empty(), false, Optional.empty());

  /** The pages of one stream, and the refusal that ended it, if any. */
  private record StreamResult(List<ScanPage<ScannedRow>> pages, @Nullable Refusal refusal) {
    List<ScannedRow> rows() {
      return pages.stream().flatMap(page -> page.rows().stream()).toList();
    }
  }

  /**
   * Random layouts and page sizes, resumed after random pages: all rows are returned once, in slot
   * order.
   */
  @ForSeeds(25)
  void scan_wholeTable_matchesModel(long seed) throws Exception {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Layout layout = RandomLayout.of(random);
    try (ScanFixture node = ScanFixture.open(ScanLimits.DEFAULT, layout, all(layout))) {
      fill(node, random);

      List<ScannedRow> scannedRows = new ArrayList<>();
      Optional<ResumeToken> resume = Optional.empty();
      do {
        StreamResult sent = send(node, new ScanRequest.Limits(random.nextInt(3) * 9L, 4), resume);
        assertThat(sent.refusal()).isNull();
        int cut = 1 + random.nextInt(sent.pages().size());
        sent.pages().subList(0, cut).forEach(page -> scannedRows.addAll(page.rows()));
        resume = token(sent.pages().get(cut - 1));
      } while (resume.isPresent());

      assertThat(scannedRows).isEqualTo(List.copyOf(node.model.values()));
    }
  }

  /**
   * The node returns the rows before the missing partition and names a node that holds it; a token
   * continues after it.
   */
  @ForSeeds(25)
  void scan_nextPartitionNotLocal_namesAnotherNodeWithoutGaps(long seed) throws Exception {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Layout layout = RandomLayout.of(random);
    Set<Integer> heldPartitions = all(layout);
    heldPartitions.removeIf(partition -> partition > 0 && random.nextBoolean());
    try (ScanFixture node = ScanFixture.open(ScanLimits.DEFAULT, layout, heldPartitions)) {
      fill(node, random);

      List<ScannedRow> scannedRows = new ArrayList<>();
      Optional<ResumeToken> resume = Optional.empty();
      while (true) {
        StreamResult sent = send(node, new ScanRequest.Limits(0, 3), resume);
        scannedRows.addAll(sent.rows());
        Refusal refusal = sent.refusal();
        if (refusal == null) {
          break;
        }
        assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_LEADER);
        assertThat(refusal.endpoint().orElseThrow().node()).isEqualTo(TwoRegions.NEIGHBOUR);
        Slot next = sent.pages().isEmpty() ? slot(resume) : slot(token(last(sent)));
        PartitionEntry missing = layout.owner(next);
        assertThat(heldPartitions).doesNotContain(missing.id());
        Optional<Slot> behind = nextSlotAfter(missing, next);
        if (behind.isEmpty()) {
          break;
        }
        // As if another node had read the missing partition.
        resume = Optional.of(new ResumeToken(1, ScanRange.ALL, behind.get()));
      }

      assertThat(scannedRows)
          .isEqualTo(
              node.model.entrySet().stream()
                  .filter(row ->
                      heldPartitions.contains(layout.owner(row.getKey().slot().orElseThrow()).id()))
                  .map(row -> row.getValue())
                  .toList());
    }
  }

  @Test
  void cancel_inAnyPartition_closesSnapshot() throws Exception {
    Layout layout =
        TwoRegions.layout(
            List.of(
                List.of(new SlotRange(0, 4_999)),
                List.of(new SlotRange(5_000, 9_999)),
                List.of(new SlotRange(10_000, 16_383))));
    try (ScanFixture node = ScanFixture.open(ScanLimits.DEFAULT, layout, all(layout))) {
      for (int i = 0; i < 120; i++) {
        node.put(List.of("FR", "DE", "ES", "IN").get(i % 4), i);
      }
      for (int pages = 1; pages < 40; pages += 13) {
        Context.CancellableContext caller = Context.current().withCancellation();
        int pageCount = pages;
        caller.run(() -> {
          Iterator<dev.isochrone.api.v1.ScanPage> sent =
              node.pages(request(new ScanRequest.Limits(0, 3), Optional.empty()));
          for (int i = 0; i < pageCount; i++) {
            assertThat(sent.next().getRowCount()).isPositive();
          }
        });
        assertThat(node.scans.openCount()).isEqualTo(1);

        caller.cancel(null);

        Awaitility.await().until(() -> node.scans.openCount() == 0 && node.openSnapshots() == 0);
      }
    }
  }

  @Test
  void scan_emptyTable_returnsOneEmptyPage() throws Exception {
    Layout layout =
        TwoRegions.layout(
            List.of(List.of(new SlotRange(0, 99)), List.of(new SlotRange(100, 16_383))));
    try (ScanFixture node = ScanFixture.open(ScanLimits.DEFAULT, layout, all(layout))) {
      StreamResult sent = send(node, ScanRequest.Limits.ALL, Optional.empty());

      assertThat(sent.pages()).hasSize(1);
      assertThat(sent.rows()).isEmpty();
      assertThat(token(sent.pages().get(0))).isEmpty();
    }
  }

  private static void fill(ScanFixture node, RandomGenerator random) {
    List<String> countries = List.of("FR", "DE", "ES", "IN");
    for (int i = random.nextInt(80); i > 0; i--) {
      String country = countries.get(random.nextInt(4));
      if (random.nextInt(5) == 0) {
        node.delete(country, random.nextInt(20));
      } else {
        node.put(country, random.nextInt(20));
      }
    }
  }

  private static Set<Integer> all(Layout layout) {
    return layout.partitions().stream().map(PartitionEntry::id).collect(Collectors.toSet());
  }

  private static ScanPage<ScannedRow> last(StreamResult sent) {
    return sent.pages().get(sent.pages().size() - 1);
  }

  private static Slot slot(Optional<ResumeToken> token) {
    return token.flatMap(ResumeToken::slot).orElse(Slot.FIRST);
  }

  /** The first slot after the contiguous range of the partition that contains this slot. */
  private static Optional<Slot> nextSlotAfter(PartitionEntry partition, Slot slot) {
    int last = slot.number();
    while (last < Slot.COUNT && owns(partition, last)) {
      last++;
    }
    return last == Slot.COUNT ? Optional.empty() : Optional.of(new Slot(last));
  }

  private static boolean owns(PartitionEntry partition, int slot) {
    return partition.slots().stream().anyMatch(range -> range.contains(new Slot(slot)));
  }

  private static StreamResult send(
      ScanFixture node, ScanRequest.Limits amount, Optional<ResumeToken> resume) {
    ScanRequest request = request(amount, resume);
    List<ScanPage<ScannedRow>> pages = new ArrayList<>();
    try {
      Iterator<dev.isochrone.api.v1.ScanPage> sent = node.pages(request);
      while (sent.hasNext()) {
        pages.add(ScanWire.fromProto(sent.next()).orThrow());
      }
      return new StreamResult(pages, null);
    } catch (StatusRuntimeException e) {
      return new StreamResult(pages, GrpcRefusals.ofRead(e));
    } catch (RefusedException exception) {
      throw new AssertionError(exception);
    }
  }

  private static ScanRequest request(ScanRequest.Limits amount, Optional<ResumeToken> resume) {
    return new ScanRequest(
        HEADER,
        CITIES,
        ScanRange.ALL,
        Optional.of(ReadLevel.EVENTUAL),
        amount,
        resume,
        Optional.empty());
  }

  private static Optional<ResumeToken> token(ScanPage<ScannedRow> page) {
    try {
      return page.resume().isEmpty()
          ? Optional.empty()
          : Optional.of(ResumeToken.decode(page.resume()));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }
}
