package dev.isochrone.server.disk;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Binds a data directory to its server, and to its cluster once that is known. A directory of
 * another server is rejected before any other file in it is touched. In this class, "directory"
 * always means that folder on disk. Thread-safe.
 *
 * <p>The random instance id tells this directory from others that the same server may have had. A
 * server that returns with an empty disk has forgotten its Raft votes, so the cluster refuses a new
 * instance under a known name.
 *
 * <pre>
 * node.id, region, cluster.id  the owner; a controller has controller.id and cluster.name
 * instance.id                  random, drawn once
 * accepted                     yes or no: what the cluster said about this instance
 * has.logs                     yes once there are Raft logs
 * configured.node.id           only if the cluster gave another id; likewise for controllers
 * format.level                 only above level 1. Then region has a value that 0.1.0
 *                              refuses, and configured.region has the real one
 * </pre>
 */
public final class IdentityFile {
  public static final String NAME = "identity.properties";
  private static final String CLUSTER = "cluster.id";
  private static final String INSTANCE = "instance.id";
  private static final String ACCEPTED = "accepted";
  private static final String HAS_LOGS = "has.logs";
  private static final String REGION = "region";
  private static final String FORMAT_LEVEL = "format.level";
  private static final int INSTANCE_BYTES = 16;

  /** Prefix of a property's first value, with which the server is configured. */
  private static final String CONFIGURED = "configured.";

  /** What the cluster said about this directory under its server's name. */
  public enum Acceptance {
    /** Nothing yet, or the directory is of a release that noted no answer. */
    UNKNOWN,
    /** It is the directory of this server, and may vote. */
    ACCEPTED,
    /** The cluster knows the server with another directory. */
    REFUSED
  }

  private final Path file;
  private final String server;
  private Properties identity;

  private IdentityFile(Path file, String server, Properties identity) {
    this.file = file;
    this.server = server;
    this.identity = identity;
  }

  /**
   * Reads the identity of a directory, or binds a new directory to this server.
   *
   * @param server the kind of server for messages: node or controller
   * @param owner properties that the file must have
   * @param logs a subdirectory that exists only in a directory that is already in use
   * @throws IOException if the directory belongs to another server, or can't be read or written
   */
  public static IdentityFile open(Path root, String server, Map<String, String> owner, Path logs)
      throws IOException {
    Path file = Files.createDirectories(root).resolve(NAME);
    if (Files.exists(file)) {
      IdentityFile identityFile = new IdentityFile(file, server, DurableFile.readProperties(file));
      identityFile.checkReadable();
      // A property can have two values on disk. The configuration may name the first one, which
      // `change` has kept under the prefix, or else must name the present one.
      for (Map.Entry<String, String> entry : new TreeMap<>(owner).entrySet()) {
        boolean isConfigured =
            entry.getValue().equals(identityFile.identity.getProperty(CONFIGURED + entry.getKey()));
        if (!isConfigured) {
          identityFile.checkProperty(entry.getKey(), entry.getValue());
        }
      }
      return identityFile;
    } else if (Files.exists(logs)) {
      throw new IOException(
          "%s contains logs but no %s, so their owner is unknown. Restore the file, or start the %s with an empty directory and a new id."
              .formatted(root, NAME, server));
    }
    byte[] instance = new byte[INSTANCE_BYTES];
    new SecureRandom().nextBytes(instance);
    Properties properties = new Properties();
    owner.forEach(properties::setProperty);
    properties.setProperty(INSTANCE, HexFormat.of().formatHex(instance));
    IdentityFile created = new IdentityFile(file, server, new Properties());
    created.update(identity -> identity.putAll(properties));
    return created;
  }

  /** Random id of this directory, created with it: 32 lower-case hexadecimal digits. */
  public synchronized String instance() {
    return identity.getProperty(INSTANCE, "");
  }

  /** A property of the owner; it is as configured unless it was changed. */
  public synchronized String property(String key) {
    return identity.getProperty(key, "");
  }

  /** A property of the owner with its configured value. */
  public synchronized String configured(String key) {
    return identity.getProperty(CONFIGURED + key, property(key));
  }

  /**
   * Changes a property of the owner durably, and keeps its first value under the prefix {@code
   * configured.}. So the directory still opens with the configured value. An earlier release
   * refuses it, because it sees only the new value.
   */
  public synchronized void change(String key, String value) throws IOException {
    if (!value.equals(property(key))) {
      update(changed -> change(changed, key, value));
    }
  }

  /**
   * Notes durably which formats the directory may contain, so that no release starts on it that
   * can't read them. A release that knows format levels refuses a level above its newest one.
   *
   * <p>The first release, 0.1.0, knows no levels. It only compares the region in this file with the
   * region in its configuration, and shows both in its error if they differ. So this method appends
   * advice to the stored region. That makes 0.1.0 stop, and show the advice to the operator. Later
   * releases compare their configuration with {@code configured.region}, which keeps the real name.
   */
  public synchronized void raiseFormatLevel(int level) throws IOException {
    if (level > formatLevel()) {
      String region = property(REGION) + " (keep this directory, and start a later release)";
      update(changed -> {
        changed.setProperty(FORMAT_LEVEL, Integer.toString(level));
        change(changed, REGION, region);
      });
    }
  }

  private static void change(Properties identity, String key, String value) {
    identity.putIfAbsent(CONFIGURED + key, identity.getProperty(key));
    identity.setProperty(key, value);
  }

  /**
   * The highest level that {@code raiseFormatLevel} has noted; the first level if it has noted
   * none.
   */
  public synchronized int formatLevel() {
    return Integer.parseInt(
        identity.getProperty(FORMAT_LEVEL, Integer.toString(FormatLevel.FIRST)));
  }

  private void checkReadable() throws IOException {
    if (formatLevel() > FormatLevel.NEWEST) {
      throw new IOException(
          "%s has data of a later release. Keep it, and start the %s with that release."
              .formatted(file.getParent(), server));
    }
  }

  /** What the cluster said about this directory. */
  public synchronized Acceptance acceptance() {
    String answer = identity.getProperty(ACCEPTED);
    if (answer == null) {
      return Acceptance.UNKNOWN;
    }
    return answer.equals("yes") ? Acceptance.ACCEPTED : Acceptance.REFUSED;
  }

  /**
   * Notes durably that this cluster accepted the directory, and binds the directory to it.
   *
   * @throws IOException if it is bound to another cluster or can't be written
   */
  public synchronized void accept(ClusterId cluster) throws IOException {
    if (identity.containsKey(CLUSTER)) {
      checkProperty(CLUSTER, cluster.hex());
    }
    update(changed -> {
      changed.setProperty(CLUSTER, cluster.hex());
      changed.setProperty(ACCEPTED, "yes");
    });
  }

  /** Notes durably that the directory was accepted, before there is a cluster to bind it to. */
  public synchronized void accept() throws IOException {
    note(ACCEPTED, "yes");
  }

  /** Notes durably that the cluster refused the directory. */
  public synchronized void refuse() throws IOException {
    note(ACCEPTED, "no");
  }

  /** Whether {@link #noteLogs} was called. */
  public synchronized boolean hasLogs() {
    return identity.containsKey(HAS_LOGS);
  }

  /** Notes durably that the directory has logs, so that their loss is noticed. */
  public synchronized void noteLogs() throws IOException {
    note(HAS_LOGS, "yes");
  }

  /** Sets a property durably. The property must be one that earlier releases may safely ignore. */
  public synchronized void note(String key, String value) throws IOException {
    update(changed -> changed.setProperty(key, value));
  }

  /** The cluster that the directory is bound to; empty before {@link #bind}. */
  public synchronized Optional<ClusterId> cluster() {
    return Optional.ofNullable(identity.getProperty(CLUSTER)).map(ClusterId::new);
  }

  /**
   * Binds the directory to this cluster.
   *
   * @throws IOException if it is bound to another cluster or can't be written
   */
  public synchronized void bind(ClusterId cluster) throws IOException {
    if (identity.containsKey(CLUSTER)) {
      checkProperty(CLUSTER, cluster.hex());
    } else {
      note(CLUSTER, cluster.hex());
    }
  }

  private void checkProperty(String key, String expected) throws IOException {
    String actual = identity.getProperty(key);
    if (!expected.equals(actual)) {
      throw new IOException(
          "%s has %s = %s, but this %s is configured with %s. Give the %s its own data directory."
              .formatted(
                  file,
                  key,
                  key.equals(REGION) ? configured(key) : actual,
                  server,
                  expected,
                  server));
    }
  }

  /** Changes nothing if the file can't be written, so that the caller may try again. */
  private void update(Consumer<Properties> change) throws IOException {
    Properties next = new Properties();
    next.putAll(identity);
    change.accept(next);
    if (!next.equals(identity)) {
      DurableFile.replace(
          file, next, "Binds this directory to its " + server + ". Not to be copied or edited.");
      identity = next;
    }
  }
}
