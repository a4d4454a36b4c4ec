package dev.isochrone.sql.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Trigrams;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsVector;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.MathContext;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the values of one key of an inverted index into <b>tokens</b>, and tells which tokens an
 * operator needs. A token stands for a part of a value: an element of an array, a leaf of JSON, a
 * lexeme or a trigram. For example, {@code tags @> '{a,b}'} needs the tokens of both {@code a} and
 * {@code b}.
 *
 * <p>Each token begins with the number of its key. Different parts can share a token, because parts
 * are hashed or cut. Indexes store the tokens, so their hashes must never change.
 *
 * @param key its position in the index
 */
public record IndexTokens(Index index, int key) {
  /**
   * A pseudo-operator for searches by similarity. Its operand is the result of {@link
   * TrigramFunctions#NEEDED}: an array of trigrams of which every similar text has at least one. If
   * the array is empty, any row may match.
   */
  public static final String SIMILAR = "has any of";

  /** The entries of one row must fit into an ordinary transaction. */
  private static final int PER_ROW_MAX = 100_000;

  private static final int LEXEME_BYTES_MAX = 64;
  private static final MathContext HASHED_DIGITS = new MathContext(40);

  /** The tokens of all keys of a row; none if a partial index leaves the row out. */
  public static NavigableSet<Bytes> of(
      Index index, @Nullable Object[] written, Runnable checkCancelled) {
    @Nullable Object[] row = index.table().codec().asStored(written, index.inputs());
    NavigableSet<Bytes> tokens = new TreeSet<>();
    List<@Nullable Object> values =
        index.accepts(row, checkCancelled) ? index.values(row, checkCancelled) : List.of();
    for (int key = 0; key < values.size(); key++) {
      new IndexTokens(index, key)
          .of(values.get(key))
          .forEach(token -> {
            if (tokens.add(token) && tokens.size() > PER_ROW_MAX) {
              throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                  "a row would have more than %s entries in index \"%s\"",
                  PER_ROW_MAX, index.name());
            }
          });
    }
    return tokens;
  }

  private Stream<Bytes> of(@Nullable Object value) {
    return switch (value) {
      case String text when hasTrigrams() -> trigrams(text, Trigrams::ofText);
      case SqlArray array -> array.size() == 0 ? Stream.of(emptyArray()) : elements(array);
      case Json json ->
          Stream.concat(leaves(json, 0), hasNames() ? names(json).map(this::name) : Stream.empty());
      case null, default ->
          value instanceof TsVector vector
              ? vector.lexemes().keySet().stream().map(this::lexeme)
              : Stream.empty();
    };
  }

  /** Whether {@link #query} knows an operator that has the key on its left. */
  public boolean serves(String operator) {
    if (hasTrigrams()) {
      return Set.of("~~", "~~*", SIMILAR).contains(operator);
    }
    return OperatorClasses.hasTokens(type(), Optional.empty())
        && switch (operator) {
          case "@>", "&&" -> true;
          case "@@" -> type().is(Types.TSVECTOR);
          case "<@" -> type().element().isPresent();
          case "?", "?|", "?&" -> hasNames();
          default -> false;
        };
  }

  /** The tokens that a row must have, so that the operator can hold between its key and a value. */
  public TokenQuery query(String operator, @Nullable Object value) {
    if (value == null) {
      return TokenQuery.NONE;
    }
    return switch (operator) {
      case "@>" ->
          TokenQuery.allOf(
              value instanceof Json json ? leaves(json, 0) : elements((SqlArray) value));
      case "&&" -> TokenQuery.anyOf(elements((SqlArray) value));
      // An empty array is contained in every array, so it has a token of its own.
      case "<@" ->
          TokenQuery.anyOf(Stream.concat(elements((SqlArray) value), Stream.of(emptyArray())));
      case "?" -> TokenQuery.anyOf(Stream.of(name(value)));
      case "?|" -> TokenQuery.anyOf(withoutNulls((SqlArray) value).map(this::name));
      case "?&" -> TokenQuery.allOf(withoutNulls((SqlArray) value).map(this::name));
      case "@@" -> query((TsQuery) value);
      case "~~", "~~*" -> TokenQuery.allOf(trigrams((String) value, Trigrams::ofPattern));

      case SIMILAR ->
          ((SqlArray) value).size() == 0
              ? TokenQuery.ALL
              : TokenQuery.anyOf(withoutNulls((SqlArray) value).map(this::trigram));
      default -> throw new IllegalArgumentException(operator);
    };
  }

  private TokenQuery query(TsQuery query) {
    if (query instanceof TsQuery.Lexeme operand) {
      return new TokenQuery(
          List.of(Set.of(new TokenQuery.Term(lexeme(operand.word()), operand.isPrefix()))));
    } else if (query instanceof TsQuery.Pair pair) {
      TokenQuery left = query(pair.left());
      TokenQuery right = query(pair.right());
      return pair.operator() == TsQuery.Operator.OR ? left.or(right) : left.and(right);
    }
    // An empty query matches no row, and a negation narrows nothing.
    return query.isEmpty() ? TokenQuery.NONE : TokenQuery.ALL;
  }

  public boolean hasTrigrams() {
    return OperatorClasses.isOfTrigrams(index.shape().keys().get(key).operatorClass());
  }

  private Stream<Bytes> trigrams(String text, BiConsumer<String, LongConsumer> reader) {
    return Stream.of(text)
        .mapMulti((same, tokens) ->
            reader.accept(text, each -> tokens.accept(trigram(Trigrams.toText(each)))));
  }

  private Bytes trigram(Object text) {
    return lexeme(Trigrams.fold((String) text));
  }

  private Bytes lexeme(String word) {
    byte[] bytes = word.getBytes(UTF_8);
    return new ByteWriter()
        .u8(key + 1)
        .raw(bytes, 0, Math.min(bytes.length, LEXEME_BYTES_MAX))
        .toBytes();
  }

  private Type type() {
    return index.keys().get(key).type();
  }

  /** False for {@code jsonb_path_ops}. */
  private boolean hasNames() {
    return index.shape().keys().get(key).operatorClass().isEmpty();
  }

  private Stream<Bytes> elements(SqlArray array) {
    Type type = type().element().orElseThrow();
    return withoutNulls(array)
        .map(
            each -> token(Murmur3.of(KeyTuple.encode(Key.of(KeyValues.encode(type, each)))).low()));
  }

  private static Stream<Object> withoutNulls(SqlArray array) {
    return array.elements().stream().flatMap(Stream::ofNullable);
  }

  /** A token for each scalar, with the names on the way to it. Arrays add nothing to that path. */
  private Stream<Bytes> leaves(Json json, long path) {
    if (json instanceof Json.Struct struct) {
      return struct.members().entrySet().stream()
          .flatMap(member -> leaves(member.getValue(), hash(path, member.getKey())));
    } else if (json instanceof Json.Array array) {
      return array.elements().stream().flatMap(element -> leaves(element, path));
    }
    String text =
        json instanceof Json.Decimal number
            ? number.value().round(HASHED_DIGITS).stripTrailingZeros().toString()
            : json.format();
    return Stream.of(token(hash(path, text)));
  }

  /** The texts that the operator {@code ?} finds. */
  private static Stream<String> names(Json json) {
    if (json instanceof Json.Struct struct) {
      return struct.members().keySet().stream();
    }
    List<Json> elements = json instanceof Json.Array array ? array.elements() : List.of(json);
    return Streams.stream(Iterables.filter(elements, Json.Text.class)).map(Json.Text::value);
  }

  private Bytes name(Object text) {
    return token(hash(1, (String) text));
  }

  private Bytes emptyArray() {
    return token(0);
  }

  private Bytes token(long hash) {
    return new ByteWriter().u8(key + 1).u64(hash).toBytes();
  }

  private static long hash(long seed, String text) {
    return Murmur3.of(new ByteWriter().u64(seed).string(text).toBytes()).low();
  }
}
