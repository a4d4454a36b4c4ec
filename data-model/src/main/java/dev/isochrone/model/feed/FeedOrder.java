package dev.isochrone.model.feed;

/** The order of a feed. In both, each row's changes come in the order of its versions. */
public enum FeedOrder {
  /** The changes of each region as they arrive. An unreachable region delays only its own. */
  REGION,

  /** All changes by their times, with resolved times between whole transactions. */
  TRANSACTION
}
