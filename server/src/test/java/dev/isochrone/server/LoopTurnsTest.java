package dev.isochrone.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoopTurnsTest {
  private final List<String> events = new ArrayList<>();
  private final LoopTurns turns =
      new LoopTurns(work -> {
        events.add("begin");
        work.run();
        events.add("end");
      });

  @Test
  void execute_onEventLoop_runsTheTasksOfEachTurnTogether() throws Exception {
    EventLoopGroup loops = LimitedSockets.newLoops("turns");
    try {
      ExecutorService loop = loops.next();
      runTurn(loop, "a", "b");
      runTurn(loop, "c");
    } finally {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    assertThat(events).containsExactly("begin", "a", "b", "end", "begin", "c", "end");
  }

  @Test
  void execute_onOtherThread_runsAtOnce() {
    turns.execute(() -> events.add("a"));

    assertThat(events).containsExactly("a");
  }

  private void runTurn(ExecutorService loop, String... names) throws Exception {
    loop.submit(() -> List.of(names).forEach(name -> turns.execute(() -> events.add(name)))).get();
    loop.submit(() -> {}).get(); // Runs after the turn's tasks.
  }
}
