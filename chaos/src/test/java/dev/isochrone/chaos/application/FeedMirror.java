package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.Feed;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A copy of a table that only its feed fills. It checks each change against the last one. */
final class FeedMirror {
  private final Map<Key, RowChange> last = new HashMap<>();
  private final Feed feed;
  private HlcTimestamp resolved = HlcTimestamp.MIN;

  FeedMirror(Table table, FeedScope scope, HlcTimestamp start)
      throws RefusedException, InterruptedException {
    feed = table.watch(scope, FeedStart.after(start));
  }

  /** Reads small pages up to a moment, and returns the number of their changes. */
  int advanceTo(HlcTimestamp end) {
    AtomicInteger count = new AtomicInteger();
    Cluster.eagerly()
        .until(() -> {
          FeedPage page = feed.next(7);
          assertThat(page.changes()).hasSizeLessThanOrEqualTo(7);
          page.changes().forEach(this::apply);
          count.addAndGet(page.changes().size());
          resolved = page.isResolved() ? page.upTo() : resolved;
          return page.upTo().isAfter(end);
        });
    return count.get();
  }

  private void apply(RowChange change) {
    Optional<RowChange> before = Optional.ofNullable(last.put(change.key(), change));
    assertThat(change.before()).isEqualTo(before.flatMap(RowChange::after));
    assertThat(change.time()).isGreaterThan(resolved);
    before.ifPresent(old -> assertThat(change.version()).isGreaterThan(old.version()));
  }

  /** Each row's key, with its text in a column. */
  List<String> rows(String column) {
    return last.values().stream()
        .flatMap(row ->
            row.after().map(it -> KeyText.format(row.key()) + " " + it.getString(column)).stream())
        .toList();
  }
}
