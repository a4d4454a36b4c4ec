package dev.isochrone.server.directory;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Fetches directories from the region's controllers, which answer later if there is no newer one.
 * Thread-safe; never blocks.
 */
public final class ControllerDirectorySource implements DirectorySource {
  /** Far below the timeout of a call. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  /**
   * At first and once a minute, the caller at once gets the states also if its copy is current.
   * That of the region has grown: if the controllers lose it, they must still recognise older
   * copies of disks.
   */
  private static final int CALLS_PER_STATE = 30;

  private final ControllerClient controllers;
  private final Optional<ClusterId> cluster;
  private final Endpoint node;
  private final AtomicInteger calls = new AtomicInteger();
  private volatile ReceivedDirectory received = ReceivedDirectory.NONE;

  /**
   * Creates a source.
   *
   * @param cluster the caller's cluster, if it is known before the first directory
   * @param node the calling node's endpoint for servers
   */
  public ControllerDirectorySource(
      ControllerClient controllers, Optional<ClusterId> cluster, Endpoint node) {
    this.controllers = controllers;
    this.cluster = cluster;
    this.node = node;
  }

  @Override
  public CompletableFuture<Outcome<Optional<FetchedDirectory>>> fetch(
      Optional<FetchedDirectory> current) {
    ReceivedDirectory known = received;
    TableSet tables = current.map(FetchedDirectory::tableSet).orElse(TableSet.NONE);
    FetchRequest.Builder request =
        FetchRequest.newBuilder()
            .setKnownDigest(known.digest())
            .setKnownTables(TableSetWire.checksum(tables))
            .setWaitMillis(Math.toIntExact(WAIT.toMillis()));
    cluster.ifPresent(id -> request.setClusterId(id.hex()));
    current.ifPresent(
        copy ->
            request
                .setClusterId(copy.directory().cluster().id().hex())
                .setNode(EndpointWire.toProto(node))
                .setKnownGlobal(copy.globalVersion())
                .setKnownRegion(copy.regionVersion())
                .setKnownTable(copy.directory().lastTableId())
                .setLacksState(
                    copy.states().global().isEmpty()
                        || calls.getAndIncrement() % CALLS_PER_STATE == 0));
    return controllers
        .callAny(DirectoriesGrpc.getFetchMethod(), request.build())
        .thenApply(outcome -> outcome.flatMap(answer -> read(known, tables, answer)));
  }

  private Outcome<Optional<FetchedDirectory>> read(
      ReceivedDirectory known, TableSet tables, FetchAnswer answer) {
    Optional<FetchAnswer> whole = known.complete(answer.toBuilder().clearTables().build());
    if (whole.isEmpty()) {
      received = ReceivedDirectory.NONE;
      return Outcome.refused(
          Refusal.later(
              RefusalCode.NOT_READY,
              "the controller's difference does not fit; the next call fetches everything",
              WAIT));
    } else if (whole.get().hasDirectory()) {
      received = ReceivedDirectory.of(whole.get());
    }
    return answer.hasTables()
        ? FieldPath.toOutcome(
            () ->
                Optional.of(
                    FetchedDirectoryWire.read(
                        whole.get(), TableSetWire.apply(tables, answer.getTables()))))
        : FetchedDirectoryWire.fromProto(whole.get());
  }
}
