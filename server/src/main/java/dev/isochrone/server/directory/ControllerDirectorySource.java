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
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Fetches directories from the region's controllers. If there is no newer directory, a controller
 * holds the call for a while before it answers. Thread-safe; never blocks.
 *
 * <p>An answer has only what has changed, in three parts. The tables come as a delta to those of
 * the caller's directory. The {@link DirectoryAnnex} comes only if it has changed. The rest is the
 * <b>core</b>. Core and annex can be {@link Differences} from the bytes of the last answer, which
 * this source keeps.
 */
public final class ControllerDirectorySource implements DirectorySource {
  /** Far below the timeout of a call. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  /**
   * The first call, and then one call a minute, asks for an immediate answer with the controllers'
   * stored states, even if the caller's versions are current. The region's state grows without a
   * new version, by what it learns about the nodes' logs. If the controllers lose it, they need a
   * recent copy to recognise older copies of disks.
   */
  private static final int CALLS_PER_STATE = 30;

  private final ControllerClient controllers;
  private final Optional<ClusterId> cluster;
  private final Endpoint node;
  private final AtomicInteger calls = new AtomicInteger();
  private volatile Received received = Received.NONE;

  /** The parts of the last answer, to which the next differences apply. */
  private record Received(
      ReceivedDirectory core, ReceivedDirectory encodedAnnex, DirectoryAnnex annex) {
    static final Received NONE =
        new Received(ReceivedDirectory.NONE, ReceivedDirectory.NONE, DirectoryAnnex.NONE);
  }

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
    Received known = received;
    TableSet tables = current.map(FetchedDirectory::tableSet).orElse(TableSet.NONE);
    FetchRequest.Builder request =
        FetchRequest.newBuilder()
            .setKnownDigest(known.core().digest())
            .setKnownAnnex(known.encodedAnnex().digest())
            .setKnownTables(TableSetWire.checksum(tables))
            .setWaitMillis(Math.toIntExact(WAIT.toMillis()));
    cluster.ifPresent(id -> request.setClusterId(id.hex()));
    current.ifPresent(copy ->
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
        .thenApply(outcome ->
            outcome.flatMap(answer -> FieldPath.toOutcome(() -> read(known, tables, answer))));
  }

  private Optional<FetchedDirectory> read(Received known, TableSet tables, FetchAnswer answer)
      throws RefusedException {
    ReceivedDirectory encodedCore =
        complete(known.core(), answer.toBuilder().clearTables().clearAnnex().build());
    FetchAnswer core = encodedCore.parse();
    if (!core.hasDirectory()) {
      return Optional.empty();
    }
    ReceivedDirectory encodedAnnex = known.encodedAnnex();
    DirectoryAnnex annex = known.annex();
    if (answer.hasAnnex()) {
      encodedAnnex = complete(encodedAnnex, answer.getAnnex());
      annex = DirectoryAnnex.read(encodedAnnex.parse());
    }
    if (!answer.hasTables()) { // The controller runs an earlier release.
      received = new Received(encodedCore, encodedAnnex, annex);
      return FetchedDirectoryWire.fromProto(core).orThrow();
    }
    FetchedDirectory copy =
        FetchedDirectoryWire.read(core, TableSetWire.apply(tables, answer.getTables()), annex);
    received = new Received(encodedCore, encodedAnnex, copy.annex());
    return Optional.of(copy);
  }

  /**
   * Applies an answer that may be a difference to the known bytes. If it does not fit, forgets all
   * known bytes, so that the next call gets everything.
   */
  private ReceivedDirectory complete(ReceivedDirectory known, FetchAnswer answer)
      throws RefusedException {
    Optional<ReceivedDirectory> whole = known.next(answer);
    if (whole.isEmpty()) {
      received = Received.NONE;
      throw Refusal.later(
              RefusalCode.NOT_READY,
              "the controller's difference does not fit; the next call fetches everything",
              WAIT)
          .asException();
    }
    return whole.get();
  }
}
