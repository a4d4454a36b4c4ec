package dev.isochrone.zone.partition.state;

import static dev.isochrone.zone.partition.Entries.INIT;
import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static dev.isochrone.zone.partition.Entries.RULE;
import static dev.isochrone.zone.partition.Entries.TABLE;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.change;
import static dev.isochrone.zone.partition.Entries.delete;
import static dev.isochrone.zone.partition.Entries.entry;
import static dev.isochrone.zone.partition.Entries.key;
import static dev.isochrone.zone.partition.Entries.put;
import static dev.isochrone.zone.partition.Entries.putIf;
import static dev.isochrone.zone.partition.Entries.version;
import static dev.isochrone.zone.partition.Entries.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Entries;
import dev.isochrone.zone.partition.Stores;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.RowCountKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PartitionStateTest {
  private final PartitionStore store = Stores.inMemory();
  private final PartitionState state = new PartitionState(store);
  private long index;

  @BeforeEach
  void begin() {
    apply(entry(1, INIT, RULE));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void write_severalInOneEntry_useConsecutiveStamps() {
    List<ApplyResult> results = apply(entry(10, write(put(1, 100)), write(put(2, 200))));

    assertThat(results)
        .containsExactly(
            new ApplyResult.Written(version(10, LOCAL)),
            new ApplyResult.Written(new Version(1, new Stamp(at(10).next(), LOCAL))));
    assertThat(content(1)).contains(Entries.document(100));
    assertThat(content(2)).contains(Entries.document(200));
  }

  @Test
  void write_beforeInit_isRefused() {
    PartitionStore other = Stores.inMemory();
    PartitionState empty = new PartitionState(other);

    List<ApplyResult> results = empty.apply(new LogPosition(1, 0), entry(10, write(put(1, 1))));

    assertThat(codes(results)).containsExactly(RefusalCode.NOT_READY);
    other.close();
  }

  @Test
  void rule_beforeInit_isRefused() {
    PartitionStore other = Stores.inMemory();
    PartitionState empty = new PartitionState(other);

    List<ApplyResult> results = empty.apply(new LogPosition(1, 0), entry(10, RULE));

    assertThat(codes(results)).containsExactly(RefusalCode.NOT_READY);
    assertThat(empty.metadata().parts().rules()).isEmpty();
    other.close();
  }

  /** The leader's directory can have a table some milliseconds before its log has the rule. */
  @Test
  void write_newTable_isRefusedForNow() {
    PartitionStore other = Stores.inMemory();
    PartitionState withoutRule = new PartitionState(other);
    var _ = withoutRule.apply(new LogPosition(1, 0), entry(1, INIT));

    List<ApplyResult> results =
        withoutRule.apply(new LogPosition(1, 1), entry(10, write(Entries.routedBy(1, 1, 1))));

    assertThat(codes(results)).containsExactly(RefusalCode.NOT_READY);
    other.close();
  }

  @Test
  void write_outdatedRule_isRefused() {
    assertThat(codes(apply(entry(10, write(Entries.routedBy(1, 2, 1))))))
        .containsExactly(RefusalCode.RULE_CHANGED);
    assertThat(codes(apply(entry(11, write(Entries.routedBy(1, 1, 2))))))
        .containsExactly(RefusalCode.RULE_CHANGED);
    assertThat(content(1)).isEmpty();
  }

  @Test
  void write_oneConditionFails_changesNothing() {
    apply(entry(10, write(put(1, 1))));

    List<ApplyResult> results =
        apply(entry(11, write(put(2, 2), putIf(1, 9, Condition.Absent.ABSENT))));

    assertThat(codes(results)).containsExactly(RefusalCode.CONDITION_FAILED);
    assertThat(content(1)).contains(Entries.document(1));
    assertThat(content(2)).isEmpty();
    assertThat(state.metadata().outbox().last()).isEqualTo(1);
  }

  @Test
  void write_refused_stillUsesItsTimestamp() {
    apply(entry(10, write(put(1, 1))));

    List<ApplyResult> results =
        apply(entry(11, write(putIf(1, 9, Condition.Absent.ABSENT)), write(put(2, 2))));

    assertThat(((ApplyResult.Written) results.get(1)).version().stamp().at())
        .isEqualTo(at(11).next());
  }

  @Test
  void condition_isVersion_holdsOnlyForNewest() {
    apply(entry(10, write(put(1, 1))));
    Condition first = new Condition.IsVersion(version(10, LOCAL));

    assertThat(apply(entry(11, write(putIf(1, 2, first)))))
        .containsExactly(new ApplyResult.Written(version(11, LOCAL)));
    assertThat(codes(apply(entry(12, write(putIf(1, 3, first))))))
        .containsExactly(RefusalCode.CONDITION_FAILED);
  }

  @Test
  void delete_leavesTombstone_countedAsAbsent() {
    apply(entry(10, write(put(1, 1))));
    apply(entry(11, write(delete(1))));

    assertThat(store.newest(key(1)))
        .hasValueSatisfying(row -> assertThat(RecordCodec.isTombstone(row.record())).isTrue());
    assertThat(state.metadata().parts().rowCounts()).isEmpty();
    assertThat(apply(entry(12, write(putIf(1, 2, Condition.Absent.ABSENT)))))
        .containsExactly(new ApplyResult.Written(version(12, LOCAL)));
  }

  @Test
  void apply_timestampNotIncreasing_changesNothing() {
    apply(entry(10, write(put(1, 1))));

    List<ApplyResult> results = apply(entry(10, write(put(1, 2)), Entries.from(REMOTE, 0, 9)));

    assertThat(codes(results))
        .containsExactly(RefusalCode.WROTE_TOO_LATE, RefusalCode.WROTE_TOO_LATE);
    assertThat(content(1)).contains(Entries.document(1));
    assertThat(state.metadata().parts().cursors()).isEmpty();
  }

  @Test
  void apply_oldPosition_throws() {
    LogPosition logPosition = state.metadata().applied();

    assertThatThrownBy(() -> state.apply(logPosition, entry(99)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void remote_repeatedBatch_isAppliedOnce() {
    RowCommand.Remote batch =
        Entries.from(
            REMOTE,
            0,
            20,
            change(1, 1, version(5, REMOTE), 50),
            change(2, 2, version(6, REMOTE), 60));

    assertThat(apply(entry(30, batch)))
        .containsExactly(
            new ApplyResult.Received(
                new Cursor(2, at(20), 1, 1, 0, Cursor.Freezes.NONE, HlcTimestamp.MAX)));
    PartitionMetadata once = state.metadata();
    apply(entry(31, batch));

    assertThat(content(1)).contains(Entries.document(50));
    assertThat(state.metadata().parts()).isEqualTo(once.parts());
    assertThat(state.metadata().digest()).isEqualTo(once.digest());
  }

  @Test
  void remote_overlapsCursor_appliesNewChanges() {
    apply(entry(30, Entries.from(REMOTE, 0, 20, change(1, 1, version(5, REMOTE), 50))));

    apply(
        entry(
            31,
            Entries.from(
                REMOTE,
                0,
                25,
                change(1, 1, version(5, REMOTE), 50),
                change(2, 1, version(7, REMOTE), 70))));

    assertThat(content(1)).contains(Entries.document(70));
    assertThat(cursor(REMOTE))
        .isEqualTo(new Cursor(2, at(25), 1, 1, 0, Cursor.Freezes.NONE, HlcTimestamp.MAX));
  }

  @Test
  void remote_afterGap_changesNothing() {
    assertThat(apply(entry(30, Entries.from(REMOTE, 1, 20, change(2, 1, version(5, REMOTE), 50)))))
        .containsExactly(new ApplyResult.Received(Cursor.NONE));

    assertThat(content(1)).isEmpty();
    assertThat(state.metadata().parts().cursors()).isEmpty();
  }

  @Test
  void remote_olderVersion_onlyAdvancesCursor() {
    apply(entry(30, Entries.from(REMOTE, 0, 20, change(1, 1, version(9, REMOTE), 90))));

    apply(entry(31, Entries.from(REMOTE_2, 0, 20, change(1, 1, version(8, REMOTE_2), 80))));

    assertThat(content(1)).contains(Entries.document(90));
    assertThat(cursor(REMOTE_2).sequence()).isEqualTo(1);
  }

  @Test
  void remote_tableWithoutRule_isRefused() {
    PartitionStore other = Stores.inMemory();
    PartitionState withoutRule = new PartitionState(other);
    withoutRule.apply(new LogPosition(1, 0), entry(1, INIT));

    List<ApplyResult> results =
        withoutRule.apply(
            new LogPosition(1, 1),
            entry(30, Entries.from(REMOTE, 0, 20, change(1, 1, version(9, REMOTE), 90))));

    assertThat(codes(results)).containsExactly(RefusalCode.NOT_READY);
    assertThat(withoutRule.metadata().parts().cursors()).isEmpty();
    other.close();
  }

  @Test
  void remote_isNotForwardedToPeers() {
    apply(entry(30, Entries.from(REMOTE, 0, 20, change(1, 1, version(9, REMOTE), 90))));

    assertThat(state.metadata().outbox().last()).isZero();
  }

  @Test
  void outbox_acknowledgedByAllPeers_isTrimmed() {
    apply(entry(10, write(put(1, 1)), write(put(2, 2)), write(put(3, 3))));

    apply(entry(11, new OutboxCommand.PeerAcked(REMOTE, 3)));
    assertThat(state.metadata().outbox().trimmed()).isZero();

    apply(entry(12, new OutboxCommand.PeerAcked(REMOTE_2, 2)));
    assertThat(state.metadata().outbox().trimmed()).isEqualTo(2);
    assertThat(store.outbox().slice(2, 1 << 20, /* withCopies= */ false).changes()).hasSize(1);
  }

  @Test
  void ack_unknownPeerOrFutureSequence_isIgnoredOrLimited() {
    apply(entry(10, write(put(1, 1))));

    apply(entry(11, new OutboxCommand.PeerAcked(new Origin(9), 1)));
    apply(entry(12, new OutboxCommand.PeerAcked(REMOTE, 100)));

    assertThat(state.metadata().parts().peers()).hasSize(2);
    assertThat(state.metadata().parts().peers())
        .containsEntry(REMOTE, new PeerProgress(PeerProgress.State.ACTIVE, 1));
  }

  @Test
  void pause_keepsOutboxAndAnnouncesNothing() {
    apply(entry(10, write(put(1, 1))));
    OutboxWatermark before = state.metadata().time().announced();

    apply(
        entry(
            11,
            new OutboxCommand.Pause(REMOTE, true),
            new OutboxCommand.Pause(new Origin(9), true)));
    apply(entry(12, new OutboxCommand.PeerAcked(REMOTE_2, 1)));

    assertThat(state.metadata().parts().peers())
        .containsOnlyKeys(REMOTE, REMOTE_2)
        .containsEntry(
            REMOTE, new PeerProgress(PeerProgress.State.ACTIVE, 0, true, Optional.empty()))
        .containsEntry(
            REMOTE_2, new PeerProgress(PeerProgress.State.ACTIVE, 1, false, Optional.empty()));
    assertThat(state.metadata().outbox().trimmed()).isZero();
    assertThat(state.metadata().time().announced()).isEqualTo(before);

    apply(
        entry(13, new OutboxCommand.PeerAcked(REMOTE, 1), new OutboxCommand.Pause(REMOTE, false)));

    assertThat(state.metadata().parts().peers())
        .containsEntry(
            REMOTE, new PeerProgress(PeerProgress.State.ACTIVE, 1, false, Optional.empty()));
  }

  @Test
  void ack_changeOfSameEntry_trimsIt() {
    apply(
        entry(
            10,
            write(put(1, 1)),
            write(put(2, 2)),
            new OutboxCommand.PeerAcked(REMOTE, 2),
            new OutboxCommand.PeerAcked(REMOTE_2, 1)));

    assertThat(state.metadata().outbox()).isEqualTo(new PartitionMetadata.OutboxMarks(2, 1));
    assertThat(store.outbox().slice(1, 1 << 20, /* withCopies= */ false).changes()).hasSize(1);
  }

  @Test
  void closedTimestamp_writesAndEmptyEntries_announceIt() {
    apply(entry(10, write(put(1, 1))));
    assertThat(announced()).isEqualTo(new OutboxWatermark(1, at(10)));

    apply(entry(20, Entries.from(REMOTE, 0, 15), new OutboxCommand.PeerAcked(REMOTE, 1)));
    assertThat(announced()).isEqualTo(new OutboxWatermark(1, at(10)));
    assertThat(state.metadata().time().closed()).isEqualTo(at(20));

    apply(entry(30));
    assertThat(announced()).isEqualTo(new OutboxWatermark(1, at(30)));
  }

  @Test
  void rowCounts_countLiveRowsByOrigin() {
    apply(entry(10, write(put(1, 1)), write(put(2, 2))));
    apply(entry(30, Entries.from(REMOTE, 0, 20, change(1, 3, version(9, REMOTE), 90))));
    apply(entry(31, write(put(1, 5)), write(delete(2))));

    assertThat(state.metadata().parts().rowCounts())
        .containsOnly(
            Map.entry(new RowCountKey(TABLE, LOCAL), 1L),
            Map.entry(new RowCountKey(TABLE, REMOTE), 1L));
  }

  @Test
  void rule_otherLocality_isIgnored() {
    apply(
        entry(10, new PreambleCommand.Rule(Samples.multiMaster(TABLE, 2, 1, ConflictPolicy.LWW))));

    assertThat(state.metadata().parts().rules().get(TABLE)).isEqualTo(RULE.rule());
  }

  private List<ApplyResult> apply(LogEntry entry) {
    return state.apply(new LogPosition(1, index++), entry);
  }

  private OutboxWatermark announced() {
    return state.metadata().time().announced();
  }

  private Cursor cursor(Origin origin) {
    return state
        .metadata()
        .parts()
        .cursors()
        .getOrDefault(new OriginPartition(origin, 0), Cursor.NONE);
  }

  private Optional<Bytes> content(long id) {
    return store
        .newest(key(id))
        .map(row -> {
          try {
            return RecordCodec.decode(key(id), row.record()).payload();
          } catch (FormatException e) {
            throw new AssertionError(e);
          }
        });
  }

  private static List<RefusalCode> codes(List<ApplyResult> results) {
    return results.stream().map(reply -> ((ApplyResult.Refused) reply).refusal().code()).toList();
  }
}
