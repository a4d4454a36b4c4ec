package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.RunningWork;
import java.time.Duration;

/**
 * Long work on a node, such as a copy or an index build. Its texts have no keys or values of rows.
 *
 * @param total an estimate; 0 if there is none
 * @param unit what the numbers count, in the plural
 * @param rested the part of {@code lasted} in which it has given way to requests
 * @param pid the SQL session that runs it; 0 if there is none
 */
public record WorkStatus(
    String what, long done, long total, String unit, Duration lasted, Duration rested, int pid) {

  /** For example "500 of about 2000 rows". */
  public String progress() {
    return done + (total > done ? " of about " + total : "") + " " + unit;
  }

  RunningWork toProto() {
    return RunningWork.newBuilder()
        .setWhat(what)
        .setDone(done)
        .setTotal(total)
        .setUnit(unit)
        .setLastedMillis(lasted.toMillis())
        .setRestedMillis(rested.toMillis())
        .setPid(pid)
        .build();
  }

  static WorkStatus read(RunningWork work) {
    return new WorkStatus(
        work.getWhat(),
        work.getDone(),
        work.getTotal(),
        work.getUnit(),
        Duration.ofMillis(Math.max(0, work.getLastedMillis())),
        Duration.ofMillis(Math.max(0, work.getRestedMillis())),
        work.getPid());
  }
}
