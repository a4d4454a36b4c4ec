package dev.isochrone.region.directory;

import java.util.Comparator;

/**
 * Names the Raft group that keeps a directory. Each restore after a lost majority founds a new
 * group, the next generation. A controller leaves its group as soon as it hears of a later one.
 *
 * @param version the first version of the restored directory; it exceeds all versions of earlier
 *     generations
 * @param founder the instance id of the disk of the controller that restored the directory
 */
public record Generation(long version, String founder) implements Comparable<Generation> {
  /** The group that the cluster was created with. */
  public static final Generation FIRST = new Generation(0, "");

  private static final Comparator<Generation> ORDER =
      Comparator.comparingLong(Generation::version).thenComparing(Generation::founder);

  public Generation {
    if (version < 0 || !founder.matches(version == 0 ? "" : "[0-9a-f]{32}")) {
      throw new IllegalArgumentException("invalid generation " + version + " of " + founder);
    }
  }

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws IllegalArgumentException it is another text
   */
  public static Generation parse(String text) {
    String[] parts = text.split("-", 2);
    return new Generation(Long.parseLong(parts[0]), parts.length == 2 ? parts[1] : "");
  }

  /** What the names of this generation's group and files end with. */
  public String suffix() {
    return equals(FIRST) ? "" : "-" + this;
  }

  @Override
  public int compareTo(Generation other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return equals(FIRST) ? "0" : version + "-" + founder;
  }
}
