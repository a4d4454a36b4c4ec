package dev.isochrone.sql.function;

import com.google.common.base.Splitter;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.io.Resources;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Draws inputs for the types: the edge cases of {@code samples.txt}, and random values. */
final class Samples {
  private final ListMultimap<String, String> listed = ArrayListMultimap.create();
  private final Random random;

  Samples(Random random) throws IOException {
    this.random = random;
    for (String line :
        Resources.readLines(
            Resources.getResource(Samples.class, "samples.txt"), StandardCharsets.UTF_8)) {
      if (!line.startsWith("#")) {
        List<String> halves = Splitter.on(": ").limit(2).splitToList(line);
        Splitter.on(' ')
            .split(halves.get(0))
            .forEach(key -> listed.putAll(key, Splitter.on('|').split(halves.get(1))));
      }
    }
  }

  /** The types that have samples. */
  List<Type> types() {
    return Types.all().stream().filter(type -> listed.containsKey(type.name())).toList();
  }

  List<String> listed(String key) {
    return listed.get(key);
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  String draw(Type type) {
    String edge = oneOf(listed(type.name()));
    if (random.nextBoolean()) {
      return edge;
    }
    return switch (type.name()) {
      case "int2", "int4" -> Integer.toString(random.nextInt(-3, 30));
      case "int8" -> Long.toString(random.nextLong() >> random.nextInt(64));
      case "float4" ->
          random.nextBoolean() ? decimal() : "" + Float.intBitsToFloat(random.nextInt());
      case "float8" ->
          random.nextBoolean() ? decimal() : "" + Double.longBitsToDouble(random.nextLong());
      case "numeric" -> decimal();
      case "time" -> time();
      case "date", "timestamp", "timestamptz" ->
          LocalDate.ofEpochDay(random.nextInt(-40_000, 40_000)) + " " + time();
      case "interval" ->
          "%s mons %s days %s seconds"
              .formatted(random.nextInt(-30, 30), random.nextInt(-70, 70), random.nextInt() / 1e4f);
      default -> edge;
    };
  }

  /** Drops, repeats or replaces one character. */
  String damage(String text) {
    List<String> characters =
        new ArrayList<>(text.codePoints().mapToObj(Character::toString).toList());
    if (!characters.isEmpty()) {
      int at = random.nextInt(characters.size());
      characters.set(at, oneOf(List.of("", characters.get(at).repeat(2), oneOf(characters), " ")));
    }
    return String.join("", characters);
  }

  private String decimal() {
    return BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(12))
        .toPlainString();
  }

  private String time() {
    return LocalTime.ofNanoOfDay(1000 * random.nextLong(Times.DAY)).toString();
  }
}
