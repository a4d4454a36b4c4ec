package dev.isochrone.server.directory;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.Difference;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.model.LastResult;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Keeps the directories that a controller has sent recently, and turns a new one into a difference
 * from one of them: docs/adr/0099. Thread-safe.
 */
public final class SentDirectories {
  /** The limit of each cache. It holds two of the largest directories. */
  private static final long BYTES_MAX = 64 << 20;

  /** Every node fetches the directory once a minute. */
  private static final Duration KEPT = Duration.ofMinutes(2);

  /** The digests of two answers. */
  private record Step(ByteString from, ByteString to) {}

  private final Cache<ByteString, ByteString> answers = cache(ByteString::size);

  private final Function<FetchAnswer, ReceivedDirectory> encoded =
      new LastResult<>(ReceivedDirectory::of);

  /** Most nodes of a region take the same step. */
  private final Cache<Step, Difference> differences = cache(Difference::getSerializedSize);

  /**
   * Returns the answer as a difference, if the caller's last one is known and that is shorter.
   *
   * @param known the digest of the caller's last answer
   */
  public FetchAnswer shorten(FetchAnswer answer, ByteString known) {
    if (!answer.hasDirectory()) {
      return answer;
    }
    ByteString earlier = answers.getIfPresent(known);
    ReceivedDirectory whole = encoded.apply(answer);
    ByteString later = whole.bytes();
    Step step = new Step(known, whole.digest());
    answers.put(step.to(), later);
    if (earlier == null) {
      return answer;
    }
    Difference difference = differences.get(step, unused -> Differences.between(earlier, later));
    return difference.getSerializedSize() < later.size()
        ? FetchAnswer.newBuilder().setDifference(difference).build()
        : answer;
  }

  private static <K, V> Cache<K, V> cache(ToIntFunction<V> bytes) {
    return Caffeine.newBuilder()
        .expireAfterAccess(KEPT)
        .maximumWeight(BYTES_MAX)
        .<K, V>weigher((key, value) -> bytes.applyAsInt(value))
        .build();
  }
}
