package dev.isochrone.client;

import dev.isochrone.api.v1.CancelRelocationRequest;
import dev.isochrone.api.v1.RelocateRequest;
import dev.isochrone.api.v1.RelocationsGrpc;
import dev.isochrone.api.v1.ShowRelocationRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.home.HomesWire;
import dev.isochrone.wire.relocation.RelocationStatus;
import dev.isochrone.wire.relocation.RelocationWire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes which regions hold rows, while they are read and written. A cluster has one relocation at
 * a time. Thread-safe.
 *
 * <pre>{@code
 * Relocations relocations = client.relocations();
 * RelocationStatus begun = relocations.begin(Change.of(cities).withCopies(new Copies(1)));
 * relocations.await(begun.id(), Duration.ofHours(1), status -> {});
 * }</pre>
 */
public final class Relocations {
  private static final long POLL_MILLIS = 200;

  /** What shall change. Immutable. */
  public static final class Change {
    private final RelocateRequest request;
    private final Optional<HomeScope> scope;

    private Change(RelocateRequest.Builder request, Optional<HomeScope> scope) {
      this.request = request.build();
      this.scope = scope;
    }

    /**
     * Begins a change of a table's placement; add the details with the methods {@code with...}.
     * Without details, the relocation only makes regions remove the rows that they should not hold.
     */
    public static Change of(TableName table) {
      return new Change(
          RelocateRequest.newBuilder()
              .setTable(RelocateRequest.OfTable.newBuilder().setTable(table.toString())),
          Optional.empty());
    }

    /** Gives a domain these members. */
    public static Change of(ResidencyDomain domain) {
      return new Change(
          RelocateRequest.newBuilder().setDomain(DirectoryWire.toProto(domain)), Optional.empty());
    }

    /** Moves rows to a home whose copies are in other regions. */
    public static Change move(TableName table, HomeScope scope, Region to) {
      return new Change(
          RelocateRequest.newBuilder().setMove(HomesWire.toProto(table, scope, to)),
          Optional.of(scope));
    }

    /** Adds a value to the table's rule by value, or gives it another home. */
    public Change withHome(String value, Region home) {
      return ofTable(table -> table.putHomes(value, home.name()));
    }

    /** Gives a table with one home another one. */
    public Change withPinned(Region home) {
      return ofTable(table -> table.setPinned(home.name()));
    }

    /** Sets the table's number of copies. */
    public Change withCopies(Copies copies) {
      return ofTable(table -> table.setCopies(copies.toString()));
    }

    /** Allows rows to get a home in another residency domain. The old domain forgets them. */
    public Change leavingDomain() {
      return new Change(request.toBuilder().setLeaveDomain(true), scope);
    }

    private Change ofTable(UnaryOperator<RelocateRequest.OfTable.Builder> edit) {
      if (!request.hasTable()) {
        throw new IllegalStateException("this is no change of a table's placement");
      }
      return new Change(
          request.toBuilder().setTable(edit.apply(request.getTable().toBuilder())), scope);
    }
  }

  private final IsochroneClient client;

  Relocations(IsochroneClient client) {
    this.client = client;
  }

  /** Returns what {@link #begin} would move, and changes nothing. */
  public RelocationStatus preview(Change change) throws RefusedException {
    return send(change, /* isDryRun= */ true);
  }

  /**
   * Returns once the directory has the relocation; the cluster completes it by itself. If the same
   * change is under way, returns that one.
   *
   * @throws RefusedException the rows can't go there, or not now; the message says why
   */
  public RelocationStatus begin(Change change) throws RefusedException {
    return send(change, /* isDryRun= */ false);
  }

  /** The relocation that is under way, or the last one. */
  public RelocationStatus status() throws RefusedException {
    return client.askAnyNode(
        RelocationsGrpc.getShowMethod(),
        ShowRelocationRequest.getDefaultInstance(),
        RelocationWire::fromProto);
  }

  /**
   * Cancels a relocation. The old placement stays, and the regions that were to get the rows delete
   * what they have received. Refused after the first stage, COPY, in which the new holders get the
   * rows while the old placement is still in force.
   */
  public RelocationStatus cancel(int id) throws RefusedException {
    return client.askAnyNode(
        RelocationsGrpc.getCancelMethod(),
        CancelRelocationRequest.newBuilder().setId(id).build(),
        RelocationWire::fromProto);
  }

  /**
   * Waits for the end of a relocation. Look at {@link RelocationStatus#isGivenUp} afterwards.
   *
   * @param onProgress gets each status before the end
   * @throws RefusedException {@code NOT_READY} after the timeout; the relocation goes on. {@code
   *     OUTCOME_UNKNOWN} if the next one has begun, and this call has not seen it pass the stage
   *     COPY
   */
  public RelocationStatus await(int id, Duration timeout, Consumer<RelocationStatus> onProgress)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, client.newDeadline().ticker());
    // The cluster reports only its last relocation. A status past the stage COPY tells how this one
    // ends, so it is kept in case the next relocation begins before a poll sees the end.
    Optional<RelocationStatus> decided = Optional.empty();
    Optional<RelocationStatus> status = poll();
    // Polls until the status is of an ended relocation, or of another one. An empty status says
    // nothing, so the polling goes on.
    while (status.filter(known -> known.hasEnded() || known.id() != id).isEmpty()) {
      if (deadline.isExpired()) {
        throw Refusal.of(
                RefusalCode.NOT_READY,
                "relocation " + id + " goes on; see 'isochrone relocation status'")
            .asException();
      }
      if (decided.isEmpty()) {
        decided = status.filter(known -> known.stage() != Relocation.Stage.COPY);
      }
      status.ifPresent(onProgress);
      IsochroneClient.pause(POLL_MILLIS);
      status = poll();
    }
    int lastId = status.orElseThrow().id();
    if (lastId > id && decided.isPresent()) {
      // A relocation's id is a home version, so this waits for the client's directory to catch up.
      client.awaitDirectory(known -> known.overrides().versions().current() >= lastId);
      return new RelocationStatus(
          id,
          decided.get().change(),
          Relocation.Stage.ENDED,
          decided.get().isGivenUp(),
          List.of(),
          List.of());
    } else if (lastId != id) {
      throw Refusal.of(
              RefusalCode.OUTCOME_UNKNOWN,
              "another relocation has followed "
                  + id
                  + "; a dry run shows whether anything is left to do")
          .asException();
    }
    // Waits until the client's directory has the end too. A directory from before the relocation
    // has none under way either, so its home version must also be past the relocation's id.
    client.awaitDirectory(
        known -> known.overrides().versions().current() > id && known.relocation().isEmpty());
    return status.orElseThrow();
  }

  /** Empty while the controllers have no leader. */
  private Optional<RelocationStatus> poll() throws RefusedException {
    try {
      return Optional.of(status());
    } catch (RefusedException e) {
      if (e.refusal().kind() == RefusalKind.NEVER) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private RelocationStatus send(Change change, boolean isDryRun) throws RefusedException {
    RelocateRequest request = change.request.toBuilder().setDryRun(isDryRun).build();
    return change.scope.isEmpty()
        ? client.askAnyNode(RelocationsGrpc.getBeginMethod(), request, RelocationWire::fromProto)
        : client.ask(
            client
                .homes()
                .nodesThatMayHold(
                    TableName.parse(request.getMove().getTable()), change.scope.get()),
            RelocationsGrpc.getBeginMethod(),
            request,
            RelocationWire::fromProto);
  }
}
