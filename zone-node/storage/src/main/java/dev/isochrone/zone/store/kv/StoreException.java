package dev.isochrone.zone.store.kv;

import com.google.common.base.Throwables;
import dev.isochrone.model.bytes.FormatException;
import java.io.EOFException;
import java.io.IOException;

/**
 * A store can't do what was requested. {@code INSTALLING} and {@code BUSY} are temporary. Any other
 * problem of an open store is final: its replica stops and does not retry. The message names the
 * store but never contains user data.
 */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  public enum Problem {
    /** The content is not what was written. */
    DAMAGED,
    /**
     * All blocks of the runs are intact, but they do not match the digest, the sum of checksums
     * that the partition expects.
     */
    MISMATCH,
    /** Written by a newer release. */
    NEWER_FORMAT,
    /** A read failed, or a write could not be made durable. */
    IO,
    /** The JVM lacks an option that the engine needs, or the node lacks a key of the store. */
    SETTING,
    /** The store is closed, or an earlier failure stopped it. */
    CLOSED,
    /** The content is being replaced and can't be read until that is finished. */
    INSTALLING,
    /** The operation timed out; a retry may succeed. */
    BUSY
  }

  private final Problem problem;

  public StoreException(Problem problem, String description) {
    super(problem + ": " + description);
    this.problem = problem;
  }

  public StoreException(Problem problem, String description, Throwable cause) {
    super(problem + ": " + description, cause);
    this.problem = problem;
  }

  /** Creates the exception for a value that can't be decoded. */
  public static StoreException damaged(ColumnFamily family, FormatException why) {
    Problem problem =
        why.problem() == FormatException.Problem.NEWER_FORMAT
            ? Problem.NEWER_FORMAT
            : Problem.DAMAGED;
    return new StoreException(problem, "store " + family.storeName(), why);
  }

  /** Creates the exception for content that contradicts itself or is incomplete. */
  public static StoreException damaged(ColumnFamily family, String description) {
    return new StoreException(Problem.DAMAGED, "store " + family.storeName() + ": " + description);
  }

  public Problem problem() {
    return problem;
  }

  /**
   * Whether the operating system refused a call, for instance because the disk is full. Such a
   * failure says nothing about the content.
   */
  public boolean isDiskError() {
    return problem == Problem.IO
        && Throwables.getCausalChain(this).stream()
            .anyMatch(cause -> cause instanceof IOException && !(cause instanceof EOFException));
  }

  /** Whether the content is wrong: it fails a check, or the engine can't make sense of it. */
  public boolean isDamage() {
    return problem == Problem.DAMAGED
        || problem == Problem.MISMATCH
        || (problem == Problem.IO && !isDiskError());
  }

  public void throwUnlessDamage() {
    if (!isDamage()) {
      throw this;
    }
  }
}
