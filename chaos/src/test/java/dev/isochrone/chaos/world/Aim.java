package dev.isochrone.chaos.world;

import dev.isochrone.chaos.world.cluster.Shape;
import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The situation towards which a seed is steered, by its last digit. Random faults alone would need
 * hundreds of seeds to meet each of them. An aim fixes only what its situation needs, and the seed
 * draws the rest.
 */
enum Aim {
  NONE,

  /** A node dies while it applies the patches of a large transaction. */
  NODE_DIES_IN_COMMIT,

  /** That node's whole region dies, and is failed over. */
  REGION_DIES_IN_COMMIT,

  /** An isolated region takes writes, is failed over, and returns with them. */
  LOST_WRITES,

  /** A node is away until the log lacks its entries. Then a region joins. */
  LONG_ABSENCE,

  /** Any of the {@link Rounds}. */
  ROUND,

  /** A round in which servers start from older disks. */
  OLDER_DISKS;

  static Aim of(long seed) {
    return switch (Math.floorMod(seed, 10)) {
      case 6 -> NODE_DIES_IN_COMMIT;
      case 7 -> REGION_DIES_IN_COMMIT;
      case 8 -> LOST_WRITES;
      case 9 -> LONG_ABSENCE;
      case 0 -> seed % 20 == 0 ? OLDER_DISKS : ROUND;
      default -> NONE;
    };
  }

  Set<Play> drawPlays(RandomGenerator random) {
    return switch (this) {
      case NONE -> Play.draw(random);
      case NODE_DIES_IN_COMMIT, REGION_DIES_IN_COMMIT -> drawBeside(Play.BANK, random);
      case LOST_WRITES -> drawBeside(Play.PAYMENTS, random);
      case LONG_ABSENCE -> drawBeside(Play.DIARY, random);
      case ROUND, OLDER_DISKS -> Set.of(Play.ROUNDS);
    };
  }

  private static Set<Play> drawBeside(Play needed, RandomGenerator random) {
    return EnumSet.of(needed, Play.drawWorkload(random));
  }

  Shape drawShape(RandomGenerator random) {
    Shape shape = Shape.draw(random, /* isForRounds= */ this == ROUND || this == OLDER_DISKS);
    return switch (this) {
      case NODE_DIES_IN_COMMIT, REGION_DIES_IN_COMMIT -> shape.withLargeTransactions();
      case LONG_ABSENCE -> shape.withShortLogs();
      default -> shape;
    };
  }
}
