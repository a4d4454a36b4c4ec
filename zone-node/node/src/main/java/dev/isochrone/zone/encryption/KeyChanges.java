package dev.isochrone.zone.encryption;

import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.WrappingKeyUri;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes the data keys of this node's region. Data keys are numbered from 1, and the
 * <b>primary</b> key encrypts new data. The controllers store them wrapped, that is, encrypted by
 * the operator's <b>wrapping key</b>. A rotation takes two changes: {@code add} and then {@code
 * activate}.
 *
 * <p>Each change first asks all nodes of the region. That makes sure that no node gets keys that it
 * can't unwrap, meets data under a key that it lacks, or loses a key that it needs. The controllers
 * then store the change, unless another change came first. Each change returns the version of the
 * region's keys that contains it.
 *
 * <p>Thread-safe; never blocks.
 */
public record KeyChanges(NodeKeys own, Servers servers, Supplier<Subjects> subjects) {
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);
  private static final String KEY_OF_SUBJECT =
      "this wrapping key belongs to a subject, whose erasure would destroy the region's data; use another key";

  /** The servers of the region. */
  public interface Servers {
    /**
     * Asks all nodes for the state of their keys. If {@code trial} is present, each node first
     * tries to unwrap those keys, and reports a failure as its problem.
     */
    CompletableFuture<SortedMap<NodeId, Outcome<KeyState>>> survey(Optional<RegionKeys> trial);

    /** Lets the controllers store the next version. */
    CompletableFuture<Outcome<Long>> store(RegionKeys keys);
  }

  /**
   * Creates a key that is not primary yet. Changes nothing if the region has had a key with this
   * number, so the call can be repeated.
   *
   * @param uri the wrapping key; needed only for the first key
   * @param without nodes that need not answer
   */
  public CompletableFuture<Outcome<Long>> add(
      int id, Optional<WrappingKeyUri> uri, Set<String> without) {
    Optional<RegionKeys> now = own.newest();
    Optional<WrappingKeyUri> wrappingKey = now.map(RegionKeys::wrappingKey).or(() -> uri);
    int last = now.map(RegionKeys::last).orElse(0);
    if (wrappingKey.isEmpty() || id < 1) {
      return invalid("the first key needs a wrapping key and the number 1");
    } else if (uri.isPresent() && !uri.equals(wrappingKey)) {
      return invalid(
          "the region's keys are wrapped by %s; 'isochrone encryption rewrap' changes that"
              .formatted(wrappingKey.get()));
    } else if (now.isEmpty() && belongsToSubject(wrappingKey.get())) {
      return invalid(KEY_OF_SUBJECT);
    } else if (id <= last) {
      return unchanged(now.orElseThrow());
    } else if (id > last + 1) {
      return refused(notReady("the region's last key is " + last + ", as far as this node knows"));
    } else if (now.isPresent() && now.get().wrapped().size() == RegionKeys.KEYS_MAX) {
      return invalid("the region has too many keys; see 'isochrone encryption retire'");
    }
    return then(
        own.wrap(List.of(DataKey.generate(id)), wrappingKey.get()),
        wrapped -> {
          Bytes key = wrapped.values().iterator().next();
          return store(
              now.map(keys -> keys.adding(key))
                  .orElseGet(() -> RegionKeys.first(wrappingKey.get(), key)),
              without);
        });
  }

  /** Makes a key primary. */
  public CompletableFuture<Outcome<Long>> activate(int id, Set<String> without) {
    Optional<RegionKeys> now = own.newest().filter(keys -> keys.last() >= id);
    if (now.isEmpty()) {
      return refused(notReady("the region has no key " + id + ", as far as this node knows"));
    }
    return id <= now.get().primary()
        ? unchanged(now.get())
        : store(now.get().activating(id), without);
  }

  /**
   * Wraps all data keys with another wrapping key. It takes the unwrapped keys from this node's
   * memory, so it works even if the former wrapping key is lost.
   */
  public CompletableFuture<Outcome<Long>> rewrap(WrappingKeyUri uri, Set<String> without) {
    if (belongsToSubject(uri)) {
      return invalid(KEY_OF_SUBJECT);
    }
    return withKeys(now -> {
      List<DataKey> keys =
          now.wrapped().keySet().stream().flatMap(id -> own.keyring().find(id).stream()).toList();
      if (keys.size() < now.wrapped().size()) {
        return refused(notReady("this node has not unwrapped all keys of its region"));
      }
      return then(
          own.wrap(keys, uri),
          wrapped ->
              store(new RegionKeys(now.version() + 1, uri, wrapped, now.primary()), without));
    });
  }

  /**
   * Removes the keys that are older than all that any node's disk may need. Each node reports the
   * oldest key under which its disk may have bytes, and the primary key always stays. No node may
   * be left out, because a node that does not answer may need any key.
   */
  public CompletableFuture<Outcome<Long>> retire() {
    return withKeys(now ->
        then(
            survey(Optional.empty(), now.version(), Set.of()),
            states -> {
              int needed =
                  states.stream().mapToInt(KeyState::oldest).reduce(now.primary(), Math::min);
              return needed <= now.wrapped().firstKey()
                  ? unchanged(now)
                  : servers.store(now.retiringBefore(needed));
            }));
  }

  /**
   * Whether a subject uses this wrapping key. Erased subjects count too, because their wrapping
   * keys are about to be destroyed.
   */
  private boolean belongsToSubject(WrappingKeyUri uri) {
    return subjects.get().all().stream()
        .anyMatch(subject -> subject.wrappingKey().equals(uri.toString()));
  }

  private CompletableFuture<Outcome<Long>> withKeys(
      Function<RegionKeys, CompletableFuture<Outcome<Long>>> change) {
    return own.newest()
        .map(change)
        .orElseGet(
            () -> refused(notReady("the region has no keys; see 'isochrone encryption enable'")));
  }

  /**
   * Stores the next version of the keys, once the nodes have the present version and have shown
   * that they can unwrap the next one.
   */
  private CompletableFuture<Outcome<Long>> store(RegionKeys next, Set<String> without) {
    return then(
        survey(Optional.of(next), next.version() - 1, without), states -> servers.store(next));
  }

  /**
   * Asks all nodes. Refused unless each node, except those in {@code without}, has this version of
   * the keys and reports no problem.
   */
  private CompletableFuture<Outcome<List<KeyState>>> survey(
      Optional<RegionKeys> trial, long version, Set<String> without) {
    return servers
        .survey(trial)
        .thenApply(nodes -> {
          List<KeyState> states = new ArrayList<>();
          List<String> problems = new ArrayList<>();
          nodes.forEach((node, answer) -> {
            var _ = answer.map(states::add);
            String problem =
                answer.fold(
                    state -> problem(state, version),
                    refusal -> "it does not answer: " + refusal.message());
            if (!problem.isEmpty() && !without.contains(node.name())) {
              problems.add("node " + node + ": " + problem);
            }
          });
          return problems.isEmpty()
              ? Outcome.done(states)
              : Outcome.refused(notReady(String.join("; ", problems)));
        });
  }

  private static String problem(KeyState state, long version) {
    return state.problem().isEmpty() && state.version() != version
        ? "it has version " + state.version() + " of the keys, not " + version
        : state.problem();
  }

  private static CompletableFuture<Outcome<Long>> unchanged(RegionKeys keys) {
    return CompletableFuture.completedFuture(Outcome.done(keys.version()));
  }

  private static CompletableFuture<Outcome<Long>> invalid(String message) {
    return refused(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }

  static Refusal notReady(String message) {
    return Refusal.later(RefusalCode.NOT_READY, message, RETRY_AFTER);
  }
}
