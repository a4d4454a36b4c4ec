package dev.isochrone.model.request;

/**
 * How many regions must have applied a write before it is acknowledged.
 *
 * @param count the number of regions, including the one that takes the write. {@link
 *     Integer#MAX_VALUE} stands for all regions that hold the rows. The two numbers below it are no
 *     counts either, but stand for {@code STANDBYS} and {@code EVERY_COPY}
 */
public record WriteConcern(int count) {
  /** Only the region that takes the write. The others get it afterwards. */
  public static final WriteConcern HOME = new WriteConcern(1);

  /** All regions that hold the rows, except those that are failed over. */
  public static final WriteConcern ALL = new WriteConcern(Integer.MAX_VALUE);

  /**
   * The regions that would inherit transactional rows in a failover, if there are any. Only nodes
   * use it, for their own transactions.
   */
  public static final WriteConcern STANDBYS = new WriteConcern(Integer.MAX_VALUE - 1);

  /**
   * Like {@code ALL}, but including the regions that are failed over. Only erasures use it, within
   * a node.
   */
  public static final WriteConcern EVERY_COPY = new WriteConcern(Integer.MAX_VALUE - 2);

  private static final String COUNT_PREFIX = "regions=";

  public WriteConcern {
    if (count < 1) {
      throw new IllegalArgumentException("a write needs at least one region, not " + count);
    }
  }

  /** So many regions, including the one that takes the write. */
  public static WriteConcern regions(int count) {
    return new WriteConcern(count);
  }

  /** The number of regions that must have applied the write, if {@code holders} hold the rows. */
  public int regionsOf(int holders) {
    return equals(ALL) || equals(EVERY_COPY) ? holders : equals(STANDBYS) ? 1 : count;
  }

  /**
   * Parses {@code home}, {@code all} or {@code regions=N}.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static WriteConcern parse(String text) {
    return switch (text) {
      case "home" -> HOME;
      case "all" -> ALL;
      default -> {
        if (!text.matches(COUNT_PREFIX + "[0-9]{1,3}")) {
          throw new IllegalArgumentException(
              "a write concern is 'home', 'all' or 'regions=N', such as regions=2, not " + text);
        }
        yield new WriteConcern(Integer.parseInt(text.substring(COUNT_PREFIX.length())));
      }
    };
  }

  /** The text that {@link #parse} accepts. */
  @Override
  public String toString() {
    return equals(HOME) ? "home" : equals(ALL) ? "all" : COUNT_PREFIX + count;
  }
}
