package dev.isochrone.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.AnnotationConsumer;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test once for each of the seeds 1 to {@code value}. {@code -Dseed=N} runs only that seed;
 * {@code -Dseeds.percent=P} runs only the first P percent of them.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "seed {0}") // a failure report names the seed
@ArgumentsSource(ForSeeds.Seeds.class)
public @interface ForSeeds {
  int value() default 300;

  /** The seeds of one annotated test. */
  final class Seeds implements ArgumentsProvider, AnnotationConsumer<ForSeeds> {
    private int count;

    /** How many of {@code all} seeds this build runs; at least one. */
    private static int countFor(int all) {
      return Math.max(1, all * Integer.getInteger("seeds.percent", 100) / 100);
    }

    @Override
    public void accept(ForSeeds annotation) {
      count = countFor(annotation.value());
    }

    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      Long pinned = Long.getLong("seed");
      LongStream seeds = pinned == null ? LongStream.rangeClosed(1, count) : LongStream.of(pinned);
      return seeds.mapToObj(Arguments::of);
    }
  }
}
