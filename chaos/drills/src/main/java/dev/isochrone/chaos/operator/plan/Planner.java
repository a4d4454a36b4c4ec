package dev.isochrone.chaos.operator.plan;

import dev.isochrone.chaos.operator.plan.Story.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Plans the rounds of the random operator. A round has one main {@link Story}, such as the loss of
 * a region, and side stories that begin while it runs, such as a split or a killed server. Main
 * stories are drawn like cards, so each has its turn before any has a second one.
 *
 * <p>A round depends only on its seed, its main story and the cluster's {@link Shape}. So it can be
 * repeated without the rounds before it. Not thread-safe.
 */
public final class Planner {
  private static final int SIDE_STORIES = 4;
  private static final int SIDE_DELAY_SECONDS_MAX = 30;

  /**
   * With fewer regions, the failure of one leaves the others without a majority of the votes. So
   * the next round then adds a region.
   */
  private static final int REGIONS = 3;

  private final List<Story> mainStories;
  private final RandomGenerator shuffle;
  private final List<Story> deck = new ArrayList<>();
  private long nextSeed;

  /**
   * Creates a planner.
   *
   * @param seed of the first round; each further round has the next number
   * @param only the main stories to draw from; empty: all
   */
  public Planner(long seed, Set<Story> only) {
    this.mainStories =
        withRole(Role.MAIN).stream()
            .filter(story -> only.isEmpty() || only.contains(story))
            .toList();
    if (mainStories.isEmpty() || !mainStories.containsAll(only)) {
      throw new IllegalArgumentException("the main stories are " + withRole(Role.MAIN));
    }
    this.shuffle = random(~seed);
    this.nextSeed = seed;
  }

  /** Plans the next round. */
  public Round next(Shape shape) {
    long seed = nextSeed++;
    RandomGenerator random = random(seed);
    Story main = drawMain(shape);
    Map<Story, List<Step>> stories = new EnumMap<>(Story.class);
    stories.put(main, write(main, new Script(seed, shape, random)));
    List<Story> sides = withRole(Role.SIDE);
    sides.removeAll(main.excludes());
    for (int i = 0; i < SIDE_STORIES; i++) {
      Story side = draw(sides, random);
      Script script = new Script(seed, shape, random);
      script.await(0, SIDE_DELAY_SECONDS_MAX);
      stories.put(side, write(side, script));
    }
    return new Round(seed, stories);
  }

  private Story drawMain(Shape shape) {
    if (shape.isUpgradeDue()) {
      return Story.UPGRADE;
    } else if (shape.regions().size() < REGIONS) {
      return Story.ADD;
    } else if (deck.isEmpty()) {
      deck.addAll(mainStories);
    }
    return draw(deck, shuffle);
  }

  private static List<Step> write(Story story, Script script) {
    story.write(script);
    return script.steps();
  }

  private static Story draw(List<Story> stories, RandomGenerator random) {
    return stories.remove(random.nextInt(stories.size()));
  }

  private static List<Story> withRole(Role role) {
    return new ArrayList<>(
        Arrays.stream(Story.values()).filter(story -> story.role() == role).toList());
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }
}
