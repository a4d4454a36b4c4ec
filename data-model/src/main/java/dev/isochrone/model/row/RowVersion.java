package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import java.nio.ByteBuffer;

/**
 * A version of a row, as stored by {@link RecordCodec}.
 *
 * @param tombstone whether this version deletes the row; the payload is empty then
 * @param writtenBy the versions of schema and conflict policy that were current when it was written
 * @param context what the writer had seen of the row. In tables with home regions it is empty,
 *     unless the writer may lack versions: those of a failed region, or its own after a start from
 *     disks that may be older ones
 * @param payload the encoded document
 */
public record RowVersion(
    Version version,
    boolean tombstone,
    WrittenBy writtenBy,
    CauseOf cause,
    CausalContext context,
    Bytes payload) {

  /**
   * The versions of the table's schema and conflict policy under which a row version was written.
   */
  public record WrittenBy(int schemaVersion, int policyVersion) {
    public WrittenBy {
      if (schemaVersion < 0 || policyVersion < 0) {
        throw new IllegalArgumentException("schema " + schemaVersion + ", policy " + policyVersion);
      }
    }
  }

  /**
   * Why a version was written.
   *
   * @param id the id of the transaction or conflict record; empty for a plain write
   */
  public record CauseOf(Cause cause, Bytes id) {
    public static final CauseOf WRITE = new CauseOf(Cause.WRITE, Bytes.EMPTY);
    public static final CauseOf ERASURE = new CauseOf(Cause.ERASURE, Bytes.EMPTY);
    public static final CauseOf PATCH = new CauseOf(Cause.PATCH, Bytes.EMPTY);

    public CauseOf {
      if (cause == Cause.WRITE && !id.isEmpty()) {
        throw new IllegalArgumentException("a plain write has a cause id");
      }
    }
  }

  public RowVersion {
    if (tombstone && !payload.isEmpty()) {
      throw new IllegalArgumentException("a tombstone has a payload");
    }
  }

  /**
   * The time from which reads of the past see this version. It is the time of the stamp, except
   * after a two-phase commit: all its versions have the commit time, which is earlier than their
   * stamps and fills the first 8 bytes of the cause id.
   */
  public HlcTimestamp time() {
    return cause.cause() == Cause.TRANSACTION
        ? new HlcTimestamp(ByteBuffer.wrap(cause.id().shared()).getLong())
        : version.stamp().at();
  }
}
