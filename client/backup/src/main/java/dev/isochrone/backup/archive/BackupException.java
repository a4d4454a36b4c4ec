package dev.isochrone.backup.archive;

import java.io.IOException;

/**
 * A backup can't be used as asked, however often that is tried. The message names the next step.
 */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1;

  public BackupException(String message) {
    super(message);
  }
}
