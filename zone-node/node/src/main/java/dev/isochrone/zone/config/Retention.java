package dev.isochrone.zone.config;

import dev.isochrone.zone.partition.retention.RetentionConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node's configuration file that says how long deleted data is kept at least. A
 * setting that the file leaves out is null, and gets the default of {@link RetentionConfig}. Zero
 * keeps the data forever.
 *
 * @param deletedRows how long tombstones are kept
 * @param conflicts how long conflict records are kept
 */
public record Retention(@Nullable Duration deletedRows, @Nullable Duration conflicts) {
  static RetentionConfig config(@Nullable Retention configured) {
    RetentionConfig defaults = RetentionConfig.DEFAULT;
    return configured == null
        ? defaults
        : new RetentionConfig(
            configured.deletedRows == null ? defaults.deletedRows() : configured.deletedRows,
            configured.conflicts == null ? defaults.conflicts() : configured.conflicts);
  }
}
