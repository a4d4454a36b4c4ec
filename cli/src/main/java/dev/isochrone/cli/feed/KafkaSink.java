package dev.isochrone.cli.feed;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.feed.DebeziumEnvelope.Omitted;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApplicationRecoverableException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a feed's changes to a Kafka topic, in their order. Each batch is one transaction of Kafka,
 * and all sinks of a consumer group have the same transactional id. So when a new sink connects,
 * the brokers refuse the earlier one ("fence" it), and a sink that has stalled can't put old
 * changes behind the newer ones of its successor. Not thread-safe.
 */
final class KafkaSink implements AutoCloseable {
  private static final String SCHEME = "kafka://";
  private static final Pattern ADDRESS =
      Pattern.compile(SCHEME + "([^/@\\s]+:\\d+)(?:/([\\w.-]{1,249})?)?");
  private static final Pattern LOOPBACK =
      Pattern.compile("(localhost|\\[::1]|127(\\.\\d{1,3}){3}):\\d+");

  /** The limit of a request. A change has up to two rows of 1 MiB, which JSON makes larger. */
  static final int REQUEST_BYTES_MAX = 16 << 20;

  /**
   * How often the table's definition is read again. That is needed because no row shows that a key
   * column was renamed, or that a column was dropped.
   */
  private static final Duration REFRESH_PAUSE = Duration.ofSeconds(5);

  /** Failures after which a new producer can go on. */
  private static final List<Class<?>> PASSING =
      List.of(
          RetriableException.class,
          ApplicationRecoverableException.class,
          TransactionAbortableException.class,
          OutOfOrderSequenceException.class);

  /** A sink that is fenced in the middle of a transaction may only learn that this is aborted. */
  private static final List<Class<?>> FENCED =
      List.of(
          ProducerFencedException.class,
          InvalidProducerEpochException.class,
          InvalidTxnStateException.class);

  private static final List<Class<?>> TOO_LARGE =
      List.of(RecordTooLargeException.class, RecordBatchTooLargeException.class);

  /**
   * Where changes go.
   *
   * @param topic empty for one that is named after the table
   */
  record Target(Properties settings, Optional<String> topic) {
    /**
     * Parses {@code kafka://HOST:PORT,…/TOPIC}, and adds the user's settings. Acknowledgements and
     * idempotence can't be changed, because the order of changes depends on them.
     */
    static Target of(String address, Properties given) {
      Matcher parts = ADDRESS.matcher(address);
      if (!parts.matches()) {
        throw new IllegalArgumentException(
            "write kafka://HOST:PORT or kafka://HOST:PORT,HOST:PORT/TOPIC");
      } else if (!given.containsKey(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)
          && !Splitter.on(',')
              .splitToStream(parts.group(1))
              .allMatch(LOOPBACK.asMatchPredicate())) {
        throw new IllegalArgumentException(
            "rows would cross the network without TLS; set security.protocol in the file of --kafka-config");
      }
      Properties settings = new Properties();
      settings.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "zstd");
      settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, REQUEST_BYTES_MAX);
      settings.putAll(given);
      settings.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, parts.group(1));
      settings.put(ProducerConfig.ACKS_CONFIG, "all");
      settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
      if (!Set.of("none", "gzip", "zstd")
          .contains(settings.get(ProducerConfig.COMPRESSION_TYPE_CONFIG))) {
        throw new IllegalArgumentException("compression.type must be zstd, gzip or none");
      }
      return new Target(settings, Optional.ofNullable(parts.group(2)));
    }
  }

  private final Target target;
  private DebeziumEnvelope envelope;
  private final PhysicalClock clock;
  private final Properties settings = new Properties();
  private @Nullable Producer<String, String> producer;

  /** Whether a producer was ever created, so that a later failure is no fault of the settings. */
  private boolean hasValidSettings;

  private boolean isFenced;
  private TimeLimit nextRefresh = TimeLimit.in(REFRESH_PAUSE, Ticker.system());

  /**
   * Creates a sink that is not connected yet.
   *
   * @param id the transactional id, which is the same for all sinks of one group
   */
  KafkaSink(Target target, String id, DebeziumEnvelope envelope, PhysicalClock clock) {
    this.target = target;
    this.envelope = envelope;
    this.clock = clock;
    settings.putAll(target.settings);
    settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
  }

  String topic() {
    return envelope.topic();
  }

  /**
   * Reads the table's definition again, every few seconds and whenever these changes have an
   * unknown column.
   */
  void followColumns(IsochroneClient client, List<RowChange> changes) throws RefusedException {
    if (nextRefresh.isExpired() || envelope.isOutdatedBy(changes)) {
      nextRefresh = TimeLimit.in(REFRESH_PAUSE, Ticker.system());
      client
          .refreshDirectory()
          .sqlTables()
          .inUse()
          .filter(TableIdentity.of(envelope.table())::matches)
          .findAny()
          .ifPresent(table -> envelope = envelope.with(table));
    }
  }

  /**
   * Whether the brokers have ended the last connection's epoch. They do so for a newer sink, but
   * also for a transaction that took too long, and their errors don't tell which.
   */
  boolean isFenced() {
    return isFenced;
  }

  /**
   * Makes this sink the only one that can write for its group. Does nothing while it is connected.
   *
   * @throws RefusedException the brokers are away
   * @throws InputException the brokers or the settings will never accept it
   */
  void connect() throws RefusedException, InputException, InterruptedException {
    if (producer != null) {
      return;
    }
    try {
      producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
      hasValidSettings = true;
      producer.initTransactions();
      isFenced = false;
      createTopic();
    } catch (KafkaException e) {
      if (producer == null && hasValidSettings) { // The names of the brokers don't resolve now.
        throw away(e);
      } else if (producer == null
          && Throwables.getRootCause(e) instanceof IllegalArgumentException) {
        throw new InputException(
            "Kafka can't parse --kafka-config; check sasl.jaas.config"); // Its message quotes that.
      }
      throw disconnect(e);
    }
  }

  /**
   * Tries to create the topic with room for large records. A topic that the brokers create by
   * themselves takes only 1 MiB in a record.
   */
  private void createTopic() throws InterruptedException {
    NewTopic roomy =
        new NewTopic(topic(), Optional.empty(), Optional.empty())
            .configs(
                Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.toString(REQUEST_BYTES_MAX)));
    try (Admin admin = Admin.create(target.settings)) {
      admin.createTopics(List.of(roomy)).all().get();
    } catch (ExecutionException | KafkaException e) {
      // It exists, or the sink may not create it. Sending shows whether that matters.
    }
  }

  /**
   * Sends the changes as one transaction, and returns when Kafka's in-sync replicas have them.
   * Throws like {@link #connect}; some changes may have arrived then.
   *
   * @param omitted which rows of each change are reduced to their key, to make the record smaller
   * @return false if a record is too large. The transaction is aborted, and the sink stays
   *     connected
   */
  boolean send(List<RowChange> changes, Omitted omitted)
      throws RefusedException, InputException, InterruptedException {
    Producer<String, String> connected = Objects.requireNonNull(producer);
    AtomicBoolean isTooLarge = new AtomicBoolean();
    try {
      connected.beginTransaction();
      for (ProducerRecord<String, String> record : toRecords(changes, omitted)) {
        Future<?> answer =
            connected.send(
                record,
                (place, failure) -> {
                  if (failure != null && hasCause(failure, TOO_LARGE)) {
                    isTooLarge.set(true); // The errors of the records behind it can hide this one.
                  }
                });
        if (answer.isDone()) {
          answer.get(); // Without brokers, each further record would wait for them anew.
        }
      }
      connected.commitTransaction();
      return true;
    } catch (ExecutionException | KafkaException e) {
      if (!isTooLarge.get() && !hasCause(e, TOO_LARGE)) {
        throw disconnect(e);
      }
    }
    try {
      connected.abortTransaction();
      return false;
    } catch (KafkaException e) {
      throw disconnect(e);
    }
  }

  private static boolean hasCause(Exception failure, List<Class<?>> kinds) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause -> kinds.stream().anyMatch(kind -> kind.isInstance(cause)));
  }

  /** Returns the refusal for a failure that can pass, and throws for any other. */
  private RefusedException disconnect(Exception failure) throws InputException {
    close();
    isFenced = hasCause(failure, FENCED);
    if (isFenced || hasCause(failure, PASSING)) {
      return away(failure);
    }
    throw new InputException(
        "Kafka: "
            + Throwables.getRootCause(failure).getMessage()
            + "; the group keeps its position");
  }

  private static RefusedException away(Exception failure) {
    return Refusal.later(
            RefusalCode.NOT_READY,
            "Kafka: " + Throwables.getRootCause(failure).getMessage(),
            Duration.ZERO)
        .asException();
  }

  /**
   * A deletion is followed by a record without a value, with which a compacted topic forgets the
   * row.
   */
  private List<ProducerRecord<String, String>> toRecords(List<RowChange> changes, Omitted omitted) {
    Instant now = Instant.ofEpochMilli(clock.millis());
    List<ProducerRecord<String, String>> records = new ArrayList<>();
    for (RowChange change : changes) {
      String key = DocumentJson.text(envelope.key(change));
      records.add(
          new ProducerRecord<>(
              topic(), key, DocumentJson.text(envelope.value(change, omitted, now))));
      if (change.after().isEmpty()) {
        records.add(new ProducerRecord<>(topic(), key, null));
      }
    }
    return records;
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close(Duration.ZERO);
      producer = null;
    }
  }
}
