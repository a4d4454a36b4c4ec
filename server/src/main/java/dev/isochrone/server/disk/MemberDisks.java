package dev.isochrone.server.disk;

import dev.isochrone.model.NodeId;
import dev.isochrone.server.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/**
 * A register of the data directories of the other members of this server's Raft groups. It keeps
 * the first directory that each member has registered, permanently, so that a member which returns
 * with another disk is recognised. Such a member has forgotten its votes and its log, and must not
 * take part under its old name.
 *
 * <p>A server creates its register at its first start. If the file is missing later, no member is
 * accepted: a new register would be younger than this server's logs, and could not know the
 * members' first disks. Thread-safe.
 */
public final class MemberDisks {
  private final Path file;

  /**
   * Creates the register of a data directory.
   *
   * @param root the data directory
   */
  public MemberDisks(Path root) {
    this.file = root.resolve("members.properties");
  }

  /** Creates an empty register if there is none. */
  public synchronized void create() throws IOException {
    if (!Files.exists(file)) {
      write(new Properties());
    }
  }

  /**
   * Whether this is the data directory of the member. The first one is noted durably.
   *
   * @param instance the id of the data directory
   * @throws IOException the register can't be read or written
   */
  public synchronized boolean register(NodeId member, String instance) throws IOException {
    if (!Files.exists(file)) {
      return false;
    }
    Properties disks = DurableFile.readProperties(file);
    String known = disks.getProperty(member.name());
    if (known == null) {
      disks.setProperty(member.name(), instance);
      write(disks);
      return true;
    }
    return known.equals(instance);
  }

  /**
   * Calls {@code register} on a thread of its own, for callers that must not wait for the disk. A
   * thread for each call is enough, because members register only before their first start.
   */
  public CompletableFuture<Boolean> registerAsync(NodeId member, String instance) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Threads.daemon(
            "register-member",
            () -> {
              try {
                result.complete(register(member, instance));
              } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
              }
            })
        .start();
    return result;
  }

  private void write(Properties disks) throws IOException {
    DurableFile.replace(
        file, disks, "The data directories of the other members. Not to be copied or edited.");
  }
}
