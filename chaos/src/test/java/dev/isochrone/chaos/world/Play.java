package dev.isochrone.chaos.world;

import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The workloads that a seed can draw. */
enum Play {
  SHOP,
  BANK,
  LISTS,
  PAYMENTS,
  COUNTER,
  DIARY,
  ERASURES,
  SECRETS;

  /** Draws few, so that their sessions meet often. The shop has the most features. */
  static Set<Play> draw(RandomGenerator random) {
    Set<Play> plays = EnumSet.noneOf(Play.class);
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      plays.add(random.nextInt(5) == 0 ? SHOP : values()[random.nextInt(values().length)]);
    }
    return plays;
  }
}
