package dev.isochrone.chaos.world.cluster;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.chaos.world.machine.Program;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * Runs tasks at the same time, because a waiting cluster costs a simulation as much as a busy one.
 */
public final class Together {
  private Together() {}

  /** Gives each element a thread, and returns when all have ended. */
  public static <T> void forEach(List<T> elements, Consumer<T> action) {
    CountDownLatch running = new CountDownLatch(elements.size());
    for (T element : elements) {
      Thread _ =
          Program.current()
              .start(
                  "task",
                  () -> {
                    action.accept(element);
                    running.countDown();
                  });
    }
    Uninterruptibles.awaitUninterruptibly(running);
  }
}
