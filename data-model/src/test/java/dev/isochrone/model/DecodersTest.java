package dev.isochrone.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.testing.ForSeeds;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * For any input, every decoder returns a value or throws a {@link FormatException}, and allocates
 * no more memory than the length of the input justifies. Decoded input is encoded to the same
 * bytes, so each value has exactly one encoding.
 */
class DecodersTest {
  /** A format, with a decoder and the matching encoder. */
  enum Form {
    KEY_TUPLE("key-tuple.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return KeyTuple.encode(KeyTuple.decode(bytes));
      }
    },
    STORED_KEY("stored-key.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return StoredKey.decode(bytes).bytes();
      }
    },
    ROW_KEY("row-key.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return RowKey.decode(bytes).encode();
      }
    },
    CAUSAL_CONTEXT("causal-context.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        ByteReader in = new ByteReader(bytes);
        CausalContext context = RecordCodec.context(in);
        in.checkEnd("context");
        ByteWriter out = new ByteWriter();
        RecordCodec.context(out, context);
        return out.toBytes();
      }
    },
    DOCUMENT("document.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return DocumentCodec.encode(DocumentCodec.decode(bytes));
      }
    },
    RECORD("record-tombstone.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        StoredKey key = StoredKey.decode(GoldenFile.named("stored-key.hex").content());
        return RecordCodec.encode(key, RecordCodec.decode(key, bytes));
      }
    },
    RECORD_SIBLINGS("record-siblings.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        StoredKey key = StoredKey.decode(GoldenFile.named("stored-key.hex").content());
        return SiblingCodec.encode(key, SiblingCodec.decode(key, bytes));
      }
    },
    CONFLICT_RECORD("conflict-record.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        StoredKey key = StoredKey.decode(GoldenFile.named("stored-key.hex").content());
        return ConflictCodec.encode(ConflictCodec.decode(key, bytes));
      }
    },
    CONFLICT_ID("stored-key.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return ConflictId.decode(bytes).encode();
      }

      @Override
      Bytes golden() {
        return new ByteWriter().raw(super.golden()).u64(42).u32(1).toBytes();
      }
    },
    CHANGE_WITHDRAWN("change-conflict-withdrawn.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        ByteReader in = new ByteReader(bytes);
        Change change = ChangeBatchCodec.change(1, in);
        in.checkEnd("change");
        Change.Subject subject = change.subject(); // the record is a stamp and nothing else
        ByteWriter out = new ByteWriter();
        ChangeBatchCodec.change(
            out,
            change.kind() == Change.Kind.CONFLICT_WITHDRAWN
                ? Change.withdrawn(1, new ConflictId(change.key(), subject.version()))
                : change);
        return out.toBytes();
      }
    },
    CHANGE("change.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        ByteReader in = new ByteReader(bytes);
        Change change = ChangeBatchCodec.change(1, in);
        in.checkEnd("change");
        ByteWriter out = new ByteWriter();
        ChangeBatchCodec.change(out, change);
        return out.toBytes();
      }
    },
    CHANGE_BATCH("change-batch.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return ChangeBatchCodec.encode(ChangeBatchCodec.decode(bytes));
      }
    },
    RESUME_TOKEN("resume-token.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return ResumeToken.decode(bytes).encode();
      }
    },
    RESUME_TOKEN_AFTER_A_KEY("resume-token-key.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return ResumeToken.decode(bytes).encode();
      }
    },
    RESUME_TOKEN_AT_A_SLOT("resume-token-slot.hex") {
      @Override
      Bytes decodeAndEncode(Bytes bytes) throws FormatException {
        return ResumeToken.decode(bytes).encode();
      }
    };

    private final String goldenFile;

    Form(String goldenFile) {
      this.goldenFile = goldenFile;
    }

    /** Decodes the bytes and encodes the result. */
    abstract Bytes decodeAndEncode(Bytes bytes) throws FormatException;

    Bytes golden() {
      return GoldenFile.named(goldenFile).content();
    }
  }

  @ParameterizedTest
  @EnumSource
  void decode_truncatedGoldenBytes_neverCrashes(Form form) {
    Bytes golden = form.golden();
    for (int length = 0; length < golden.length(); length++) {
      assertValidOrRefused(form, golden.slice(0, length));
    }
    assertThat(assertValidOrRefused(form, golden)).as("the complete input is valid").isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void decode_goldenBytesWithFlippedBit_neverCrashes(Form form) {
    byte[] bytes = form.golden().toArray();
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      bytes[bit / 8] ^= (byte) (1 << bit % 8);
      assertValidOrRefused(form, Bytes.copyOf(bytes));
      bytes[bit / 8] ^= (byte) (1 << bit % 8);
    }
  }

  @ForSeeds(100)
  void decode_randomBytes_neverCrashes(long seed) {
    RandomValues values = new RandomValues(seed);
    for (Form form : Form.values()) {
      for (int i = 0; i < 20; i++) {
        assertValidOrRefused(form, values.randomBytes(values.number(40)));
        assertValidOrRefused(form, splice(values, form.golden()));
      }
    }
  }

  /** Replaces each position by a count or length that exceeds the input. */
  @ParameterizedTest
  @EnumSource
  void decode_excessiveCounts_allocatesLittle(Form form) {
    byte[] golden = form.golden().shared();
    for (int at = 0; at < golden.length; at++) {
      for (int width = 0; width < 8 && at + width < golden.length; width++) {
        byte[] bytes = golden.clone();
        Arrays.fill(bytes, at, at + width, (byte) 0xFF);
        bytes[at + width] = 0x7F; // the last byte of a varint of this width
        assertValidOrRefused(form, Bytes.wrap(bytes));
        assertThat(allocatedBy(form, Bytes.wrap(bytes))).as("at byte %s", at).isLessThan(64_000);
      }
    }
  }

  /** Removes a part of the golden bytes, inserts random bytes, or both. */
  private static Bytes splice(RandomValues values, Bytes golden) {
    int from = values.number(golden.length());
    int to = from + values.number(golden.length() - from);
    return new ByteWriter()
        .raw(golden.slice(0, from))
        .raw(values.randomBytes(values.number(4)))
        .raw(golden.slice(to, golden.length()))
        .toBytes();
  }

  /** Returns whether the bytes were valid. */
  private static boolean assertValidOrRefused(Form form, Bytes bytes) {
    Optional<Bytes> again = decodeAndEncode(form, bytes);
    again.ifPresent(
        same -> assertThat(same.toHex()).as("%s has one encoding", form).isEqualTo(bytes.toHex()));
    return again.isPresent();
  }

  private static Optional<Bytes> decodeAndEncode(Form form, Bytes bytes) {
    try {
      return Optional.of(form.decodeAndEncode(bytes));
    } catch (FormatException e) {
      return Optional.empty();
    }
  }

  private static long allocatedBy(Form form, Bytes bytes) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    decodeAndEncode(form, bytes);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
