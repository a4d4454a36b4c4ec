package dev.isochrone.model.key;

import java.util.Comparator;

/** The direction in which a scan passes keys. */
public enum ScanDirection {
  ASCENDING,
  DESCENDING;

  /** The order in which the scan meets values. */
  public <T extends Comparable<T>> Comparator<T> order() {
    return this == ASCENDING ? Comparator.naturalOrder() : Comparator.reverseOrder();
  }
}
