package dev.isochrone.chaos.world.machine;

import dev.isochrone.chaos.world.kernel.SimulatedProcess;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One run of a program on a machine, until it is killed. */
public final class Program extends SimulatedProcess {
  private final Machine machine;
  private final Disk disk;
  private final Set<Runnable> onEnd = new LinkedHashSet<>();

  Program(Machine machine) {
    super(machine.network().scheduler(), machine.toString());
    this.machine = machine;
    this.disk = machine.disk();
  }

  /** The program of the calling thread. */
  public static Program current() {
    return (Program) SimulatedProcess.current();
  }

  public Machine machine() {
    return machine;
  }

  /** The disk as this program sees it: closed once the program has ended. */
  public Disk disk() {
    return disk;
  }

  @Override
  public long millis() {
    return super.millis() + machine.clockOffsetMillis();
  }

  /** Adds what the operating system does when this program ends. It must not wait. */
  void onEnd(Runnable cleanUp) {
    onEnd.add(cleanUp);
  }

  void cancelOnEnd(Runnable cleanUp) {
    onEnd.remove(cleanUp);
  }

  void end() {
    killThreads();
    List.copyOf(onEnd).forEach(Runnable::run);
  }
}
