package dev.isochrone.sql.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Makes nearly valid statements from the valid ones in {@code statements.sql}. */
final class Mutations {
  private static final String CHARACTERS = "'\"$\\/*-.:;eEuUx019 \n\0\u00e4\ud83d";

  private final List<String> valid;
  private final Random random;

  Mutations(long seed) throws IOException {
    this(seed, valid());
  }

  Mutations(long seed, List<String> valid) {
    this.valid = valid;
    this.random = new Random(seed);
  }

  /** One statement on each line, with spaces between all tokens. */
  static List<String> valid() throws IOException {
    return Resources.readLines(Resources.getResource(Mutations.class, "statements.sql"), UTF_8);
  }

  /** A statement in which one or two tokens were removed, added or replaced. */
  String ofTokens() {
    List<String> tokens = new ArrayList<>(anyStatement());
    for (int left = 1 + random.nextInt(2); left > 0; left--) {
      int index = random.nextInt(tokens.size());
      switch (random.nextInt(3)) {
        case 0 -> tokens.remove(index);
        case 1 -> tokens.add(index, any(anyStatement()));
        default -> tokens.set(index, any(anyStatement()));
      }
    }
    return String.join(" ", tokens);
  }

  /** A statement with a run of the characters that matter to the lexer, often cut off. */
  String ofCharacters() {
    StringBuilder text = new StringBuilder(any(valid));
    int index = random.nextInt(text.length());
    for (int left = 1 + random.nextInt(8); left > 0; left--) {
      text.insert(index, CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
    }
    text.insert(index, any(List.of("", " E'", " E'\\u", " $a$")));
    return random.nextBoolean()
        ? text.toString()
        : text.substring(0, random.nextInt(text.length()));
  }

  private List<String> anyStatement() {
    return Splitter.on(' ').splitToList(any(valid));
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
