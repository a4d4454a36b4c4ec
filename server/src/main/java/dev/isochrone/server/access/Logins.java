package dev.isochrone.server.access;

import static dev.isochrone.server.FutureOutcomes.refused;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.crypto.tink.subtle.Ed25519Sign;
import com.google.crypto.tink.subtle.Random;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.server.Threads;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.wire.access.IssuedToken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks passwords for logins and changes of passwords, and records each attempt in the audit log.
 * Wrong passwords are counted by address, and too many block further attempts from there for up to
 * a minute.
 *
 * <p>All hashing runs on one thread, so that logins can't take more than one core and the memory of
 * one hash. Thread-safe; never blocks.
 */
public final class Logins implements AutoCloseable {
  // The names of the calls in the audit log.
  private static final String LOGIN = "Access/Login";
  private static final String CHANGE_PASSWORD = "Access/ChangePassword";

  /** How long the result of a change waits for a disk that may hang. */
  private static final long RECORD_MILLIS_MAX = 500;

  private static final int WAITING_MAX = 64;

  /** Wrong passwords from one address within a minute: for one user, and for all together. */
  private static final int FAILURES_PER_USER_MAX = 5;

  private static final int FAILURES_PER_ADDRESS_MAX = 30;
  private static final int COUNTERS_MAX = 100_000;
  private static final int REMEMBERED_MAX = 10_000;
  private static final Duration REMEMBERED_FOR = Duration.ofMinutes(5);

  private static final Refusal WRONG =
      Refusal.of(RefusalCode.NOT_AUTHENTICATED, "the user or the password is wrong");
  private static final Refusal NO_USER =
      Refusal.of(
          RefusalCode.INVALID_REQUEST,
          "the caller has not logged in as a user; an administrator names the user");
  private static final Refusal TOO_MANY_FAILURES =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "too many wrong passwords from this address; wait a minute",
          Duration.ofSeconds(10));
  private static final Refusal BUSY =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "too many logins are waiting at this node",
          Duration.ofSeconds(1));
  private static final Refusal NOT_RECORDED =
      Refusal.later(
          RefusalCode.DISK_FULL, "this node can't write its audit log", Duration.ofSeconds(1));

  private final UserTokens tokens;
  private final AccessControl.Context context;
  private final Cache<Guesser, AtomicInteger> failures;
  private final Cache<Attempt, CompletableFuture<Outcome<Proof>>> attempts;
  private final HashFunction keyedHash = Hashing.hmacSha256(Random.randBytes(32));
  private final ExecutorService thread = Threads.worker("logins", WAITING_MAX);

  /**
   * A source of wrong passwords. A limit on the user alone would let any caller lock the user out.
   *
   * @param user empty for all users
   */
  private record Guesser(String address, Optional<Principal> user) {}

  /**
   * The key under which the check of a password is remembered.
   *
   * @param key what the cluster stores of the user's password. A new password changes it, so
   *     earlier successes no longer match
   * @param password a keyed hash of the password that was tried
   */
  private record Attempt(String user, String address, PasswordKey key, HashCode password) {}

  Logins(UserTokens tokens, AccessControl.Context context) {
    this.tokens = tokens;
    this.context = context;
    this.failures =
        Caffeine.newBuilder()
            .maximumSize(COUNTERS_MAX)
            .expireAfterWrite(Duration.ofMinutes(1))
            .ticker(context.ticker()::nanos)
            .executor(Runnable::run)
            .build();
    this.attempts =
        Caffeine.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .expireAfterWrite(REMEMBERED_FOR)
            .ticker(context.ticker()::nanos)
            .executor(Runnable::run)
            .build();
  }

  /** Exchanges a password for a token, and records the attempt in the audit log. */
  public CompletableFuture<Outcome<IssuedToken>> login(
      String user, String password, String address) {
    return recordLogin(
        user,
        address,
        withPassword(
            user,
            password,
            address,
            (key, pair) ->
                new IssuedToken(
                    tokens.issue(user, pair, context.clock().millis()), UserTokens.LIFETIME)));
  }

  /**
   * Checks the password of a connection, and records the attempt in the audit log. A pool opens
   * many connections at once, so equal attempts share one check, and a success counts for five
   * minutes. Unlike a token, the resulting proof has no expiry, which {@code Long.MAX_VALUE} stands
   * for.
   */
  CompletableFuture<Outcome<Proof>> prove(String user, String password, String address) {
    Attempt attempt =
        new Attempt(
            user,
            address,
            context.policy().get().users().getOrDefault(user, Passwords.NONE),
            keyedHash.hashUnencodedChars(password));
    Guesser guesser = new Guesser(address, Principal.ifValid(Principal.Kind.LOCAL, user));
    if (isBlocked(guesser)) {
      return recordLogin(user, address, refused(TOO_MANY_FAILURES));
    }
    CompletableFuture<Outcome<Proof>> check =
        attempts.get(
            attempt,
            first ->
                withPassword(
                    user,
                    password,
                    address,
                    (key, pair) ->
                        new Proof(
                            Identity.of(Principal.local(user)), Long.MAX_VALUE, Optional.of(key))));
    return recordLogin(
        user,
        address,
        check.whenComplete((outcome, fault) -> {
          // Only successes stay remembered. Equal attempts share the check, and only the one that
          // removes it counts the failure below.
          // A remembered password needs no hashing, and so is never refused as BUSY. That refusal
          // therefore tells a guesser that the password is not the remembered one. A guesser who
          // keeps the queue full could try passwords without limit, so BUSY counts as a wrong
          // guess.
          boolean isForgotten =
              !(outcome instanceof Outcome.Done) && attempts.asMap().remove(attempt, check);
          if (isForgotten && Outcome.refused(BUSY).equals(outcome)) {
            countFailure(guesser); // The guesser has learned that it is not a remembered password.
          }
        }));
  }

  /**
   * Records the result of a login in the audit log. A success is returned only once its record is
   * on disk, and becomes a refusal if that fails. A refusal does not wait for its record.
   */
  private <T> CompletableFuture<Outcome<T>> recordLogin(
      String user, String address, CompletableFuture<Outcome<T>> login) {
    // An unknown name may be a password that was typed into the wrong field.
    String recordedName = context.policy().get().users().containsKey(user) ? user : "";
    AuditEvent event =
        new AuditEvent(
            recordedName, address, LOGIN, Optional.empty(), List.of(), "", AuditEvent.DONE);
    return login.thenCompose(outcome ->
        outcome.fold(
            value ->
                context
                    .audit()
                    .appendDurably(event)
                    .thenApply(
                        isRecorded -> isRecorded ? outcome : Outcome.<T>refused(NOT_RECORDED)),
            refusal -> {
              context.audit().appendRefusal(event.withResult(refusal.code().name()));
              return refused(refusal);
            }));
  }

  /** Ends a login by SCRAM: counts a wrong proof, and records the attempt in the audit log. */
  CompletableFuture<Outcome<Proof>> conclude(
      String user, PasswordKey key, boolean isProved, String address) {
    Guesser guesser = new Guesser(address, Principal.ifValid(Principal.Kind.LOCAL, user));
    return recordLogin(
        user, address, CompletableFuture.completedFuture(decide(guesser, key, isProved)));
  }

  /** Synchronized, so that parallel guesses can't pass the limit together. */
  private synchronized Outcome<Proof> decide(Guesser guesser, PasswordKey key, boolean isProved) {
    if (isBlocked(guesser)) {
      return Outcome.refused(TOO_MANY_FAILURES);
    } else if (!isProved) {
      countFailure(guesser);
      countFailure(new Guesser(guesser.address(), Optional.empty()));
      return Outcome.refused(WRONG);
    }
    return Outcome.done(
        new Proof(Identity.of(guesser.user().orElseThrow()), Long.MAX_VALUE, Optional.of(key)));
  }

  /**
   * Derives the key of a new password, with a verifier for SCRAM if the format level can store one.
   */
  private PasswordKey keyOf(String password) {
    PasswordKey key = Passwords.newKey(password);
    return FormatFeature.SQL_OBJECTS.isOn(context.formatLevel().getAsInt())
        ? key.with(ScramExchange.newVerifier(password))
        : key;
  }

  /** Returns the key of a new password. */
  public CompletableFuture<Outcome<PasswordKey>> newKey(String password) {
    return Passwords.checkLength(password)
        .map(FutureOutcomes::<PasswordKey>refused)
        .orElseGet(() -> compute(() -> Outcome.done(keyOf(password))));
  }

  /**
   * Replaces the caller's own password, and records the attempt in the audit log. It needs no
   * grant, so it counts as a change only once the old password is accepted.
   *
   * @param store makes the change, and returns the version of the policy
   */
  public CompletableFuture<Outcome<Long>> changePassword(
      Caller caller,
      String oldPassword,
      String newPassword,
      Function<AccessChange, CompletableFuture<Outcome<Long>>> store) {
    AuditEvent event = caller.event(CHANGE_PASSWORD, Demand.KNOWN_CALLER, AuditEvent.STARTED);
    return caller
        .identity()
        .map(Identity::principal)
        .filter(principal -> principal.kind() == Principal.Kind.LOCAL)
        .map(user -> replacePassword(user.name(), oldPassword, newPassword, caller.address()))
        .orElseGet(() -> refused(NO_USER))
        .thenCompose(outcome ->
            outcome.fold(
                change -> recorded(event, () -> store.apply(change)),
                refusal -> {
                  context.audit().appendRefusal(event.withResult(refusal.code().name()));
                  return refused(refusal);
                }));
  }

  /**
   * Makes a change only once its start is on disk in the audit log, and then records its result.
   * The change has happened by then, so its result is returned even if the second record fails or
   * is slow.
   */
  private CompletableFuture<Outcome<Long>> recorded(
      AuditEvent started, Supplier<CompletableFuture<Outcome<Long>>> change) {
    return context
        .audit()
        .appendDurably(started)
        .thenCompose(isRecorded ->
            isRecorded
                ? change.get().thenCompose(outcome -> recordResult(started, outcome))
                : refused(NOT_RECORDED));
  }

  private CompletableFuture<Outcome<Long>> recordResult(AuditEvent started, Outcome<Long> outcome) {
    String result = outcome.fold(version -> AuditEvent.DONE, refusal -> refusal.code().name());
    return context
        .audit()
        .appendDurably(started.withResult(result))
        .thenApply(isRecorded -> outcome)
        .completeOnTimeout(outcome, RECORD_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  /** Returns the change that replaces a user's password, if the old one is right. */
  private CompletableFuture<Outcome<AccessChange>> replacePassword(
      String user, String oldPassword, String newPassword, String address) {
    return Passwords.checkLength(newPassword)
        .map(FutureOutcomes::<AccessChange>refused)
        .orElseGet(() ->
            withPassword(
                user,
                oldPassword,
                address,
                (key, pair) ->
                    new AccessChange.SetPassword(user, keyOf(newPassword), Optional.of(key))));
  }

  /**
   * Checks a password on the hashing thread. If it is right, the result is that of {@code then},
   * which gets the user's stored key and key pair. The pair is derived from the password, and signs
   * the user's tokens.
   *
   * <p>An unknown user is checked against {@code Passwords.NONE}, so that the refusal takes as long
   * as that of a wrong password.
   */
  private <T> CompletableFuture<Outcome<T>> withPassword(
      String user,
      String password,
      String address,
      BiFunction<PasswordKey, Ed25519Sign.KeyPair, T> then) {
    Optional<Principal> name = Principal.ifValid(Principal.Kind.LOCAL, user);
    if (name.isEmpty() || Passwords.checkLength(password).isPresent()) {
      return refused(WRONG);
    }
    Guesser ofUser = new Guesser(address, name);
    Guesser ofAddress = new Guesser(address, Optional.empty());
    if (isBlocked(ofUser)) {
      return refused(TOO_MANY_FAILURES);
    }
    return compute(() -> {
      if (isBlocked(ofUser)) { // Attempts that were ahead in the queue have failed.
        return Outcome.refused(TOO_MANY_FAILURES);
      }
      PasswordKey key = context.policy().get().users().getOrDefault(user, Passwords.NONE);
      Optional<Ed25519Sign.KeyPair> pair = Passwords.open(key, password);
      if (pair.isEmpty()) {
        countFailure(ofUser);
        countFailure(ofAddress);
        return Outcome.refused(WRONG);
      }
      return Outcome.done(then.apply(key, pair.get()));
    });
  }

  /**
   * Whether the guesser's address has had too many wrong passwords, for this user or for all users
   * together. A guesser whose user name is invalid has no user, and only the second limit applies.
   */
  private boolean isBlocked(Guesser ofUser) {
    return (ofUser.user().isPresent() && failures(ofUser) >= FAILURES_PER_USER_MAX)
        || failures(new Guesser(ofUser.address(), Optional.empty())) >= FAILURES_PER_ADDRESS_MAX;
  }

  private int failures(Guesser guesser) {
    AtomicInteger count = failures.getIfPresent(guesser);
    return count == null ? 0 : count.get();
  }

  private void countFailure(Guesser guesser) {
    failures.get(guesser, first -> new AtomicInteger()).incrementAndGet();
  }

  private <T> CompletableFuture<Outcome<T>> compute(Supplier<Outcome<T>> task) {
    try {
      return CompletableFuture.supplyAsync(task, thread);
    } catch (RejectedExecutionException e) {
      return refused(BUSY);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
