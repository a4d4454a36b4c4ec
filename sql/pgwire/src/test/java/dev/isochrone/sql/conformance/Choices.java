package dev.isochrone.sql.conformance;

import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Seeded choices for the generators. */
public final class Choices {
  private final Random random;

  public Choices(long seed) {
    // The first values of Random are alike for neighboring seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  public int below(int bound) {
    return random.nextInt(bound);
  }

  public boolean oneIn(int count) {
    return below(count) == 0;
  }

  public <T> T of(List<T> options) {
    return options.get(below(options.size()));
  }

  public String of(String... options) {
    return of(List.of(options));
  }

  /** One to {@code countMax} items. */
  public <T> List<T> some(int countMax, Supplier<T> item) {
    return Stream.generate(item).limit(1L + below(countMax)).toList();
  }
}
