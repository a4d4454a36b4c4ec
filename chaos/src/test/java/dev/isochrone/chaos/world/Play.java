package dev.isochrone.chaos.world;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The workloads that a seed can draw. */
enum Play {
  SHOP,
  BANK,
  LISTS,
  ROOMS,
  PAYMENTS,
  COUNTER,
  DIARY,
  ERASURES,
  SECRETS,
  MIRROR,
  ARCHIVE,

  /** The {@link Rounds}, which have their own workloads. */
  ROUNDS;

  private static final int SEEDS_PER_ROUND = 10;

  /** Draws few, so that their sessions meet often. The shop has the most features. */
  static Set<Play> draw(RandomGenerator random) {
    if (random.nextInt(SEEDS_PER_ROUND) == 0) {
      return Set.of(ROUNDS);
    }
    List<Play> workloads = List.copyOf(EnumSet.complementOf(EnumSet.of(ROUNDS)));
    Set<Play> plays = EnumSet.noneOf(Play.class);
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      plays.add(random.nextInt(5) == 0 ? SHOP : workloads.get(random.nextInt(workloads.size())));
    }
    return plays;
  }
}
