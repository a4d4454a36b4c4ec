package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.Optional;

/** Encodes conflict records. */
public final class ConflictCodec {
  /** The number of bytes before the loser's record. */
  static final int OVERHEAD_BYTES = 32;

  private static final int FORMAT = 1;

  /**
   * Takes the place of the policy's number in the record of a late write: a write of a failed
   * region that has reached its heir only after the failover. The time of that arrival then follows
   * instead of the policy's version.
   */
  private static final int LATE = 128;

  private ConflictCodec() {}

  /** Encodes a conflict record without its key, which is stored separately. */
  public static Bytes encode(ConflictRecord conflict) {
    Bytes loser = RecordCodec.encode(conflict.key(), conflict.loser());
    ByteWriter out = new ByteWriter(OVERHEAD_BYTES + loser.length());
    out.u8(FORMAT).u8(conflict.state().number());
    conflict
        .arrivedLate()
        .ifPresentOrElse(
            arrived -> out.u8(LATE).hlc(arrived),
            () -> out.u8(conflict.policy().number()).u32(conflict.policyVersion()));
    out.u32(conflict.winner().homeEpoch()).stamp(conflict.winner().stamp());
    return out.raw(loser).toBytes();
  }

  /** Decodes a conflict record and verifies the checksum of the lost version against the key. */
  public static ConflictRecord decode(StoredKey key, Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, "conflict record");
    ConflictRecord.State state = state(in.u8());
    int policy = in.u8();
    Optional<HlcTimestamp> arrivedLate = policy == LATE ? Optional.of(in.hlc()) : Optional.empty();
    int policyVersion = policy == LATE ? 0 : in.nonNegativeInt("policy version");
    Version winner = new Version(in.nonNegativeInt("home epoch"), in.stamp());
    RowVersion loser = RecordCodec.decode(key, in.rest());
    try {
      return arrivedLate.isPresent()
          ? ConflictRecord.late(key, loser, winner, arrivedLate.get()).in(state)
          : new ConflictRecord(
              key, loser, winner, policy(policy), policyVersion, state, Optional.empty());
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("conflict record: " + e.getMessage());
    }
  }

  /**
   * Whether an encoded record has the state {@code UNDECIDED}. It reads only that byte, and
   * verifies no checksum.
   */
  public static boolean isUndecided(Bytes bytes) {
    return bytes.length() > 1 && bytes.shared()[1] == ConflictRecord.State.UNDECIDED.number();
  }

  private static ConflictPolicy policy(int number) throws FormatException {
    return ConflictPolicy.numbered(number)
        .orElseThrow(
            () -> new FormatException(Problem.NEWER_FORMAT, "unknown conflict policy " + number));
  }

  private static ConflictRecord.State state(int number) throws FormatException {
    for (ConflictRecord.State state : ConflictRecord.State.values()) {
      if (state.number() == number) {
        return state;
      }
    }
    throw new FormatException(Problem.NEWER_FORMAT, "unknown conflict state " + number);
  }
}
