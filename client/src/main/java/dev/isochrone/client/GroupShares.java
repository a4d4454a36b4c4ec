package dev.isochrone.client;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides which shards of a consumer group one member takes. The members of a group read one feed
 * together, which is divided into numbered <b>shards</b> for that. Not thread-safe.
 *
 * <p>Each member has a row, and shows that it lives by rewriting that row. It counts as silent once
 * this member has seen the same version of that row for {@code SILENCE_MAX}, so no clocks are
 * compared. The shards are dealt out in turn to the living members, in the order of their keys.
 * Members can disagree for a moment, so that two take the same shard; then only one of them can
 * commit a batch.
 */
final class GroupShares {
  static final Duration SILENCE_MAX = Duration.ofSeconds(6);

  /**
   * A member's last sign of life: the version of its row, and when it counts as silent without a
   * newer one.
   */
  private record Sign(Version version, TimeLimit expiry) {}

  private final Key self;
  private final int shards;
  private final Ticker ticker;
  private Map<Key, Sign> signs = Map.of();

  GroupShares(Key self, int shards, Ticker ticker) {
    this.self = self;
    this.shards = shards;
    this.ticker = ticker;
  }

  /**
   * What follows from one look at the members.
   *
   * @param shards those that this member takes
   * @param silent the members that have stopped, whose rows the caller deletes
   */
  record Share(Set<Integer> shards, List<Key> silent) {}

  /** Takes the versions of the members' rows, in the order of their keys. */
  Share update(Map<Key, Version> members) {
    Map<Key, Sign> next = new HashMap<>();
    List<Key> living = new ArrayList<>();
    List<Key> silent = new ArrayList<>();
    members.forEach((member, version) -> {
      Sign known = signs.get(member);
      Sign sign =
          known != null && known.version.equals(version)
              ? known
              : new Sign(version, TimeLimit.in(SILENCE_MAX, ticker));
      next.put(member, sign);
      (sign.expiry.isExpired() ? silent : living).add(member);
    });
    signs = next;
    return new Share(
        IntStream.range(0, living.isEmpty() ? 0 : shards)
            .filter(shard -> living.get(shard % living.size()).equals(self))
            .boxed()
            .collect(Collectors.toSet()),
        silent);
  }
}
