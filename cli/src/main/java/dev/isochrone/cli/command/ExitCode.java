package dev.isochrone.cli.command;

import dev.isochrone.model.refusal.RefusalKind;

/** The exit codes of all commands. Scripts rely on them, so a number never changes its meaning. */
public enum ExitCode {
  DONE(0),
  /**
   * The command ran, but its answer is negative: for example, the row does not exist, or a check
   * has found a problem.
   */
  NEGATIVE(1),
  /**
   * The command line or the input is invalid, or the output can't be written. A retry does not
   * help.
   */
  INPUT(2),
  /**
   * The request was refused for now, or a part of the cluster did not respond. A retry can succeed.
   */
  LATER(3),
  /** The row has changed, so the caller must read it again before a retry. */
  READ_AGAIN(4),
  /** The outcome is unknown: the write may have been applied. */
  UNKNOWN(5),
  /** An internal error, or a server has stopped after an unrecoverable error. */
  DEFECT(70),
  /** What a shell reports of a program that SIGPIPE has ended. */
  READER_GONE(141);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Returns the exit code for a refusal of this kind. */
  public static ExitCode of(RefusalKind kind) {
    return switch (kind) {
      case NEVER -> INPUT;
      case LATER, ELSEWHERE -> LATER;
      case READ_AGAIN -> READ_AGAIN;
      case UNKNOWN -> UNKNOWN;
    };
  }
}
