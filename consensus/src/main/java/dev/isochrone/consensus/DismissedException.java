package dev.isochrone.consensus;

/**
 * A member has stopped because its group does not include it. Nothing has failed: it may start with
 * the same files, and wait to be added again.
 */
public final class DismissedException extends Exception {
  private static final long serialVersionUID = 1;

  public DismissedException(GroupId group) {
    super("this server is not a member of " + group);
  }
}
