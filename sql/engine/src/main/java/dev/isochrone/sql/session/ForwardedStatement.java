package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.spill.ValueCodec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A statement that a gateway sends to its <b>only home</b>, the one other region that has all that
 * the statement needs. A node there runs and commits it, which saves round trips between regions.
 * The session stays at the gateway, so this record carries what the statement needs of it. If that
 * node can't finish the statement, it rolls back and <b>hands it back</b> to the gateway.
 *
 * @param parameterOids the types of the parameters
 * @param resultOids the types of the result's columns at the gateway. The statement is handed back
 *     if they differ at the other node
 * @param rowsMax the most rows to return
 * @param ids values that the gateway has drawn for it, by the OIDs of their sequences
 */
record ForwardedStatement(
    String text,
    List<Long> parameterOids,
    List<@Nullable Object> parameters,
    List<Long> resultOids,
    long rowsMax,
    String database,
    String user,
    Map<String, String> settings,
    Instant transactionStart,
    Instant statementStart,
    Map<Integer, List<Long>> ids) {
  /** Limits a statement, and also its answer. */
  static final int BYTES_MAX = 1 << 20;

  static List<Long> resultOids(Prepared prepared) {
    return Lists.transform(
        prepared.columns().orElse(List.of()), column -> (long) column.type().oid());
  }

  Bytes encode() {
    return write(
        text,
        parameterOids,
        parameters,
        resultOids,
        rowsMax,
        database,
        user,
        pairs(settings, name -> name),
        transactionStart,
        statementStart,
        pairs(ids, Integer::longValue));
  }

  static ForwardedStatement decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    return new ForwardedStatement(
        next(in),
        next(in),
        next(in),
        next(in),
        next(in),
        next(in),
        next(in),
        nextMap(in, String.class::cast),
        next(in),
        next(in),
        nextMap(in, Long::intValue));
  }

  /**
   * The result of a statement that was not handed back.
   *
   * @param tag PostgreSQL's command tag, such as {@code UPDATE 1}; empty after an error
   * @param currentValues the values for {@code currval}, by the OIDs of their sequences
   * @param output its rows or its error, as {@link Outputs}
   */
  record Answer(String tag, Map<Integer, Long> currentValues, Bytes output) {
    Bytes encode() {
      return write(tag, pairs(currentValues, Integer::longValue), output);
    }

    static Answer decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      return new Answer(next(in), nextMap(in, Long::intValue), next(in));
    }
  }

  private static Bytes write(Object... values) {
    return ValueCodec.writeRow(new ByteWriter(), values).toBytes();
  }

  private static <K> List<?> pairs(Map<K, ?> map, Function<K, Object> toValue) {
    return map.entrySet().stream()
        .map(each -> List.of(toValue.apply(each.getKey()), each.getValue()))
        .toList();
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Both ends know the types.
  private static <T> T next(ByteReader in) {
    return (T) requireNonNull(ValueCodec.readRow(in, 1)[0]);
  }

  @SuppressWarnings("unchecked") // Both ends know the types.
  private static <S, K, V> Map<K, V> nextMap(ByteReader in, Function<S, K> toKey) {
    List<List<Object>> pairs = next(in);
    return pairs.stream()
        .collect(Collectors.toMap(pair -> toKey.apply((S) pair.get(0)), pair -> (V) pair.get(1)));
  }
}
