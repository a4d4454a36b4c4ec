package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.INIT;
import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.StoredConflict;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MultiMasterStateTest {
  private static final int LWW = 11;
  private static final int VECTOR = 12;
  private static final StoredKey LWW_ROW = Entries.key(LWW, 1);
  private static final StoredKey VECTOR_ROW = Entries.key(VECTOR, 1);
  private static final Stamp A10 = new Stamp(at(10), LOCAL);
  private static final Stamp B15 = new Stamp(at(15), REMOTE);
  private static final Stamp B5 = new Stamp(at(5), REMOTE);

  private final PartitionStore store = Stores.inMemory();
  private final PartitionState state = new PartitionState(store);
  private long index;

  @BeforeEach
  void begin() {
    apply(
        entry(
            1,
            INIT,
            Entries.RULE,
            new PreambleCommand.Rule(Samples.multiMaster(LWW, 1, 3, ConflictPolicy.LWW)),
            new PreambleCommand.Rule(Samples.multiMaster(VECTOR, 1, 1, ConflictPolicy.VECTOR))));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void lww_localVersionLost_recordsConflictInSameEntry() throws Exception {
    apply(entry(10, write(LWW_ROW, Optional.empty())));
    RowVersion local = row(LWW_ROW).newest();

    apply(
        entry(20, Entries.from(REMOTE, 0, 15, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY))));

    ConflictRecord lost =
        new ConflictRecord(
            LWW_ROW,
            local,
            new Version(0, B15),
            ConflictPolicy.LWW,
            3,
            ConflictRecord.State.RECORDED,
            Optional.empty());
    assertThat(row(LWW_ROW).newest().version().stamp()).isEqualTo(B15);
    assertThat(conflict(A10)).contains(lost);
    assertThat(outboxAfter(1)).containsExactly(Change.conflict(2, lost));
    assertThat(state.metadata().time().announced().sequence()).isEqualTo(2);
    assertThat(state.metadata().time().announced().closed()).isEqualTo(at(20));
  }

  @Test
  void lww_loserIsReplayed_becomesTheRowAndStaysSettled() throws Exception {
    apply(entry(10, write(LWW_ROW, Optional.empty())));
    RowVersion local = row(LWW_ROW).newest();
    apply(
        entry(20, Entries.from(REMOTE, 0, 15, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY))));
    ConflictId id = new ConflictId(LWW_ROW, A10);

    apply(entry(30, new RowCommand.Settle(id, Settlement.REPLAY, new Mutation.RoutedBy(1, 0, 0))));
    apply(
        entry(
            40,
            Entries.from(
                REMOTE,
                1,
                35,
                remoteChange(
                    2, LWW_ROW, new Stamp(at(16), REMOTE), CausalContext.EMPTY.with(A10)))));

    assertThat(row(LWW_ROW).newest().version().stamp()).isEqualTo(new Stamp(at(30), LOCAL));
    assertThat(row(LWW_ROW).newest().payload()).isEqualTo(local.payload());
    assertThat(conflict(A10).orElseThrow().state()).isEqualTo(ConflictRecord.State.REPLAYED);
    assertThat(conflict(B15)).isEmpty();
    assertThat(outboxAfter(3)).containsExactly(Change.conflictCopy(4, conflict(A10).orElseThrow()));
  }

  /** Each of them was within its share while there were two regions. */
  @Test
  void vector_siblingsExceedRecord_areRefusedInsteadOfStoppingTheReplica() {
    apply(entry(20, largeSibling(REMOTE), largeSibling(Entries.REMOTE_2)));

    List<ApplyResult> results =
        state.apply(new LogPosition(2, 100), entry(30, largeSibling(new Origin(4))));

    assertThat(results.get(0))
        .isInstanceOfSatisfying(
            ApplyResult.Refused.class,
            refused ->
                assertThat(refused.refusal().message()).contains("no room for another sibling"));
  }

  private static RowCommand.Remote largeSibling(Origin origin) {
    RowVersion version =
        new RowVersion(
            new Version(0, new Stamp(at(15), origin)),
            /* tombstone= */ false,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Bytes.wrap(new byte[500_000]));
    return Entries.from(
        origin, 0, 15, new Change(1, VECTOR_ROW, RecordCodec.encode(VECTOR_ROW, version)));
  }

  @Test
  void lww_remoteChangeWithoutConflict_isNotAnnounced() {
    apply(
        entry(20, Entries.from(REMOTE, 0, 15, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY))));

    assertThat(state.metadata().time().announced().sequence()).isZero();
    assertThat(state.metadata().time().announced().closed()).isLessThan(at(20));
  }

  @Test
  void lww_remoteWriterHadReadVersion_isNoConflict() throws Exception {
    apply(entry(10, write(LWW_ROW, Optional.empty())));

    apply(
        entry(
            20,
            Entries.from(
                REMOTE, 0, 15, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY.with(A10)))));

    assertThat(row(LWW_ROW).newest().version().stamp()).isEqualTo(B15);
    assertThat(store.conflicts().list(LWW, Optional.empty(), 9)).isEmpty();
  }

  @Test
  void lww_remoteVersionReplaced_recordsNoConflict() {
    apply(entry(10, write(LWW_ROW, Optional.empty())));

    apply(entry(20, Entries.from(REMOTE, 0, 5, remoteChange(1, LWW_ROW, B5, CausalContext.EMPTY))));
    apply(entry(30, write(LWW_ROW, Optional.of(CausalContext.EMPTY.with(A10)))));

    assertThat(store.conflicts().list(LWW, Optional.empty(), 9)).isEmpty();
  }

  @Test
  void lww_localWriterHadNotReadVersion_recordsConflict() {
    apply(entry(10, write(LWW_ROW, Optional.empty())));

    apply(entry(20, write(LWW_ROW, Optional.of(CausalContext.EMPTY))));

    assertThat(conflict(A10)).isPresent();
    assertThat(outboxAfter(1))
        .extracting(Change::kind)
        .containsExactly(Change.Kind.ROW, Change.Kind.CONFLICT);
  }

  @Test
  void lww_otherWriterHadReadLoser_withdrawsConflict() {
    apply(entry(10, write(LWW_ROW, Optional.empty())));
    apply(
        entry(20, Entries.from(REMOTE, 0, 15, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY))));
    Stamp reader = new Stamp(at(12), REMOTE_2);

    apply(
        entry(
            30,
            Entries.from(
                REMOTE_2, 0, 12, remoteChange(1, LWW_ROW, reader, CausalContext.EMPTY.with(A10)))));

    assertThat(conflict(A10).orElseThrow().state()).isEqualTo(ConflictRecord.State.WITHDRAWN);
    assertThat(outboxAfter(2)).containsExactly(Change.withdrawn(3, new ConflictId(LWW_ROW, A10)));
  }

  @Test
  void lww_otherWriterHadReadLaterVersion_keepsConflict() {
    apply(entry(10, write(LWW_ROW, Optional.empty())));
    apply(
        entry(20, Entries.from(REMOTE, 0, 15, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY))));
    Stamp reader = new Stamp(at(13), REMOTE_2);
    CausalContext later = CausalContext.EMPTY.with(new Stamp(at(11), LOCAL));

    apply(entry(30, Entries.from(REMOTE_2, 0, 13, remoteChange(1, LWW_ROW, reader, later))));

    assertThat(conflict(A10).orElseThrow().state()).isEqualTo(ConflictRecord.State.RECORDED);
  }

  @Test
  void remoteConflictRecord_isStoredAndWithdrawn() {
    ConflictRecord conflictRecord =
        new ConflictRecord(
            LWW_ROW,
            version(B5, CausalContext.EMPTY),
            new Version(0, A10),
            ConflictPolicy.LWW,
            3,
            ConflictRecord.State.RECORDED,
            Optional.empty());

    apply(entry(20, Entries.from(REMOTE, 0, 5, Change.conflict(1, conflictRecord))));
    assertThat(conflict(B5)).contains(conflictRecord);

    apply(entry(30, Entries.from(REMOTE, 1, 5, Change.withdrawn(2, conflictRecord.id()))));
    assertThat(conflict(B5)).contains(conflictRecord.in(ConflictRecord.State.WITHDRAWN));
    assertThat(state.metadata().outbox().last()).isZero();
  }

  /** This region may have removed the record before the withdrawal arrives. */
  @Test
  void withdrawalOfUnknownConflict_isIgnored() {
    ConflictId unknown = new ConflictId(LWW_ROW, B5);

    apply(entry(10, Entries.from(REMOTE, 0, 5, Change.withdrawn(1, unknown))));

    assertThat(conflict(B5)).isEmpty();
    assertThat(state.metadata().parts().cursors().values())
        .allMatch(cursor -> cursor.sequence() == 1);
  }

  @Test
  void invalidRemoteChanges_areRefused() {
    ConflictRecord remoteConflict =
        new ConflictRecord(
            LWW_ROW,
            version(B5, CausalContext.EMPTY),
            new Version(0, A10),
            ConflictPolicy.LWW,
            3,
            ConflictRecord.State.RECORDED,
            Optional.empty());
    apply(
        entry(
            10, Entries.from(REMOTE, 0, 5, remoteChange(1, VECTOR_ROW, B5, CausalContext.EMPTY))));

    requireRefused(entry(20, Entries.from(REMOTE_2, 0, 5, Change.conflict(1, remoteConflict))));
    requireRefused(
        entry(
            21, Entries.from(REMOTE_2, 0, 5, remoteChange(1, LWW_ROW, B15, CausalContext.EMPTY))));
    requireRefused(
        entry(
            23,
            Entries.from(
                REMOTE,
                1,
                5,
                remoteChange(
                    2, VECTOR_ROW, B5, CausalContext.EMPTY.with(new Stamp(at(1), LOCAL))))));
    requireRefused(
        entry(
            24,
            Entries.from(
                REMOTE,
                1,
                5,
                new Change(
                    2,
                    Change.Kind.CONFLICT,
                    Entries.key(1),
                    Change.conflict(1, remoteConflict).record()))));
    assertThat(store.conflicts().list(LWW, Optional.empty(), 9)).isEmpty();
    assertThat(state.metadata().parts().cursors().values())
        .extracting(Cursor::sequence)
        .containsExactly(1L);
  }

  @Test
  void remoteChange_rowOfOtherPartition_isRefused() {
    PartitionStore store = Stores.inMemory();
    PartitionState other = new PartitionState(store);
    PartitionIdentity lower =
        new PartitionIdentity(new OriginPartition(LOCAL, 0), 1, List.of(new SlotRange(0, 99)));
    other.apply(
        new LogPosition(1, 0),
        entry(1, new PreambleCommand.Init(lower, List.of(REMOTE)), Entries.RULE));

    ApplyResult inside =
        other
            .apply(
                new LogPosition(1, 1),
                entry(
                    10,
                    Entries.from(
                        REMOTE, 0, 5, Entries.change(1, 99, Entries.version(5, REMOTE), 1))))
            .get(0);
    ApplyResult outside =
        other
            .apply(
                new LogPosition(1, 2),
                entry(
                    20,
                    Entries.from(
                        REMOTE, 1, 6, Entries.change(2, 100, Entries.version(6, REMOTE), 1))))
            .get(0);

    assertThat(inside).isInstanceOf(ApplyResult.Received.class);
    assertThat(PartitionModel.Result.of(outside).refusal()).contains(RefusalCode.INVALID_REQUEST);
    assertThat(store.newest(Entries.key(100))).isEmpty();
    store.close();
  }

  @Test
  void vector_concurrentVersions_areKeptUntilMerged() throws Exception {
    apply(entry(10, write(VECTOR_ROW, Optional.empty())));
    apply(
        entry(
            20,
            Entries.from(REMOTE, 0, 15, remoteChange(1, VECTOR_ROW, B15, CausalContext.EMPTY))));
    SiblingSet siblings = row(VECTOR_ROW);
    assertThat(siblings.versions().keySet()).containsExactly(A10, B15);
    assertThat(state.metadata().parts().rowCounts())
        .containsExactly(Map.entry(new RowCountKey(VECTOR, REMOTE), 1L));

    assertThat(code(apply(entry(30, write(VECTOR_ROW, Optional.empty())))))
        .contains(RefusalCode.UNREAD);
    apply(entry(40, write(VECTOR_ROW, Optional.of(siblings.context()))));

    assertThat(row(VECTOR_ROW).versions().keySet()).containsExactly(new Stamp(at(40), LOCAL));
    assertThat(store.conflicts().list(VECTOR, Optional.empty(), 9)).isEmpty();
  }

  @Test
  void vector_writeAddsSibling_sendsAllVersions() throws Exception {
    apply(
        entry(
            20,
            Entries.from(REMOTE, 0, 15, remoteChange(1, VECTOR_ROW, B15, CausalContext.EMPTY))));

    apply(entry(30, write(VECTOR_ROW, Optional.of(CausalContext.EMPTY))));

    Change owed = outboxAfter(0).get(0);
    assertThat(SiblingCodec.decode(VECTOR_ROW, owed.record())).isEqualTo(row(VECTOR_ROW));
    assertThat(row(VECTOR_ROW).versions()).hasSize(2);
  }

  @Test
  void vector_tooManyOrTooLargeVersions_areRefused() {
    for (int i = 0; i < 16; i++) {
      assertThat(code(apply(entry(10 + i, write(VECTOR_ROW, Optional.of(CausalContext.EMPTY))))))
          .isEmpty();
    }
    assertThat(code(apply(entry(40, write(VECTOR_ROW, Optional.of(CausalContext.EMPTY))))))
        .contains(RefusalCode.UNREAD);
    Mutation large = Entries.putBytes(2, (1 << 20) / 3);
    Mutation tooLarge =
        new Mutation(
            Entries.key(VECTOR, 2),
            large.document(),
            Condition.None.NONE,
            new Mutation.RoutedBy(1, 0, 0),
            large.writtenBy(),
            Optional.empty());
    assertThat(code(apply(entry(50, Entries.write(tooLarge))))).contains(RefusalCode.TOO_LARGE);
  }

  /**
   * The leader checks this before it proposes, but the leader may change before the entry is
   * appended.
   */
  @Test
  void write_contextAheadOfStamp_isRefusedTemporarily() {
    CausalContext ahead = CausalContext.EMPTY.with(new Stamp(at(10), REMOTE));

    assertThat(code(apply(entry(10, write(LWW_ROW, Optional.of(ahead))))))
        .contains(RefusalCode.CLOCK_BEHIND);
    assertThat(code(apply(entry(11, write(LWW_ROW, Optional.of(ahead)))))).isEmpty();
  }

  @Test
  void rule_otherPolicy_isIgnored() {
    apply(
        entry(10, new PreambleCommand.Rule(Samples.multiMaster(LWW, 2, 4, ConflictPolicy.VECTOR))));
    assertThat(ruleVersion()).isEqualTo(1);

    apply(entry(11, new PreambleCommand.Rule(Samples.multiMaster(LWW, 2, 4, ConflictPolicy.LWW))));
    assertThat(ruleVersion()).isEqualTo(2);
  }

  private int ruleVersion() {
    return Objects.requireNonNull(state.metadata().parts().rules().get(LWW)).ruleVersion();
  }

  private void requireRefused(LogEntry entry) {
    assertThat(code(apply(entry))).contains(RefusalCode.INVALID_REQUEST);
  }

  private ApplyResult apply(LogEntry entry) {
    return state.apply(new LogPosition(1, index++), entry).get(0);
  }

  private static Optional<RefusalCode> code(ApplyResult reply) {
    return PartitionModel.Result.of(reply).refusal();
  }

  private SiblingSet row(StoredKey key) throws Exception {
    StoredRow row = store.newest(key).orElseThrow();
    return SiblingCodec.decode(key, row.record());
  }

  private Optional<ConflictRecord> conflict(Stamp loser) {
    Optional<StoredConflict> storedConflict =
        store.conflicts().find(new ConflictId(LWW_ROW, loser));
    return storedConflict.map(record -> {
      try {
        return ConflictCodec.decode(LWW_ROW, record.record());
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    });
  }

  private List<Change> outboxAfter(long after) {
    return store.outbox().slice(after, 1 << 20, /* withCopies= */ false).changes();
  }

  private static RowCommand.Write write(StoredKey key, Optional<CausalContext> context) {
    return Entries.write(
        new Mutation(
            key,
            Optional.of(Entries.document(1)),
            Condition.None.NONE,
            new Mutation.RoutedBy(1, 0, 0),
            new RowVersion.WrittenBy(1, 1),
            context));
  }

  private static Change remoteChange(
      long sequence, StoredKey key, Stamp stamp, CausalContext context) {
    return new Change(sequence, key, RecordCodec.encode(key, version(stamp, context)));
  }

  private static RowVersion version(Stamp stamp, CausalContext context) {
    return new RowVersion(
        new Version(0, stamp),
        false,
        new RowVersion.WrittenBy(1, 1),
        RowVersion.CauseOf.WRITE,
        context,
        Entries.document(stamp.origin().number()));
  }
}
