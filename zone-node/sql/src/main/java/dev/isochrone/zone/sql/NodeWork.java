package dev.isochrone.zone.sql;

import dev.isochrone.server.LongWork;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.activity.Work;

/** The long work of a statement, as a task of its node. */
public record NodeWork(LongWork.Task task) implements Work {

  /** Lets the node list the work of statements, and lets all its work give way to statements. */
  public static void connect(NodeActivity activity, LongWork work) {
    activity.listWorkIn((what, pid) -> new NodeWork(work.begin(what, "rows", pid)));
    work.giveWayTo(activity::calls);
  }

  @Override
  public void add(long rows) {
    task.add(rows);
  }

  @Override
  public void expect(long rows) {
    task.expect(rows);
  }

  @Override
  public void giveWay() {
    task.giveWay();
  }

  @Override
  public void close() {
    task.close();
  }
}
