package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * The states of all state machines of a shared log, each at its own position. Its position is the
 * lowest of them: the log continues there, and state machines that are further skip what they have.
 */
final class SharedState implements StateSource {
  private final List<StateSource> parts;

  private SharedState(List<StateSource> parts) {
    this.parts = parts;
  }

  /** Gets the state of one state machine. */
  @FunctionalInterface
  interface Getter {
    StateSource get(SharedMember<?> member) throws IOException;
  }

  /** Gets all states, or none if one is not available. */
  static SharedState of(Collection<SharedMember<?>> members, Getter getter) throws IOException {
    List<StateSource> parts = new ArrayList<>();
    SharedState all = new SharedState(parts);
    try {
      for (SharedMember<?> member : members) {
        parts.add(getter.get(member));
      }
      return all;
    } catch (IOException | RuntimeException e) {
      // The next attempt continues with what was fetched, unless that fills the disk.
      if (e instanceof FileSystemException) {
        all.discard();
      }
      all.close();
      throw e;
    }
  }

  /** The states, in the order of the state machines. */
  List<StateSource> parts() {
    return parts;
  }

  @Override
  public LogPosition position() {
    return Collections.min(positions());
  }

  @Override
  public List<LogPosition> positions() {
    return parts.stream().map(StateSource::position).toList();
  }

  @Override
  public void persist() throws IOException {
    try {
      for (StateSource part : parts) {
        part.persist();
      }
    } catch (FileSystemException e) {
      discard();
      throw e;
    }
  }

  @Override
  public void discard() throws IOException {
    for (StateSource part : parts) {
      part.discard();
    }
  }

  @Override
  public void onInstalled() throws IOException {
    for (StateSource part : parts) {
      part.onInstalled();
    }
  }

  @Override
  public InputStream open() {
    throw new UnsupportedOperationException("read the parts: each has its own position and format");
  }

  @Override
  public void close() throws IOException {
    for (StateSource part : parts) {
      part.close();
    }
  }
}
