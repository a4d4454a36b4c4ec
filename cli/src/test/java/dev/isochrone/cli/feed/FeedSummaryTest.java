package dev.isochrone.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.AnswerHeader;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FeedSummaryTest {
  private static final Region EU = new Region("eu-west");

  private long millis = 1_000;

  @Test
  void add_pagesOfTwoPeriods_describesEachAlone() {
    FeedSummary summary = new FeedSummary(() -> millis);

    assertThat(summary.add(page(1_000, 45, 7))).isEmpty();
    assertThat(summary.add(page(11_000, 5, 90)).orElseThrow().toText())
        .containsExactly("5 changes/s; delay p50 7 ms, p99 90 ms");
    assertThat(summary.add(page(21_000, 10, 3)).orElseThrow().toText())
        .containsExactly("1 changes/s; delay p50 3 ms, p99 3 ms");
  }

  private FeedPage page(long arrivalMillis, int changes, long delayMillis) {
    millis = arrivalMillis;
    HlcTimestamp time = HlcTimestamp.of(arrivalMillis - delayMillis, 0);
    var version = new Version(1, new Stamp(time, new Origin(1)));
    var change = new RowChange(Key.of("a"), Optional.empty(), Optional.empty(), version, time, EU);
    return new FeedPage(
        Collections.nCopies(changes, change),
        Bytes.EMPTY,
        time,
        /* isResolved= */ false,
        new AnswerHeader.Served(EU, new NodeId("a")));
  }
}
