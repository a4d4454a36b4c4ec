package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;

/**
 * The answer to the opening of a client session. A client numbers its writes within such a session,
 * so that a write that it repeats is applied only once.
 *
 * @param header names the serving region as home, with epoch 0, because a session has no home
 * @param session the session id; never 0
 * @param opened the opening time; like the id it is part of every {@link SessionSequence} of the
 *     session
 */
public record OpenedSession(AnswerHeader header, long session, HlcTimestamp opened) {
  public OpenedSession {
    if (session == 0) {
      throw new IllegalArgumentException("the session id is 0");
    }
  }
}
