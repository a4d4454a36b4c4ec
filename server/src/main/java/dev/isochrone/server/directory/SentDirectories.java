package dev.isochrone.server.directory;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.Difference;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.TableDelta;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Shortens a controller's answers to nodes that fetch the directory. It keeps what the controller
 * has sent recently, and a request names what its node has, by digests. An answer has three parts:
 *
 * <ul>
 *   <li>The tables travel as a delta: only those that have changed.
 *   <li>The <b>annex</b>, a {@link DirectoryAnnex}, has the other large parts, such as moved homes
 *       and the access policy. It travels only if it has changed.
 *   <li>The rest, the <b>core</b>, travels as {@link Differences} of bytes.
 * </ul>
 *
 * <p>A node whose last answer is no longer known gets everything. The fields that are functions
 * remember their last result, because many nodes fetch the same directory. Thread-safe.
 */
public final class SentDirectories {
  /** The limit of each cache. It holds two of the largest directories. */
  private static final long BYTES_MAX = 64 << 20;

  /** How long an unused entry is kept. Every node fetches the directory at least once a minute. */
  private static final Duration KEPT = Duration.ofMinutes(2);

  /** A server that has missed more changes of tables gets all tables. */
  private static final int TABLE_SETS_MAX = 256;

  /** The digests of two answers. */
  private record Step(ByteString from, ByteString to) {}

  /** The encoded answers and annexes that were sent recently, by their digests. */
  private final Cache<ByteString, ByteString> answers = cache(ByteString::size);

  private final Function<FetchAnswer, ReceivedDirectory> encoded =
      new LastResult<>(ReceivedDirectory::of);

  /** Differences are cached, because most nodes of a region take the same step. */
  private final Cache<Step, Difference> differences = cache(Difference::getSerializedSize);

  private final Function<FetchedDirectory, FetchAnswer> withTables =
      new LastResult<>(FetchedDirectoryWire::toProto);
  private final Function<FetchedDirectory, FetchAnswer> cores =
      new LastResult<>(FetchedDirectoryWire::coreToProto);
  private final Function<FetchedDirectory, FetchAnswer> annexes =
      LastResult.dependingOn(FetchedDirectory::annex, copy -> copy.annex().toProto());
  private final Function<FetchAnswer, ReceivedDirectory> encodedAnnexes =
      new LastResult<>(ReceivedDirectory::of);

  /**
   * The sets of tables that were sent, by their checksums. Unlike Caffeine, this cache always
   * admits the newest entry.
   */
  private final Map<Long, Collection<TableSpec>> tableSets =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumSize(TABLE_SETS_MAX)
          .expireAfterAccess(KEPT)
          .<Long, Collection<TableSpec>>build()
          .asMap();

  /** The shortest form of a directory that the caller understands. */
  public FetchAnswer answer(FetchedDirectory copy, FetchRequest request) {
    if (!request.hasKnownTables()) {
      // This caller takes no delta of tables, so it gets them within the answer.
      return shorten(withTables.apply(copy), request.getKnownDigest());
    }
    FetchAnswer.Builder answer =
        shorten(cores.apply(copy), request.getKnownDigest()).toBuilder()
            .setTables(
                changes(copy.tableSet(), request.getKnownTables(), request.getKnownGlobal()));
    FetchAnswer annex = annexes.apply(copy);
    ReceivedDirectory whole = encodedAnnexes.apply(annex);
    if (whole.digest().equals(request.getKnownAnnex())) {
      answers.put(whole.digest(), whole.bytes()); // The next difference starts from it.
    } else {
      answer.setAnnex(shorten(annex, whole, request.getKnownAnnex()));
    }
    return answer.build();
  }

  /** What a caller lacks whose tables have this checksum and version. */
  public TableDelta changes(TableSet tables, long knownChecksum, long knownVersion) {
    tableSets.put(TableSetWire.checksum(tables), tables.byName().values());
    Collection<TableSpec> known = tableSets.get(knownChecksum);
    return known == null
        ? TableSetWire.since(0, List.of(), tables)
        : TableSetWire.since(knownVersion, known, tables);
  }

  /**
   * Returns the answer as a difference, if the caller's last one is known and that is shorter.
   *
   * @param known the digest of the caller's last answer
   */
  FetchAnswer shorten(FetchAnswer answer, ByteString known) {
    return shorten(answer, encoded.apply(answer), known);
  }

  private FetchAnswer shorten(FetchAnswer answer, ReceivedDirectory whole, ByteString known) {
    ByteString earlier = answers.getIfPresent(known);
    ByteString later = whole.bytes();
    Step step = new Step(known, whole.digest());
    answers.put(step.to(), later);
    if (earlier == null) {
      return answer;
    }
    Difference difference = differences.get(step, _ -> Differences.between(earlier, whole));
    return difference.getSerializedSize() < later.size()
        ? FetchAnswer.newBuilder().setDifference(difference).build()
        : answer;
  }

  private static <K, V> Cache<K, V> cache(ToIntFunction<V> bytes) {
    return Caffeine.newBuilder()
        .expireAfterAccess(KEPT)
        .maximumWeight(BYTES_MAX)
        .executor(Runnable::run)
        .<K, V>weigher((key, value) -> bytes.applyAsInt(value))
        .build();
  }
}
