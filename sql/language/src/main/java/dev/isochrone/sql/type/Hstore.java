package dev.isochrone.sql.type;

import com.google.common.base.Utf8;
import com.google.common.collect.ImmutableSortedMap;
import dev.isochrone.sql.error.SqlState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An {@code hstore} value. Its keys are ordered by their length in UTF-8, then by their bytes. */
public record Hstore(Map<String, Optional<String>> pairs) implements TextValue {
  private static final int LENGTH_MAX = 16 << 20;
  private static final Comparator<String> ORDER =
      Comparator.<String>comparingInt(Utf8::encodedLength).thenComparing(TextCodec.PLAIN::compare);

  public Hstore {
    long length =
        pairs.entrySet().stream()
            .mapToLong(pair -> pair.getKey().length() + pair.getValue().orElse("").length())
            .sum();
    if (length > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("an hstore exceeds %s characters", LENGTH_MAX);
    }
    pairs = ImmutableSortedMap.copyOf(pairs, ORDER);
  }

  /** Takes keys and values in turn. Of equal keys the first one counts. */
  public static Hstore of(List<? extends @Nullable Object> texts) {
    if (texts.size() % 2 != 0) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("array must have even number of elements");
    }
    Map<String, Optional<String>> pairs = new HashMap<>();
    for (int i = 0; i < texts.size(); i += 2) {
      if (!(texts.get(i) instanceof String key)) {
        throw SqlState.NULL_VALUE_NOT_ALLOWED.error("null value not allowed for hstore key");
      }
      pairs.putIfAbsent(key, Optional.ofNullable((String) texts.get(i + 1)));
    }
    return new Hstore(pairs);
  }

  @Override
  public Type type() {
    return Types.HSTORE;
  }

  @Override
  public String text() {
    return print(
        text -> '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"', "=>", "NULL");
  }

  /** The text of an object of JSON with strings and nulls. */
  public String json() {
    return "{" + print(JsonWriter::quote, ": ", "null") + "}";
  }

  private String print(UnaryOperator<String> quote, String arrow, String none) {
    return pairs.entrySet().stream()
        .map(pair -> quote.apply(pair.getKey()) + arrow + pair.getValue().map(quote).orElse(none))
        .collect(Collectors.joining(", "));
  }
}
