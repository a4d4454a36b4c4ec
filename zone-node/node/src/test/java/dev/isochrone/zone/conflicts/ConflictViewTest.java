package dev.isochrone.zone.conflicts;

import static dev.isochrone.zone.gateway.GatewayFixture.CITY;
import static dev.isochrone.zone.gateway.GatewayFixture.VISITS;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Placement;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictListQuery;
import dev.isochrone.wire.conflict.ConflictPage;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.zone.gateway.GatewayFixture;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.routing.LocalNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Listing and showing conflict records. */
class ConflictViewTest {
  private static final Version WINNER = version(2_000, 2);

  private final TreeMap<ConflictId, ConflictRecord> records = new TreeMap<>();
  private GatewayFixture node;
  private TableSpec visits;
  private boolean hasReplica = true;
  private ConflictView view;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
    visits = node.gateway.directory().table(VISITS).orElseThrow();
    view =
        new ConflictView(
            node.localNode(),
            node.gateway,
            node.clock(),
            partition ->
                partition == 0 && hasReplica ? Optional.of(new FakeRecords()) : Optional.empty());
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void list_returnsLoserWinnerAndPolicy() throws RefusedException {
    ConflictRecord record = record(7, version(1_000, 1), ConflictRecord.State.RECORDED);

    Conflict conflict = list(Bytes.EMPTY, 0).conflicts().get(0);

    assertThat(conflict.key()).isEqualTo(Key.of(new KeyPart.Int64(7)));
    assertThat(conflict.document()).contains(CITY);
    assertThat(conflict.loser())
        .isEqualTo(new Conflict.Writing(version(1_000, 1), Optional.of(TwoRegions.EU)));
    assertThat(conflict.winner())
        .isEqualTo(new Conflict.Writing(WINNER, Optional.of(TwoRegions.ASIA)));
    assertThat(conflict.policy()).isEqualTo(new Conflict.Policy(ConflictPolicy.LWW, 1));
    assertThat(conflict.withdrawn()).isFalse();
    assertThat(view.show(new ConflictQuery(header(), VISITS, conflict.id())).orThrow().conflict())
        .contains(conflict);
    records.put(record.id(), record.in(ConflictRecord.State.WITHDRAWN));
    assertThat(list(Bytes.EMPTY, 0).conflicts().get(0).withdrawn()).isTrue();
  }

  @Test
  void list_unknownOrigin_hasNoRegion() throws RefusedException {
    record(7, version(1_000, 9), ConflictRecord.State.RECORDED);

    assertThat(list(Bytes.EMPTY, 0).conflicts().get(0).loser().region()).isEmpty();
  }

  @Test
  void list_severalPages_returnEachRecordOnceInOrder() throws RefusedException {
    for (int i = 0; i < 10; i++) {
      record(i % 4, version(1_000 + i, 1), ConflictRecord.State.RECORDED);
    }

    List<Conflict> conflicts = new ArrayList<>();
    ConflictPage page = list(Bytes.EMPTY, 3);
    while (!page.next().isEmpty()) {
      assertThat(page.conflicts()).hasSize(3);
      conflicts.addAll(page.conflicts());
      page = list(page.next(), 3);
    }
    conflicts.addAll(page.conflicts());

    assertThat(conflicts.stream().map(conflict -> conflict.loser().version().stamp()))
        .containsExactlyElementsOf(records.keySet().stream().map(ConflictId::loser).toList());
  }

  @Test
  void list_limitsPagesByBytesAndCount() throws RefusedException {
    Document large = Document.of(Map.of("b", new Value.Binary(Bytes.wrap(new byte[900_000]))));
    for (int i = 0; i < 5; i++) {
      record(i, version(1_000 + i, 1), large);
    }
    assertThat(list(Bytes.EMPTY, 0).conflicts()).hasSize(2);
    records.clear();
    for (int i = 0; i < 300; i++) {
      record(i, version(1_000 + i, 1), ConflictRecord.State.RECORDED);
    }

    ConflictPage first = list(Bytes.EMPTY, 0);

    assertThat(first.conflicts()).hasSize(256);
    assertThat(list(first.next(), 0).conflicts()).hasSize(44);
    assertThat(list(first.next(), 0).next()).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void list_ownReplicaIsBehind_doesNotRedirectToItself() {
    hasReplica = false;

    Refusal refusal =
        refusal(
            view.list(new ConflictListQuery(header(), VISITS, Bytes.EMPTY, 0, Optional.empty())));

    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_READY);
    assertThat(refusal.endpoint()).isEmpty();
  }

  @Test
  void list_noLocalReplica_namesAnotherNode() {
    LocalNode holder = node.localNode();
    LocalNode spare =
        new LocalNode(
            new NodeId("spare"),
            holder.currentRegion(),
            holder.fence(),
            holder.sealer(),
            () -> FormatLevel.FIRST);
    view = new ConflictView(spare, node.gateway, node.clock(), partition -> Optional.empty());

    Refusal refusal =
        refusal(
            view.list(new ConflictListQuery(header(), VISITS, Bytes.EMPTY, 0, Optional.empty())));

    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(refusal.endpoint()).isPresent();
  }

  @Test
  void listAndShow_invalidTokenOrId_areRefused() throws RefusedException {
    record(1, version(1_000, 1), ConflictRecord.State.RECORDED);
    record(2, version(1_000, 1), ConflictRecord.State.RECORDED);
    ConflictPage page = list(Bytes.EMPTY, 1);
    Bytes id = page.conflicts().get(0).id();
    Bytes nonsense = Bytes.wrap(new byte[] {1, 2, 3});

    assertThat(
            code(view.list(new ConflictListQuery(header(), VISITS, nonsense, 0, Optional.empty()))))
        .isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(
            code(
                view.list(
                    new ConflictListQuery(
                        header(), TwoRegions.CITIES, page.next(), 0, Optional.empty()))))
        .isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(code(view.show(new ConflictQuery(header(), VISITS, nonsense))))
        .isEqualTo(RefusalCode.INVALID_REQUEST);
    assertThat(code(view.show(new ConflictQuery(header(), TwoRegions.CITIES, id))))
        .isEqualTo(RefusalCode.INVALID_REQUEST);
    records.clear();
    assertThat(view.show(new ConflictQuery(header(), VISITS, id)).orThrow().conflict()).isEmpty();
  }

  private ConflictPage list(Bytes from, int max) throws RefusedException {
    return view.list(new ConflictListQuery(header(), VISITS, from, max, Optional.empty()))
        .orThrow();
  }

  private ConflictRecord record(long id, Version loser, ConflictRecord.State state) {
    ConflictRecord record = record(id, loser, CITY).in(state);
    records.put(record.id(), record);
    return record;
  }

  private ConflictRecord record(long id, Version loser, Document document) {
    StoredKey key;
    Bytes encoded;
    try {
      Key row = Key.of(new KeyPart.Int64(id));
      key = Placement.place(node.gateway.directory(), visits, row, TwoRegions.EU).orThrow().key();
      encoded = DocumentCodec.encode(document);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    ConflictRecord record =
        new ConflictRecord(
            key,
            new RowVersion(
                loser,
                false,
                new RowVersion.WrittenBy(1, 1),
                RowVersion.CauseOf.WRITE,
                CausalContext.EMPTY,
                encoded),
            WINNER,
            ConflictPolicy.LWW,
            1,
            ConflictRecord.State.RECORDED,
            Optional.empty());
    records.put(record.id(), record);
    return record;
  }

  private static Version version(long millis, int origin) {
    return new Version(0, new Stamp(HlcTimestamp.of(millis, 0), new Origin(origin)));
  }

  private static RefusalCode code(Outcome<?> outcome) {
    return refusal(outcome).code();
  }

  private static Refusal refusal(Outcome<?> outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Refused.class);
    return ((Outcome.Refused<?>) outcome).refusal();
  }

  /** The records of the only replica. */
  private final class FakeRecords implements ConflictView.Records {
    @Override
    public Outcome<List<ConflictRecord>> list(int tableId, Optional<ConflictId> after, int max) {
      return Outcome.done(
          records.values().stream()
              .filter(record -> record.key().tableId() == tableId)
              .filter(record -> after.isEmpty() || record.id().compareTo(after.get()) > 0)
              .limit(max)
              .toList());
    }

    @Override
    public Outcome<Optional<ConflictRecord>> find(ConflictId id) {
      return Outcome.done(Optional.ofNullable(records.get(id)));
    }
  }
}
