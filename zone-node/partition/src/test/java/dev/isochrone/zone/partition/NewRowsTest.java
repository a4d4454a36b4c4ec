package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.LockedRange;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Gives one replica sorted rows, which can be blocks. Its model gets the same rows in descending
 * order, and so handles each singly.
 */
class NewRowsTest {
  private static final int KEYS = 1_500;
  private static final Deciders DECIDERS =
      new Deciders(Entries.IDENTITY.self(), Optional.empty(), 0, /* canAppeal= */ false);

  private final AtomicLong now = new AtomicLong();
  private final MemoryReplica sorted = new MemoryReplica(now, Duration.ofHours(1));
  private final MemoryReplica model = new MemoryReplica(new AtomicLong(), Duration.ofHours(1));
  private final List<TransactionId> prepared = new ArrayList<>();
  private long remoteSequence;

  @AfterEach
  void close() {
    sorted.store.close();
    model.store.close();
  }

  @ForSeeds(200)
  void commands_sortedOrNot_giveTheSameState(long seed) {
    Random random = new Random(seed);
    apply(Entries.INIT, Entries.INIT);
    apply(Entries.RULE, Entries.RULE);
    for (int step = 0; step < 15; step++) {
      switch (random.nextInt(7)) {
        case 0 -> apply(anyMutations(random), rows -> new RowCommand.Write(Optional.empty(), rows));
        case 1, 2 -> prepare(anyMutations(random));
        case 3 -> receive(random);
        case 4 -> commitOldest();
        case 5 -> lockRange(random.nextInt(KEYS), random.nextInt(1, 4));
        default -> sorted.store.flush().join();
      }
      assertThat(sorted.metadata().outbox()).isEqualTo(model.metadata().outbox());
    }

    assertThat(outboxOf(sorted)).isEqualTo(outboxOf(model));
    HlcTimestamp past = Entries.at(random.nextLong(now.get()));
    for (int id = 0; id < KEYS; id++) {
      assertThat(sorted.store.newest(key(id))).isEqualTo(model.store.newest(key(id)));
      assertThat(asOf(sorted, id, past)).isEqualTo(asOf(model, id, past));
    }
    sorted.restart(); // It verifies the digest and the counts.
  }

  @Test
  void commands_ofNewRows_putNoRowSingly() {
    apply(Entries.INIT, Entries.INIT);
    apply(Entries.RULE, Entries.RULE);

    apply(puts(0, 100), rows -> new RowCommand.Write(Optional.empty(), rows));
    prepare(puts(100, 200));
    commitOldest();
    receive(everyOther(200, 100), everyOther(201, 100));

    assertThat(sorted.store.rowPuts()).isZero();
    assertThat(model.store.rowPuts()).isPositive();
  }

  @Test
  void commit_rowHasChangedAndWasFlushedSinceItsPrepare_readsItAgain() {
    apply(Entries.INIT, Entries.INIT);
    apply(Entries.RULE, Entries.RULE);
    prepare(puts(0, 1));
    receive(List.of(0L), List.of());
    sorted.store.flush().join();

    commitOldest();

    assertThat(sorted.store.newest(key(0)).orElseThrow().origin()).isEqualTo(Entries.REMOTE);
  }

  private static List<Mutation> puts(int from, int to) {
    return IntStream.range(from, to).mapToObj(id -> Entries.put(id, id)).toList();
  }

  /** Mostly plain puts. Some lists have one other mutation. */
  private static List<Mutation> anyMutations(Random random) {
    List<Long> ids = anyIds(random);
    List<Mutation> mutations = new ArrayList<>(Lists.transform(ids, id -> Entries.put(id, id)));
    int odd = random.nextInt(ids.size());
    long id = ids.get(odd);
    mutations.set(
        odd,
        switch (random.nextInt(10)) {
          case 0 -> Entries.delete(id);
          case 1 -> Entries.putIf(id, 0, Condition.Present.PRESENT);
          case 2 -> Entries.routedBy(id, /* ruleVersion= */ 2, /* homeEpoch= */ 1);
          default -> Entries.putIf(id, 0, Condition.Absent.ABSENT);
        });
    return mutations;
  }

  /** Two such lists may interleave without sharing a key. */
  private static List<Long> anyIds(Random random) {
    return everyOther(random.nextInt(KEYS - 300), random.nextInt(50, 150));
  }

  private static List<Long> everyOther(int first, int count) {
    return LongStream.iterate(first, id -> id + 2).limit(count).boxed().toList();
  }

  private void lockRange(int from, int keys) {
    var range = new StoredKeyRange(key(from).bytes(), key(from + keys).bytes());
    prepare(List.of(), List.of(new LockedRange(range, 0)));
  }

  private void prepare(List<Mutation> mutations) {
    prepare(mutations, List.of());
  }

  private void prepare(List<Mutation> mutations, List<LockedRange> ranges) {
    var id = new TransactionId(Entries.at(now.get()), Entries.LOCAL, new NodeId("a"));
    prepared.add(id);
    apply(mutations, rows -> new TransactionCommand.Prepare(id, 0, DECIDERS, rows, ranges));
  }

  /** The model has forgotten the rows that its prepares have read. */
  private void commitOldest() {
    if (!prepared.isEmpty()) {
      var decide =
          new TransactionCommand.Decide(prepared.remove(0), Optional.of(Entries.at(now.get())));
      model.restart();
      apply(decide, decide);
    }
  }

  private void receive(Random random) {
    List<Long> ids = anyIds(random);
    receive(
        ids, random.nextBoolean() ? ids.subList(0, random.nextInt(ids.size())) : anyIds(random));
  }

  /** One batch with two entries of another region. Its versions win over local ones. */
  private void receive(List<Long> first, List<Long> second) {
    apply(batchOf(first, second), batchOf(Lists.reverse(first), Lists.reverse(second)));
    remoteSequence += first.size() + second.size();
  }

  private Command batchOf(List<Long> first, List<Long> second) {
    List<Change> changes = new ArrayList<>();
    for (long id : Iterables.concat(first, second)) {
      long millis = now.get() + (changes.size() < first.size() ? 1 : 2);
      var version = new Version(3, new Stamp(Entries.at(millis), Entries.REMOTE));
      changes.add(Entries.change(remoteSequence + changes.size() + 1, id, version, millis));
    }
    return Entries.from(
        Entries.REMOTE, remoteSequence, now.get() + 2, changes.toArray(Change[]::new));
  }

  private void apply(List<Mutation> ascending, Function<List<Mutation>, Command> command) {
    apply(command.apply(ascending), command.apply(Lists.reverse(ascending)));
  }

  private void apply(Command ofSorted, Command ofModel) {
    assertThat(sorted.apply(ofSorted).get(0)).hasSameClassAs(model.apply(ofModel).get(0));
  }

  private static Set<List<Object>> outboxOf(MemoryReplica replica) {
    return replica.store.outbox().slice(0, 1 << 24, false).changes().stream()
        .map(change -> List.<Object>of(change.key(), change.record()))
        .collect(Collectors.toSet());
  }

  private static Object asOf(MemoryReplica replica, int id, HlcTimestamp at) {
    return replica.store.history().asOf(key(id), replica.store.newest(key(id)), at);
  }
}
