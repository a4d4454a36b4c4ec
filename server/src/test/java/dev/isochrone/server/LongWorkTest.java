package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.wire.cluster.WorkStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongWorkTest {
  private long nanos;
  private long requests;
  private final List<Duration> rests = new ArrayList<>();
  private final LongWork work = new LongWork(() -> nanos, this::rest);

  LongWorkTest() {
    work.giveWayTo(() -> requests);
  }

  @Test
  void giveWay_restsAsLongAsTheStepTook_onlyAfterRequests() {
    LongWork.Task task = work.begin("index build", "rows", 7);
    task.expect(100);

    step(task, 30, 0);
    step(task, 20, 5);
    step(task, 10, 1);
    step(task, 40, 0);
    step(task, 900, 1);

    assertThat(rests)
        .containsExactly(Duration.ofMillis(20), Duration.ofMillis(10), LongWork.REST_MAX);
    assertThat(work.list())
        .containsExactly(
            new WorkStatus(
                "index build",
                5,
                100,
                "rows",
                Duration.ofMillis(1_130),
                Duration.ofMillis(130),
                7));
  }

  @Test
  void begin_withoutProgress_isListedFromASecondOnUntilItIsClosed() {
    LongWork.Task first = work.begin("erasure", "keys", 1);
    LongWork.Task second = work.begin("erasure", "keys", 2);
    assertThat(work.list()).isEmpty();

    nanos += Duration.ofHours(1).toNanos();
    first.close();
    assertThat(work.list()).map(WorkStatus::pid).containsExactly(2);

    second.close();
    assertThat(work.list()).isEmpty();
  }

  @Test
  void resume_afterPauses_isHiddenAndThenCountsAnew() {
    work.resume("copy", "rows").add(2);
    nanos += LongWork.LISTED_FOR.toNanos() + 1;
    assertThat(work.list()).isEmpty();

    work.resume("copy", "rows").add(3);
    assertThat(work.list()).map(WorkStatus::progress).containsExactly("5 rows");

    nanos += LongWork.KEPT_FOR.toNanos() + 1;
    work.resume("copy", "rows").add(1);
    assertThat(work.list()).map(WorkStatus::progress).containsExactly("1 rows");
  }

  private void step(LongWork.Task task, long millis, int answered) {
    nanos += Duration.ofMillis(millis).toNanos();
    requests += answered;
    task.add(1);
    task.giveWay();
  }

  private void rest(long restNanos) {
    rests.add(Duration.ofNanos(restNanos));
    nanos += restNanos;
  }
}
