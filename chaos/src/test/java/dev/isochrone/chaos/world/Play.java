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

  /** Draws few workloads, so that their sessions meet often. */
  static Set<Play> draw(RandomGenerator random) {
    Set<Play> plays = EnumSet.noneOf(Play.class);
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      plays.add(drawWorkload(random));
    }
    return plays;
  }

  /** Prefers the shop, which has the most features. */
  static Play drawWorkload(RandomGenerator random) {
    List<Play> workloads = List.copyOf(EnumSet.complementOf(EnumSet.of(ROUNDS)));
    return random.nextInt(5) == 0 ? SHOP : workloads.get(random.nextInt(workloads.size()));
  }
}
