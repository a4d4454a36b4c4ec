package dev.isochrone.sql.store;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.error.SqlException;

/** Refuses what the cluster's format level lacks, with the advice that fits the cluster. */
public final class FormatChecks {
  private FormatChecks() {}

  /**
   * Throws unless the feature is on.
   *
   * @param what the use of the feature, such as "a temporary object"
   */
  public static void require(Store store, FormatFeature feature, String what) {
    if (!store.isOn(feature)) {
      throw notSupported(store.hasControllers(), what);
    }
  }

  /** Returns the error for a use of a feature that is off. */
  public static SqlException notSupported(boolean hasControllers, String what) {
    return hasControllers
        ? SqlException.notSupported(what + " during an upgrade")
            .withHint("Run 'isochrone upgrade finalize'.")
        : SqlException.notSupported(what + " in a cluster without controllers")
            .withHint("Move the data to a cluster with controllers.");
  }
}
