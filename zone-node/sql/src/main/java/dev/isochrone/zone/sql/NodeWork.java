package dev.isochrone.zone.sql;

import dev.isochrone.server.LongWork;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.sql.activity.Work;

/**
 * Reports the long work of an SQL statement, such as a pass over all rows of a table, as a task of
 * its node. {@code isochrone status} shows the progress of such tasks. A task also <b>gives
 * way</b>: it rests between its steps while the node serves requests.
 */
public record NodeWork(LongWork.Task task) implements Work {

  /**
   * Makes the long work of statements appear among the node's tasks, and makes all of the node's
   * tasks give way to SQL statements.
   */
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
