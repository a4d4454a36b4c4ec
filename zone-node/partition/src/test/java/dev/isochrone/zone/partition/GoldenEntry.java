package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.MergedPartitions;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.Advance;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.rows.CompletedWrites;
import dev.isochrone.zone.partition.rows.JointWrite;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.Rewrite;
import dev.isochrone.zone.partition.rows.RowBlock;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.LockedRange;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A golden file, its SHA-256, and the entry that it contains. */
enum GoldenEntry {
  CLOSE("close", "101d7d497a85f51776af5c88971a86ffab6658ab00432cc4fe793c4e1b26bcc3") {
    @Override
    LogEntry entry() {
      return new LogEntry(at(42), at(42), List.of());
    }
  },
  WRITE("write", "39b8e06f1d1fb1341e8ca6e7e06cfdc4e47225bdf2d2463f374b2e98c6421d91") {
    @Override
    LogEntry entry() {
      RowCommand.Write two =
          new RowCommand.Write(Optional.empty(), List.of(put(Condition.None.NONE), delete()));
      RowCommand.Write write =
          new RowCommand.Write(Optional.empty(), List.of(put(Condition.Absent.ABSENT)));
      return new LogEntry(at(42), at(43), List.of(two, write));
    }
  },
  WRITE_SESSION(
      "write-session", "2bb7b7c2c0b8070fb082f3971198ea5bd8ea33e9d057da9e23dda1c8cb6cc89e") {
    @Override
    LogEntry entry() {
      SessionSequence sequence =
          new SessionSequence(0xF0E1_D2C3_B4A5_9687L, SESSION_TIME, 265, 263);
      RowCommand.Write write =
          new RowCommand.Write(Optional.of(sequence), List.of(put(Condition.None.NONE)));
      return new LogEntry(at(42), at(42), List.of(write));
    }
  },
  ERASE("erase", "2018caba17dcedcda84b086a2389185f984f00a312cd3a42b23347794fe80476") {
    @Override
    LogEntry entry() {
      Mutation erase =
          new Mutation(
              Entries.key(9),
              Optional.empty(),
              Condition.None.NONE,
              new Mutation.RoutedBy(2, 3, 0),
              new RowVersion.WrittenBy(4, 5),
              Optional.empty(),
              Mutation.Effect.ERASURE);
      return new LogEntry(
          at(42), at(42), List.of(new RowCommand.Write(Optional.empty(), List.of(erase))));
    }
  },
  REMOTE("remote", "56413c8df62af18320c263b8153e6b1d9dcfa0448bd0d15d24ce047da02cb753") {
    @Override
    LogEntry entry() {
      return new LogEntry(
          at(51), at(51), List.of(new RowCommand.Remote(batch(), LateChanges.NONE, 0)));
    }
  },
  PEER_ACKED("peer-acked", "08fe7983f653e995784743ab22a3c38d36d9aa7e8da8258e50c191be94fef1e4") {
    @Override
    LogEntry entry() {
      return new LogEntry(at(42), at(42), List.of(new OutboxCommand.PeerAcked(new Origin(2), 77)));
    }
  },
  RULE("rule", "c3236994c98cc6cb908a630c9e43b6cdbaca69ff8f1e470c4311e0f2e588ff6e") {
    @Override
    LogEntry entry() {
      ActiveRule rule =
          new ActiveRule(
              7, 2, 3, TableLocality.REGIONAL_BY_TABLE, Partitioning.HASH, 5, Optional.empty());
      return new LogEntry(at(42), at(42), List.of(new PreambleCommand.Rule(rule)));
    }
  },
  RULE_VECTOR("rule-vector", "6e6f5519b29bdee1ab439186c61b420e0a3f309d8ba3d7d5d2a17944b9eaf623") {
    @Override
    LogEntry entry() {
      ActiveRule rule = Samples.multiMaster(7, 2, 5, ConflictPolicy.VECTOR);
      return new LogEntry(at(42), at(42), List.of(new PreambleCommand.Rule(rule)));
    }
  },
  INIT("init", "274a63b9f295f198a9c6e6b32b5bf83dc02784d1265efaa40eebb653e40f50a5") {
    @Override
    LogEntry entry() {
      PartitionIdentity identity =
          new PartitionIdentity(
              new OriginPartition(new Origin(1), 0),
              9,
              List.of(new SlotRange(0, 99), new SlotRange(200, 16_383)));
      PreambleCommand.Init init =
          new PreambleCommand.Init(identity, List.of(new Origin(2), new Origin(3)));
      return new LogEntry(at(1), at(1), List.of(init));
    }
  },
  KEEP_UNDECIDED(
      "keep-undecided", "4914179c90432d44cc399e41239b2e7f4d41bbded2f6336433f7cf8225a41f73") {
    @Override
    LogEntry entry() {
      return new LogEntry(at(42), at(42), List.of(new OwnershipCommand.KeepUndecided()));
    }
  },
  HAND_OVER("hand-over", "1775c682b1783175ee2a0ca4a468a062a880b55c31495de873c40b778011bab6") {
    @Override
    LogEntry entry() {
      return new LogEntry(
          at(42),
          at(42),
          List.of(new OwnershipCommand.HandOver(List.of(new RowKey(Entries.key(9), version(41))))));
    }
  },
  FREEZE("freeze", "0a1813ec5099f41426032858c97ec19ea326a969fc2d8ec684a312209f5cfba9") {
    @Override
    LogEntry entry() {
      Mutation delete =
          new Mutation(
              Entries.key(9),
              Optional.empty(),
              Condition.None.NONE,
              new Mutation.RoutedBy(1, 3, 4),
              new RowVersion.WrittenBy(1, 1),
              Optional.empty());
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(new OriginPartition(new Origin(2), 0), 1, 1),
              ChangeBatch.Interval.complete(0, 0),
              false,
              at(41),
              0,
              List.of(),
              new Freeze(4, at(40), false, List.of()));
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new OwnershipCommand.FreezeHomes(4, /* hasFailovers= */ false, 0, List.of()),
              new RowCommand.Write(Optional.empty(), List.of(delete)),
              new RowCommand.Remote(batch, LateChanges.NONE, 0)));
    }
  },
  SPLIT("split", "4a63a44f6a277ff556973c71d75a6c045c0b8b6728d9c5abeaee27d587f95e30") {
    @Override
    LogEntry entry() {
      var kept =
          new PartitionIdentity(
              new OriginPartition(new Origin(1), 0), 2, List.of(new SlotRange(0, 3)));
      var child =
          new PartitionIdentity(
              new OriginPartition(new Origin(1), 1), 2, List.of(new SlotRange(4, 7)));
      var entry = new KvChange.Put(ColumnFamily.REQUESTS, single(0xaa), single(0xbb));
      StoredKey row = StoredKey.row(7, new Slot(4), single(0x0a));
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new SlotCommand.Split(new SplitStep.Give(kept, child)),
              new SlotCommand.Split(new SplitStep.Adopt(Bytes.EMPTY, single(4), List.of(entry))),
              new SlotCommand.Split(
                  new SplitStep.Begin(single(4), new SplitProgress.SlotTransfer(child, giver()))),
              new SlotCommand.Split(
                  new SplitStep.Release(1, List.of(row), List.of(), /* isLast= */ true))));
    }
  },
  MERGE("merge", "c55b589ad15ad3b2f1ef95c37aedb6f6215a093b0a3568a68555d08aa382c1d4") {
    @Override
    LogEntry entry() {
      var parent =
          new PartitionIdentity(
              new OriginPartition(new Origin(1), 0), 3, List.of(new SlotRange(0, 7)));
      var entry = new KvChange.Put(ColumnFamily.REQUESTS, single(0xaa), single(0xbb));
      var merged = new MergedPartitions(new TreeSet<>(Set.of(1, 9)), at(40));
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(new OriginPartition(new Origin(2), 0), 5, 10, merged),
              ChangeBatch.Interval.complete(0, 0),
              false,
              at(41),
              0,
              List.of(),
              Freeze.NONE);
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new SlotCommand.Split(
                  new SplitStep.Absorb(
                      1, new SplitStep.Adopt(Bytes.EMPTY, single(4), List.of(entry)))),
              new SlotCommand.Split(
                  new SplitStep.Take(
                      single(4), new SplitProgress.SlotTransfer(parent, giver()), List.of(5L))),
              new RowCommand.Remote(batch, LateChanges.NONE, 3)));
    }
  },
  SYNC("sync", "bfbe350ccbb900bdda0041662d0c0c6fe84a8f951cd9921b24fdc1de50bb4f3f") {
    @Override
    LogEntry entry() {
      List<KvChange> changes =
          List.of(
              new KvChange.Put(ColumnFamily.ROWS, single(0xaa), single(0xbb)),
              new KvChange.Delete(ColumnFamily.ROWS, single(0xcc)));
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new SlotCommand.Split(
                  new SplitStep.Sync(1, Bytes.EMPTY, SplitProgress.token(2, 3), changes))));
    }
  },
  FAILOVER("failover", "ac83fd2f5ecd07852b72bfabf9d57d971e6a72e6b88b19752b8c8d341ecaa7ab") {
    @Override
    LogEntry entry() {
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(new OriginPartition(new Origin(2), 0), 1, 1),
              ChangeBatch.Interval.complete(0, 0),
              false,
              at(41),
              0,
              List.of(),
              new Freeze(4, at(40), /* hasFailovers= */ true, List.of()));
      var late = new LateChanges.Candidate(77, 3, 4, new TreeMap<>(Map.of(new Origin(5), 3)));
      ConflictId id = new ConflictId(Entries.key(200), new Stamp(at(40), new Origin(3)));
      return new LogEntry(
          at(42),
          at(43),
          List.of(
              new OwnershipCommand.FreezeHomes(4, /* hasFailovers= */ true, 0, List.of()),
              new RowCommand.Remote(batch, new LateChanges(4, List.of(late)), 0),
              new RowCommand.Settle(id, Settlement.REPLAY, new Mutation.RoutedBy(1, 3, 4))));
    }
  },
  BULK("bulk", "4f40c6fd18bc3dec88401a4e2c1507c1696293369d55aeb723d09d54cea72570") {
    @Override
    LogEntry entry() {
      RowBlock block =
          RowBlock.of(
              new Mutation.RoutedBy(2, 3, 6),
              new RowVersion.WrittenBy(4, 5),
              List.of(
                  new RowBlock.Row(Entries.key(9), lyon()),
                  new RowBlock.Row(Entries.key(200), Bytes.EMPTY)));
      return new LogEntry(
          at(42),
          at(42),
          List.of(new RowCommand.Bulk(/* isHidden= */ true, /* isPatch= */ false, block)));
    }
  },
  ADVANCE("advance", "e447d3e4e8a6cd75fc33622f720e134fa9a88e131e7a5b76498cc8f1ed3d6ff8") {
    @Override
    LogEntry entry() {
      OriginPartition sender = new OriginPartition(new Origin(2), 1);
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(sender, 3, 4),
              new ChangeBatch.Interval(5, 9, 0, 4),
              false,
              at(41),
              2,
              List.of(),
              Freeze.NONE);
      Advance advance =
          new Advance(
              sender, Optional.of(batch), new TreeMap<>(Map.of(0, 7L, 3, Advance.LEFT_OUT)));
      return new LogEntry(at(42), at(42), List.of(new AdvanceCursors(6, List.of(advance))));
    }
  },
  PAUSE("pause", "ea1a2ad8e614c66c7edb0eadc0606333864e059321b5b3dea42988edf51bd931") {
    @Override
    LogEntry entry() {
      return new LogEntry(at(42), at(42), List.of(new OutboxCommand.Pause(new Origin(2), true)));
    }
  },
  LOSS("loss", "0e3945b1f57226a7aac1c5d32e0e8b548a75ee28e93d032042322ccdab41a45d") {
    @Override
    LogEntry entry() {
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new LossCommand.ChangesLost(new Origin(2), 77, true),
              new LossCommand.AcceptLoss(77)));
    }
  },
  RESTORE("restore", "672d9550873f3789f8546e84cc0fa1eed8066d2a692f9c3688021c7b4ec7a7ab") {
    @Override
    LogEntry entry() {
      Origin peer = new Origin(2);
      Lineage.Skipped skipped = new Lineage.Skipped(at(2), at(3));
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new OwnershipCommand.FreezeHomes(5, /* hasFailovers= */ true, 4, List.of(peer)),
              new LossCommand.RolledBack(
                  new Lineage.Loss(peer, 77, at(1), /* isTooOld= */ true, skipped)),
              new LossCommand.Restore(77, List.of(Change.copy(1, Entries.key(9), single(42)))),
              new LossCommand.EndRestore(77, 6)));
    }
  },
  STARTED("started", "83caa4045f88ffa0870b003a62730d3c7bf5a173de9c6c6f32488ba18dc5df3c") {
    @Override
    LogEntry entry() {
      return new LogEntry(at(42), at(42), List.of(new LossCommand.Started(at(2))));
    }
  },
  TRANSACTION("transaction", "2d534a1fa81fd56486dd6d57edc320fd761a5e5f76a6ccc09d20ef6ac07c9995") {
    @Override
    LogEntry entry() {
      TransactionId id = new TransactionId(at(7), new Origin(2), new NodeId("a"));
      Mutation check =
          Mutation.check(Entries.key(9), Condition.Absent.ABSENT, new Mutation.RoutedBy(2, 3, 0));
      OriginPartition deputy = new OriginPartition(new Origin(3), 0);
      Deciders deciders =
          new Deciders(
              new OriginPartition(new Origin(2), 5),
              Optional.of(deputy),
              4,
              /* canAppeal= */ false);
      Rewrite rewrite =
          new Rewrite(put(Condition.None.NONE), new RowVersion.CauseOf(Cause.RE_HOME, Bytes.EMPTY));
      return new LogEntry(
          at(42),
          at(45),
          List.of(
              new TransactionCommand.Prepare(
                  id,
                  1,
                  deciders,
                  List.of(put(Condition.None.NONE), check),
                  List.of(new LockedRange(StoredKeyRange.ofTable(7), 4))),
              new TransactionCommand.Commit(
                  id, deciders, 2, at(40), List.of(deputy), /* hasAllIntents= */ true),
              new TransactionCommand.Decide(id, Optional.of(at(41))),
              TransactionCommand.Decide.abort(id),
              new TransactionCommand.Forget(id),
              new TransactionCommand.Mark(),
              new TransactionCommand.Intent(id, 0, deciders, List.of(put(Condition.None.NONE))),
              new TransactionCommand.Revert(List.of(rewrite), List.of())));
    }
  },
  EXACT_LOSSES("exact-losses", "66e1b24e43e43afd35737b99cb4a7d959a64d1573bd7feab94e01bbe3f2e265a") {
    @Override
    LogEntry entry() {
      Mutation write = put(Condition.None.NONE);
      TransactionId id = new TransactionId(at(7), new Origin(2), new NodeId("a"));
      var receipt = CompletedWrites.receiptOf(write, id, new Stamp(at(40), new Origin(2)));
      var deletion = new RowBlock.Row(Entries.key(200), Bytes.EMPTY);
      RowBlock block = RowBlock.of(write.routedBy(), write.writtenBy(), List.of(deletion));
      return new LogEntry(
          at(42),
          at(43),
          List.of(
              new TransactionCommand.Revert(List.of(), List.of(), List.of(receipt)),
              new RowCommand.Bulk(/* isHidden= */ false, /* isPatch= */ true, block)));
    }
  },
  PROMISE("promise", "425fa75c6c3c9f09dd6343eaf09aca859814026087462ec819c331848cdcab31") {
    @Override
    LogEntry entry() {
      TransactionId id = new TransactionId(at(7), new Origin(2), new NodeId("a"));
      var deciders =
          new Deciders(
              new OriginPartition(new Origin(2), 1),
              Optional.of(new OriginPartition(new Origin(1), 0)),
              3,
              /* canAppeal= */ true);
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new TransactionCommand.Promise(id, deciders), new TransactionCommand.Release(id)));
    }
  },
  JOINT_WRITE("joint-write", "5a8d2dda4b4c3867a4308f4b750f551ae0156cfe244c01419f513b3294926a95") {
    @Override
    LogEntry entry() {
      TransactionId id = new TransactionId(at(7), new Origin(2), new NodeId("a"));
      SessionSequence session = new SessionSequence(5, SESSION_TIME, 265, 263);
      var shares = Map.of(3, List.of(put(Condition.None.NONE)));
      return new LogEntry(at(42), at(42), List.of(JointWrite.of(id, session, shares)));
    }
  },
  UNVERIFIED("unverified", "5a1aa69feb72e96da0495b7e3af2017465ce3644e0529513c79fd2ca24e02547") {
    @Override
    LogEntry entry() {
      Lineage.Gap gap = new Lineage.Gap(new Lineage.Skipped(at(2), at(3)), at(1));
      return new LogEntry(at(42), at(42), List.of(new LossCommand.Unverified(List.of(gap))));
    }
  },
  RESEND("resend", "e2aaf57c1699d7faad1d01f838bc8a806278cf5995e1f44b3cbd44657b1fa291") {
    @Override
    LogEntry entry() {
      return new LogEntry(at(42), at(42), List.of(new OutboxCommand.Resend(Entries.key(9))));
    }
  },
  REMOVE("remove", "27601735be0f5b000bb4b7a55cd78dfff7ac44d5226eba1441374a778d63a13d") {
    @Override
    LogEntry entry() {
      RetentionCommand.Remove remove =
          new RetentionCommand.Remove(
              List.of(new RowKey(Entries.key(9), version(41))),
              List.of(new ConflictId(Entries.key(200), new Stamp(at(40), new Origin(3)))));
      return new LogEntry(at(42), at(42), List.of(remove));
    }
  },
  FORGET_ROWS("forget-rows", "eb114da165b3911397e87d198e91ed7e38d222c2a8b3cd64ad365623c6366b55") {
    @Override
    LogEntry entry() {
      return new LogEntry(
          at(42), at(42), List.of(new RetentionCommand.Forget(5, 7, List.of(Entries.key(9)))));
    }
  },
  CLEAR_TABLES("clear-tables", "a7921938a8da0b3ec1add94b35dacbe2c3408bab375917a04c5dfe1b3ed21c20") {
    @Override
    LogEntry entry() {
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new RetentionCommand.Detach(List.of(7, 8)),
              new RetentionCommand.Clear(Map.of(7, new Digest(-1, 2)), 0)));
    }
  },
  DEPART("depart", "6b4cc7733c696e5d569f563fb674b4edc491999dae9f1c1214b06f01d739cef0") {
    @Override
    LogEntry entry() {
      StoredKey key = Entries.key(9);
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new OwnershipCommand.Depart(
                  new Departure(new Region("us"), new Origin(2), Departure.Stage.LOST, at(40))),
              new OwnershipCommand.Relay(
                  1, new RowStep(Bytes.EMPTY, key.bytes(), /* isLast= */ true, List.of(key)))));
    }
  },
  COPY("copy", "4e38039f09ca78a4e81f5cda1252e15c40046314cd2d6ae9e023c036c8aa7ece") {
    @Override
    LogEntry entry() {
      StoredKey key = Entries.key(9);
      Origin peer = new Origin(2);
      return new LogEntry(
          at(42),
          at(42),
          List.of(
              new OutboxCommand.PeerBehind(peer),
              new OutboxCommand.BeginCopy(peer, OutboxCommand.BeginCopy.NONE),
              new OutboxCommand.Copy(
                  peer,
                  77,
                  new RowStep(Bytes.EMPTY, key.bytes(), /* isLast= */ true, List.of(key)))));
    }
  };

  private static final long MILLIS = 1_763_728_496_789L;
  private static final HlcTimestamp SESSION_TIME = HlcTimestamp.of(MILLIS - 1, 7);

  private final String name;
  final String sha256;

  GoldenEntry(String name, String sha256) {
    this.name = name;
    this.sha256 = sha256;
  }

  abstract LogEntry entry();

  byte[] file() throws IOException {
    try (InputStream in =
        GoldenEntry.class.getResourceAsStream("/golden/log-entry-" + name + ".hex")) {
      assertThat(in).as("golden file of " + name).isNotNull();
      return in.readAllBytes();
    }
  }

  /** Hexadecimal; text after a {@code #} is a comment. */
  byte[] content() throws IOException {
    String hex =
        new String(file(), StandardCharsets.UTF_8)
            .lines()
            .map(line -> line.replaceFirst("#.*", "").strip())
            .collect(Collectors.joining());
    return HexFormat.of().parseHex(hex);
  }

  private static PartitionMetadata giver() {
    PartitionMetadata none = PartitionMetadata.EMPTY;
    return new PartitionMetadata(
        new LogPosition(1, 9),
        none.identity(),
        none.time(),
        none.outbox(),
        Lineage.INTACT,
        none.digest(),
        0,
        none.parts());
  }

  static HlcTimestamp at(long logical) {
    return HlcTimestamp.of(MILLIS, logical);
  }

  static Version version(long logical) {
    return new Version(3, new Stamp(at(logical), new Origin(2)));
  }

  private static Bytes single(int content) {
    return Bytes.wrap(new byte[] {(byte) content});
  }

  private static Bytes lyon() {
    return Bytes.wrap(HexFormat.of().parseHex("0101046e616d6506044c796f6e"));
  }

  static Mutation put(Condition condition) {
    return new Mutation(
        Entries.key(9),
        Optional.of(lyon()),
        condition,
        new Mutation.RoutedBy(2, 3, 0),
        new RowVersion.WrittenBy(4, 5),
        Optional.empty());
  }

  private static Mutation delete() {
    CausalContext context = new CausalContext(new TreeMap<>(Map.of(new Origin(2), at(41))));
    return new Mutation(
        Entries.key(200),
        Optional.empty(),
        new Condition.IsVersion(version(41)),
        new Mutation.RoutedBy(2, 3, 0),
        new RowVersion.WrittenBy(4, 5),
        Optional.of(context));
  }

  private static ChangeBatch batch() {
    return new ChangeBatch(
        new ChangeBatch.Source(new OriginPartition(new Origin(2), 1), 9, 4),
        new ChangeBatch.Interval(10, 15, 1, 2),
        false,
        at(50),
        8,
        List.of(
            change(11, 9, version(44), Optional.of(lyon())),
            change(15, 200, version(45), Optional.empty())),
        Freeze.NONE);
  }

  private static Change change(long sequence, long id, Version version, Optional<Bytes> document) {
    StoredKey key = Entries.key(id);
    RowVersion row =
        new RowVersion(
            version,
            document.isEmpty(),
            new RowVersion.WrittenBy(4, 5),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            document.orElse(Bytes.EMPTY));
    return new Change(sequence, key, RecordCodec.encode(key, row));
  }
}
