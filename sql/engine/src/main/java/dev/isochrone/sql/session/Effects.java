package dev.isochrone.sql.session;

import java.util.ArrayDeque;
import java.util.Deque;

/** What a request has done to its session, which a repeat must undo because no rollback does. */
final class Effects {
  private final Deque<Runnable> undos = new ArrayDeque<>();

  void add(Runnable undo) {
    undos.push(undo);
  }

  /** Names the present moment for {@link #undoSince}. A request begins at 0. */
  int mark() {
    return undos.size();
  }

  void undoSince(int mark) {
    while (undos.size() > mark) {
      undos.pop().run();
    }
  }

  void keepAll() {
    undos.clear();
  }
}
