package dev.isochrone.cli.feed;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.feed.DebeziumEnvelope.Omitted;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.GroupMember;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transit;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.home.ScopePaths;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code isochrone feed run}: a <b>sink</b>, which sends a table's feed to Kafka. It reads as a
 * member of a <b>group</b>, a named consumer whose position the cluster stores.
 */
@Command(
    name = "run",
    description = {
      "Joins a group and sends its changes to Kafka, until Ctrl-C.",
      "Records are keyed by row, have Debezium's envelope, and arrive at least once. A second sink of the group replaces the first."
    },
    footer = "  isochrone feed run mailer --to kafka://localhost:9092/orders")
final class SinkCommand extends FollowingCommand {
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /**
   * After so many attempts to send an oversized change, the sink reads the batch again, because the
   * group's position may have been reset meanwhile.
   */
  private static final int OVERSIZED_ATTEMPTS_MAX = 120;

  @Parameters(paramLabel = "NAME", description = "The group, from 'isochrone feed create'.")
  private String name = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "ADDRESS",
      description = "kafka://HOST:PORT,HOST:PORT/TOPIC (default topic: isochrone.NAMESPACE.TABLE).")
  private String address = "";

  @Option(
      names = "--kafka-config",
      paramLabel = "FILE",
      description = "Properties of Kafka's producer, as for TLS and SASL.")
  private @Nullable Path settings;

  @Option(
      names = "--schemas",
      description = "Add Kafka Connect's schemas, which Debezium's transformations need.")
  private boolean hasSchemas;

  @Option(
      names = "--omit-oversized",
      description =
          "If the topic refuses a record for its size, send it without the old row, or with only the key, and mark it (default: wait).")
  private boolean canOmit;

  private long sent;

  @Override
  void follow(IsochroneClient client) throws Exception {
    Properties given = readSettings();
    KafkaSink.Target target = Inputs.parse("--to: ", () -> KafkaSink.Target.of(address, given));
    try (GroupMember member = client.feedGroups().join(name);
        KafkaSink sink =
            new KafkaSink(
                target,
                "isochrone-" + client.directory().cluster().id().hex() + "-" + name,
                envelope(client, member.definition(), target),
                PhysicalClock.system())) {
      report(
          "sending the changes of %s to the topic %s; 'isochrone feed list' shows the lag"
              .formatted(member.definition().table(), sink.topic()));
      while (wanted() > 0) {
        // After a refusal that may end by itself, emptyIfTransient prints it and returns empty.
        if (emptyIfTransient(() -> Optional.of(forward(client, member, sink))).isEmpty()) {
          LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
      }
      output.print(new CommandOutput().add("sent", "changes", sent));
    }
  }

  /**
   * Sends the group's next batch to Kafka, and then commits its position. Returns whether the
   * position has advanced.
   */
  private boolean forward(IsochroneClient client, GroupMember member, KafkaSink sink)
      throws RefusedException, InterruptedException, InputException {
    // The brokers fence a sink when a newer one connects, but also after a transaction that took
    // too long. Only another member in the group shows that a newer sink is the cause.
    if (sink.isFenced() && !member.isAlone()) {
      throw new InputException("another sink has taken over this group; run only one");
    }
    // Connecting makes this sink the only one that can write to Kafka for its group.
    sink.connect(); // Before the position is read, so that no earlier sink can still pass it.
    Optional<GroupMember.Batch> batch = member.poll();
    if (batch.isEmpty()) {
      return false;
    }
    List<RowChange> changes = batch.get().page().changes();
    sink.followColumns(client, changes);
    if (!send(sink, changes)) {
      return false;
    }
    boolean isCommitted = batch.get().commit();
    sent += changes.size();
    count(changes.size());
    return isCommitted;
  }

  /**
   * Returns whether all changes have arrived. Only the brokers know what is too large once it is
   * compressed, so the sink finds such a change by halving the batch.
   */
  private boolean send(KafkaSink sink, List<RowChange> changes)
      throws RefusedException, InterruptedException, InputException {
    if (sink.send(changes, Omitted.NOTHING)) {
      return true;
    }
    int half = changes.size() / 2;
    return half == 0
        ? sendOversized(sink, changes.get(0))
        : send(sink, changes.subList(0, half)) && send(sink, changes.subList(half, changes.size()));
  }

  private boolean sendOversized(KafkaSink sink, RowChange change)
      throws RefusedException, InterruptedException, InputException {
    List<RowChange> alone = List.of(change);
    String problem =
        "the change with version %s is too large for the topic %s"
            .formatted(change.version(), sink.topic());
    if (canOmit && (sink.send(alone, Omitted.BEFORE) || sink.send(alone, Omitted.BOTH))) {
      report("warning: " + problem + ", so its record has source.omitted");
      return true;
    }
    report(
        "waiting: %s; raise its max.message.bytes to %s, check max.request.size in --kafka-config, or use --omit-oversized"
            .formatted(problem, KafkaSink.REQUEST_BYTES_MAX));
    for (int attempt = 0; attempt < OVERSIZED_ATTEMPTS_MAX && wanted() > 0; attempt++) {
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      if (sink.send(alone, Omitted.NOTHING)) {
        return true;
      }
    }
    return false;
  }

  private void report(String line) {
    err().println(line);
    err().flush();
  }

  private DebeziumEnvelope envelope(
      IsochroneClient client, GroupRows.Definition feed, KafkaSink.Target target)
      throws RefusedException, InputException {
    TableName name = client.table(feed.table().toString()).name();
    Directory directory = client.directory();
    TableSpec table = directory.table(name).orElseThrow();
    // This process carries the rows, so it must run inside each of their residency domains.
    Set<DomainName> domains =
        feed.scope()
            .domain()
            .map(Set::of)
            .orElseGet(() ->
                table.placement().isResidentByHome()
                    ? new ScopePaths(directory, table)
                        .findDomains(feed.scope().prefix().orElseThrow())
                    : table.placement().domains());
    for (DomainName domain : domains) {
      Optional<String> problem = Transit.check(client, directory, domain);
      if (problem.isPresent()) {
        throw new InputException(problem.get());
      }
    }
    String topic = target.topic().orElse("isochrone." + name); // As Debezium names it.
    return new DebeziumEnvelope(directory.cluster().name(), topic, table, hasSchemas);
  }

  private Properties readSettings() throws IOException {
    Properties properties = new Properties();
    if (settings != null) {
      String text = new String(Files.readAllBytes(settings), StandardCharsets.UTF_8);
      if (text.contains("\uFFFD") || text.contains("\0")) {
        throw new IOException(settings + " is not in UTF-8");
      }
      properties.load(new StringReader(text.startsWith("\uFEFF") ? text.substring(1) : text));
    }
    return properties;
  }
}
