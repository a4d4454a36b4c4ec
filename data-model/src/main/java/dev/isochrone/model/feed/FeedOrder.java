package dev.isochrone.model.feed;

/** The order of a feed. In both, each row's changes come in the order of its versions. */
public enum FeedOrder {
  /** The changes of each region as they arrive. An unreachable region delays only its own. */
  REGION,

  /**
   * All changes by their times. A transaction can span several pages, but after a page that is
   * marked as resolved, the consumer has only whole transactions.
   */
  TRANSACTION
}
