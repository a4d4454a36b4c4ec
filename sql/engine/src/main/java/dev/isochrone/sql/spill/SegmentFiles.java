package dev.isochrone.sql.spill;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs the {@link Segment}s of many tables into few temporary files. A segment is a piece of the
 * sorted rows that a large transaction has written out of memory. A file is deleted when its last
 * segment is freed.
 */
final class SegmentFiles {
  private static final int FILE_BYTES_MAX = 32 << 20;

  /** Where a segment begins. */
  record Place(SpillFile file, long from) {}

  private final Supplier<SpillFile> files;

  /** Each open file, once for each of its segments that is not freed. */
  private final Multiset<SpillFile> uses = HashMultiset.create();

  private @Nullable SpillFile newest;

  SegmentFiles(Supplier<SpillFile> files) {
    this.files = files;
  }

  Place write(Bytes segment) {
    if (newest == null || !uses.contains(newest) || newest.size() >= FILE_BYTES_MAX) {
      newest = files.get();
    }
    Place place = new Place(newest, newest.size());
    uses.add(place.file());
    try {
      place.file().append(segment);
      place.file().flush();
      return place;
    } catch (SqlException e) {
      free(place);
      throw e.state() == SqlState.CONFIGURATION_LIMIT_EXCEEDED
          ? SqlState.DISK_FULL
              .error(
                  "the rows of this transaction exceed their share of the node's free disk space")
              .withHint(
                  "Write fewer rows at once, use another node, or give this one a larger disk.")
          : e;
    }
  }

  void free(Place place) {
    if (uses.remove(place.file(), 1) == 1) {
      place.file().close();
    }
  }
}
