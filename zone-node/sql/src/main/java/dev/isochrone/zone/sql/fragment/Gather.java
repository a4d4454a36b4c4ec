package dev.isochrone.zone.sql.fragment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.sql.store.Computation;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.transaction.coordinator.FragmentCalls;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs a fragment, a part of a query's plan, in all homes of a table, and collects the outputs at
 * the gateway. Not thread-safe.
 *
 * <p>For each home it keeps the <b>rest</b>: the pieces, or ranges of keys, that are not read yet.
 * A home has at most one call under way. Its reply has some outputs, and the pieces that the call
 * has left unread. Only a reply that is accepted shortens the rest, so no row counts twice,
 * whatever fails and is routed again.
 *
 * <p>A strong read asks each home. Any other read sends all pieces to this region, which reads its
 * copies as of {@code copiesAt}.
 */
public final class Gather {
  private static final Duration CALL_MAX = RegionMerge.TIME_MAX.plusSeconds(2);

  /**
   * The most bytes of keys in the pieces of one call, which share its message with the fragment.
   */
  private static final int PIECE_BYTES_MAX = 512 << 10;

  private static final class AtHome {
    final Origin origin;
    List<Piece> rest = new ArrayList<>();

    /** How many of the first pieces of the rest the call under way has. */
    int sent;

    /** The pending reply; null if no call is under way. */
    volatile @Nullable Step<Reply> reply;

    /**
     * Whether the home has kept the fragment from an earlier call, so that a large one need not be
     * sent again.
     */
    boolean hasFragment;

    /** The partitions that were asked, which {@code close} may have to tell to cancel. */
    final Set<Integer> asked = ConcurrentHashMap.newKeySet();

    AtHome(Origin origin) {
      this.origin = origin;
    }
  }

  private final Calls calls;
  private final FragmentCalls view;
  private final Computation computation;
  private final Call.FragmentId id;

  /** The homes of the rows must not change from this version on. */
  private final HomesVersion begun;

  private final List<AtHome> homes = new ArrayList<>();
  private final Optional<HlcTimestamp> copiesAt;

  /** The homes whose copies are read in this region; empty for a strong read. */
  private final Set<Origin> copied = new TreeSet<>();

  private int turn;
  private volatile boolean isClosed;

  /**
   * Sends nothing yet. The caller must close it.
   *
   * @param copiesAt the moment at which this region stands in for all homes; empty for a strong
   *     read
   */
  public Gather(FragmentCalls view, Computation computation, Optional<HlcTimestamp> copiesAt)
      throws RefusedException {
    this.copiesAt = copiesAt;
    this.calls = view.calls();
    this.view = view;
    this.computation = computation;
    this.id = view.id();
    Routes routes = calls.routes();
    this.begun = routes.homes();
    TableSpec table = view.current(computation.table());
    for (TableSpec other : computation.colocated()) {
      if (!ScannedHomes.areColocated(routes.directory(), table, view.current(other))) {
        throw Refusals.RANGE_MOVED.asException();
      }
    }
    Map<Origin, Set<Piece>> pieces = new TreeMap<>();
    for (ScanRange range : computation.ranges()) {
      RangeLocation location = RangePlacement.place(routes.directory(), table, range).orThrow();
      List<RegionEntry> regions = routes.homes(table, range, location, view.region());
      for (TableSpec each : tables()) {
        view.requireResident(each, regions);
      }
      for (RegionEntry region : regions) {
        copiesAt.ifPresent(any -> copied.add(region.origin()));
        Origin server = copiesAt.isPresent() ? calls.origin() : region.origin();
        pieces.computeIfAbsent(server, any -> new LinkedHashSet<>()).add(Piece.of(location));
      }
    }
    pieces.forEach((origin, all) -> {
      AtHome home = new AtHome(origin);
      home.rest.addAll(all);
      homes.add(home);
    });
  }

  private Iterable<TableSpec> tables() {
    return Iterables.concat(List.of(computation.table()), computation.colocated());
  }

  /**
   * The next outputs; none at the end. Unless the query limits its rows, this also starts the calls
   * for further outputs.
   */
  public CompletableFuture<Outcome<List<Bytes>>> next(TimeLimit deadline) {
    return view.statement(() -> exchange(deadline));
  }

  /**
   * Calls the homes that are idle, and waits for one reply; after a refusal, both are repeated.
   * Without a limit of rows, it then starts the next calls, so that they run while the caller uses
   * the outputs. A failure to start them is ignored here, and the next exchange tries again.
   */
  private Step<List<Bytes>> exchange(TimeLimit deadline) {
    return calls
        .repeatUnlessAway(
            view::isWorthRepeating, deadline, () -> send(deadline).then(any -> receive(deadline)))
        .then(outputs ->
            computation.rowsMax() < Long.MAX_VALUE
                ? Step.done(outputs)
                : Step.run(() -> send(deadline))
                    .handle(any -> Step.done(outputs), any -> Step.done(outputs)));
  }

  /**
   * Starts a call for each home that has a rest and no call under way. It first divides the rest by
   * the home's present layout, because partitions may have split or merged. It refuses if homes of
   * the tables have moved since {@code begun}, because the rests were made for the homes of that
   * time. A strong read gets its time from {@code view.survey}, which asks the leaders if there are
   * several.
   */
  private Step<Step.Ok> send(TimeLimit deadline) throws RefusedException {
    List<AtHome> idle =
        homes.stream().filter(home -> home.reply == null && !home.rest.isEmpty()).toList();
    if (isClosed) {
      throw Refusals.ENDED.asException();
    } else if (idle.isEmpty()) {
      return Step.OK;
    }
    Routes routes = calls.routes();
    for (TableSpec table : tables()) {
      if (routes.hasMoved(routes.table(table.id()), begun)) {
        throw Refusals.RANGE_MOVED.asException();
      }
    }
    Set<OriginPartition> partitions = new TreeSet<>();
    for (AtHome home : idle) {
      Layout layout =
          routes
              .directory()
              .origin(home.origin)
              .orElseThrow(Refusals.RANGE_MOVED::asException)
              .layout();
      home.rest = home.rest.stream().flatMap(piece -> piece.route(layout).stream()).toList();
      home.rest.forEach(
          piece -> partitions.add(new OriginPartition(home.origin, piece.partition())));
    }
    Call.Job job =
        new Call.Job(
            id,
            routes.homes(),
            computation.colocated().stream().map(TableSpec::id).toList(),
            computation.rowsMax(),
            List.copyOf(copied));
    return copiesAt
        .map(Step::done)
        .orElseGet(() -> view.survey(partitions, deadline))
        .map(at -> {
          idle.stream().filter(home -> !home.rest.isEmpty()).forEach(home -> send(home, job, at));
          return Step.Ok.OK;
        });
  }

  /**
   * Sends a home the first pieces of its rest, as many as fit. A small fragment goes with every
   * call, and a large one only while the home does not have it.
   */
  private void send(AtHome home, Call.Job job, HlcTimestamp at) {
    home.sent = 0;
    for (int bytes = 0; bytes < PIECE_BYTES_MAX && home.sent < home.rest.size(); home.sent++) {
      Piece piece = home.rest.get(home.sent);
      bytes += piece.keys().from().length() + piece.keys().to().length();
      home.asked.add(piece.partition());
    }
    Optional<Bytes> fragment =
        Optional.of(computation.fragment())
            .filter(bytes -> !home.hasFragment || bytes.length() <= RegionMerge.RESENT_BYTES_MAX);
    home.reply =
        view.send(
            home.origin, job, fragment, home.rest.subList(0, home.sent), at, calls.in(CALL_MAX));
  }

  private Step<List<Bytes>> receive(TimeLimit deadline) {
    List<CompletableFuture<AtHome>> answering = new ArrayList<>();
    for (AtHome home : homes) {
      Step<Reply> reply = home.reply;
      if (reply != null) {
        answering.add(reply.future().handle((outcome, failure) -> home));
      }
    }
    if (answering.isEmpty()) {
      return Step.done(List.of());
    }
    Collections.rotate(
        answering, turn++); // Or a home that is always ready would starve the others.
    return new Step<>(
            CompletableFuture.anyOf(answering.toArray(CompletableFuture<?>[]::new))
                .thenApply(home -> Outcome.done((AtHome) home)))
        .then(home -> {
          Step<Reply> reply = requireNonNull(home.reply);
          home.reply = null;
          return reply.then(answer -> accept(home, answer, deadline));
        });
  }

  /**
   * Takes a reply's outputs, and shortens the rest. A strong read also notes the rows as read, so
   * that the commit can validate them.
   *
   * <p>The reply is refused, and its pieces stay in the rest, if the home has not computed it, or
   * if the transaction's snapshot has meanwhile advanced past the reply's time.
   */
  private Step<List<Bytes>> accept(AtHome home, Reply reply, TimeLimit deadline) {
    // Unknown means that the home lacks the fragment, so the repeated call brings it along.
    home.hasFragment = !(reply instanceof Reply.Unknown);
    if (!(reply instanceof Reply.Computed computed)
        || (copiesAt.isEmpty() && view.isOutdated(computed))) {
      return Step.refused(Refusals.OTHER_DIRECTORY);
    }
    home.rest =
        Lists.newArrayList(
            Iterables.concat(computed.rest(), home.rest.subList(home.sent, home.rest.size())));
    return copiesAt.isPresent()
        ? Step.done(computed.outputs())
        : view.remember(home.origin, begun, computed, deadline).map(any -> computed.outputs());
  }

  public long callsUnderWay() {
    return homes.stream().filter(home -> home.reply != null).count();
  }

  /**
   * Stops the pages that are under way, and frees a large fragment, which the homes keep between
   * calls. Any thread may call it.
   */
  public void close() {
    isClosed = true;
    for (AtHome home : homes) {
      if (home.reply != null || computation.fragment().length() > RegionMerge.RESENT_BYTES_MAX) {
        home.asked.forEach(partition ->
            calls.tell(new OriginPartition(home.origin, partition), new Call.Cancel(id)));
      }
      home.asked.clear();
    }
  }
}
