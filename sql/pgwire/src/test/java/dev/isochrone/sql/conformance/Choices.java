package dev.isochrone.sql.conformance;

import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Seeded choices for the generators. */
final class Choices {
  private final Random random;

  Choices(long seed) {
    // The first values of Random are alike for neighboring seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int count) {
    return below(count) == 0;
  }

  <T> T of(List<T> options) {
    return options.get(below(options.size()));
  }

  String of(String... options) {
    return of(List.of(options));
  }

  /** One to {@code countMax} items. */
  <T> List<T> some(int countMax, Supplier<T> item) {
    return Stream.generate(item).limit(1L + below(countMax)).toList();
  }
}
