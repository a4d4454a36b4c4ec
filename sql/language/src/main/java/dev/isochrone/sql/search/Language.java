package dev.isochrone.sql.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.tartarus.snowball.SnowballStemmer;

/** The stop words and the Snowball stemmer of a language, from Lucene. Not thread-safe. */
final class Language {
  private static final int STEMMED_BYTES_MAX = 1_000;

  /**
   * The stop words that only one of Lucene and PostgreSQL has. Adding those that Lucene's list
   * lacks, and removing the others, gives PostgreSQL's list.
   */
  private static final Map<String, String> DIFFERENCES =
      Map.of(
          "english", "can cannot could don just now ought s t will would",
          "finnish", "tallä tuota tuotä tällä",
          "french",
              """
              as aura auras avions ayante ayantes ayants ceci cela celà cet cette est fût ici ils les
              leurs quel quelle quelles quels sans soi sommes son étante étantes étants été étés\
              """,
          "russian", "говорил жизнь кажется сегодня сказал сказала сказать человек",
          "spanish",
              """
              sentid sentida sentidas sentido sentidos sido siendo siente sintiendo vosostras vosostros
              vosotras vosotros\
              """);

  private static final Map<String, Set<String>> STOP_WORDS = new ConcurrentHashMap<>();

  private final Set<String> stopWords;
  private final SnowballStemmer stemmer;

  /** The name is one of {@link SearchConfigs#NAMES}. */
  Language(String name) {
    this.stopWords = STOP_WORDS.computeIfAbsent(name, Language::readStopWords);
    String type =
        "org.tartarus.snowball.ext."
            + Ascii.toUpperCase(name.charAt(0))
            + name.substring(1)
            + "Stemmer";
    try {
      this.stemmer =
          Class.forName(type).asSubclass(SnowballStemmer.class).getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The lexeme of a word in lower case; empty for a stop word. */
  String stem(String word) {
    if (stopWords.contains(word)) {
      return "";
    } else if (word.getBytes(UTF_8).length > STEMMED_BYTES_MAX) {
      return word;
    }
    stemmer.setCurrent(word);
    stemmer.stem();
    String stem = stemmer.getCurrent();
    return stem.isEmpty() ? word : stem;
  }

  private static Set<String> readStopWords(String name) {
    String file =
        switch (name) {
          case "nepali" -> "ne/stopwords.txt";
          case "turkish" -> "tr/stopwords.txt";
          default -> "snowball/" + name + "_stop.txt";
        };
    URL list = SnowballStemmer.class.getResource("/org/apache/lucene/analysis/" + file);
    // PostgreSQL has no list for Indonesian.
    if (list == null || name.equals("indonesian")) {
      return Set.of();
    }
    try {
      return Sets.symmetricDifference(
              words(Resources.toString(list, UTF_8).replaceAll("[|#].*", "")),
              words(DIFFERENCES.getOrDefault(name, "")))
          .immutableCopy();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Set<String> words(String text) {
    return ImmutableSet.copyOf(
        Splitter.on(CharMatcher.whitespace()).omitEmptyStrings().split(text));
  }
}
