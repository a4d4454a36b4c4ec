package dev.isochrone.zone.store.runs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.EncryptedEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.OutboxCodec;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OutboxBlocksTest {
  private final KvEngine records = new EncryptedEngine(new MemoryEngine(), Keyring.of());
  private final MemoryEngine model = new MemoryEngine();

  @ForSeeds(10)
  void from_amongAppendsAndTrims_equalsSingleRecords(long seed) {
    Random random = new Random(seed);
    long trimmed = 0;
    long last = 0;
    for (int step = 0; step < 40; step++) {
      long trimTo = random.nextBoolean() ? trimmed : random.nextLong(trimmed, last + 1);
      long appendTo = last + (step % 7 == 0 ? 128 : random.nextInt(300));
      KvBatch batch = trim(trimmed, trimTo).with(append(last, appendTo, random.nextInt(1_500)));
      model.write(batch);
      records.write(OutboxBlocks.translate(batch, records, /* mayPack= */ step > 5));
      trimmed = trimTo;
      last = appendTo;

      Bytes from = OutboxCodec.key(random.nextLong(last + 2));
      assertThat(ImmutableList.copyOf(OutboxBlocks.from(records.snapshot(), from)))
          .isEqualTo(ImmutableList.copyOf(model.snapshot().from(ColumnFamily.OUTBOX, from)));
    }
  }

  @Test
  void translate_manyEntries_makesFewRecordsOnceTheFormatAllowsIt() {
    KvBatch batch = KvBatch.of(append(0, 1_000, 100));

    assertThat(OutboxBlocks.translate(batch, records, /* mayPack= */ true).changes()).hasSize(2);
    assertThat(OutboxBlocks.translate(batch, records, /* mayPack= */ false)).isEqualTo(batch);
  }

  private static KvBatch trim(long after, long upTo) {
    return KvBatch.of(
        LongStream.rangeClosed(after + 1, upTo)
            .mapToObj(n -> new KvChange.Delete(ColumnFamily.OUTBOX, OutboxCodec.key(n)))
            .toList());
  }

  private static List<KvChange> append(long after, long upTo, int bytes) {
    return LongStream.rangeClosed(after + 1, upTo)
        .<KvChange>mapToObj(n ->
            new KvChange.Put(
                ColumnFamily.OUTBOX,
                OutboxCodec.key(n),
                Bytes.wrap((n + "x".repeat(bytes)).getBytes(UTF_8))))
        .toList();
  }
}
