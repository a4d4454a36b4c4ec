package dev.isochrone.chaos.operator;

import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Takeover;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.operator.Commands.Result;
import dev.isochrone.chaos.operator.plan.Step;
import dev.isochrone.chaos.operator.plan.Step.Verb;
import dev.isochrone.chaos.operator.plan.Story;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.run.StopSignal;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Performs the steps of one round of the random operator, a test that administers a cluster at
 * random while it injects faults. A round is several stories that run at the same time. A {@link
 * Story} is a list of steps, each of which waits, injects or ends a fault, or runs a command such
 * as {@code isochrone region failover us-east}.
 *
 * <p>Each story has a thread. Each command has its own thread too, because a story may give up on a
 * command that keeps running. Thread-safe.
 */
final class Operator implements AutoCloseable {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** How long a story waits for a command after its last attempt may have begun. */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(45);

  private static final Duration JOIN_MAX = Duration.ofMinutes(4);

  private final OperatorSoak.Params params;
  private final Servers servers;
  private final Recorder recorder;
  private final Consumer<String> journal;

  /**
   * Runs the commands, and records those that give a region's rows to other regions, with the
   * writes that their previews announce as lost. The checker needs that to tell an announced loss
   * from a bug.
   */
  private final Takeovers takeovers;

  private final StopSignal closed = new StopSignal();
  private final List<Future<?>> stories = new CopyOnWriteArrayList<>();

  /** The last run of each command line. Its result is whether the command has succeeded. */
  private final Map<String, Future<Boolean>> commands = new ConcurrentHashMap<>();

  private final List<Finding> defects = new CopyOnWriteArrayList<>();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /**
   * @param directory from before the round
   * @param journal gets a line for each step and its outcome
   */
  Operator(
      OperatorSoak.Params params,
      Servers servers,
      Directory directory,
      Recorder recorder,
      Consumer<String> journal) {
    this.params = params;
    this.servers = servers;
    this.recorder = recorder;
    this.journal = journal;
    this.takeovers = new Takeovers(directory, this::runOnce, params.ticker(), journal);
  }

  /** Begins a story. */
  void begin(Story story, List<Step> steps) {
    stories.add(inThread(story.toString(), () -> play(story, steps)));
  }

  /**
   * Returns whether all stories have ended, and so have their faults.
   *
   * @throws IOException a story could not inject or remove a fault
   */
  boolean hasEndedStories() throws IOException, InterruptedException {
    for (Future<?> story : stories) {
      if (story.isDone()) {
        try {
          var _ = story.get();
        } catch (ExecutionException e) {
          throw new IOException("a step failed: " + e.getCause(), e.getCause());
        }
      }
    }
    return stories.stream().allMatch(Future::isDone);
  }

  private boolean play(Story story, List<Step> steps)
      throws IOException, InterruptedException, ExecutionException {
    try {
      for (Step step : steps) {
        if (closed.isRequested() || !perform(story, step)) {
          return false;
        }
      }
      return true;
    } finally {
      for (Step fault : servers.endAll(story)) {
        recorder.faultEnds(fault.verb().toString(), fault.object());
      }
      journal.accept(story + " ends");
    }
  }

  /** Returns whether the story goes on. */
  private boolean perform(Story story, Step step)
      throws IOException, InterruptedException, ExecutionException {
    if (step.verb() != Verb.WAIT) {
      journal.accept(story + ": " + step);
    }
    switch (step.verb()) {
      case WAIT -> closed.sleep(step.time());
      case RUN -> {
        return await(submit(step.object(), step.time()), step.time().plus(ATTEMPT_MAX));
      }
      case KILL, PAUSE, CUT -> {
        recorder.faultBegins(step.verb().toString(), step.object());
        servers.begin(story, step);
      }
      case START -> end(story, new Step(Verb.KILL, step.object()));
      case RESUME -> end(story, new Step(Verb.PAUSE, step.object()));
      case RECONNECT -> end(story, new Step(Verb.CUT, step.object()));
      case COPY_DISK -> servers.copyDisks(step.object());
      case REVERT_DISK -> {
        takeovers.onGone(step.object());
        servers.revertDisks(step.object());
      }
      case EMPTY_DISK -> servers.emptyDisks(step.object());
      case DISCARD -> servers.discard(step.object());
      case DOUBLE -> servers.addNodeLike(step.object());
      case ADD_REGION -> {
        servers.addRegion(step.object());
        return announceRegions();
      }
      case UPGRADE -> servers.upgrade(step.object());
    }
    return true;
  }

  private void end(Story story, Step begin) throws IOException {
    servers.end(story, begin);
    recorder.faultEnds(begin.verb().toString(), begin.object());
  }

  /**
   * Does what {@code region add} does: asks the controllers until they let the added regions join.
   * Returns whether they have. The command itself is not used, because only servers know the names
   * in the cluster's file.
   */
  private boolean announceRegions() throws IOException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(JOIN_MAX, params.ticker());
    Optional<String> refusal =
        closed.await(deadline, RETRY_INTERVAL, params.deployment()::announceRegions);
    note("region add", refusal);
    return refusal.isEmpty();
  }

  private static boolean await(Future<Boolean> command, Duration timeout)
      throws InterruptedException, ExecutionException {
    try {
      return command.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | CancellationException e) {
      return false;
    }
  }

  /**
   * Begins a command that {@code status} has named as the next step for a problem, unless the
   * command is already running. A refused command is not repeated.
   */
  void follow(String line) {
    if (!unfinishedCommands().contains(line)) {
      journal.accept("as status says: isochrone " + line);
      var _ = submit(line, Duration.ZERO);
    }
  }

  /**
   * Begins a command. If another story is already running the same command line, returns that run
   * instead.
   */
  private Future<Boolean> submit(String line, Duration patience) {
    return commands.compute(
        line,
        (same, earlier) ->
            earlier == null || earlier.isDone()
                ? inThread("command", () -> repeat(line, patience))
                : earlier);
  }

  /**
   * Runs a command, and repeats it for up to {@code patience} while it is refused for now. Returns
   * whether it has succeeded.
   */
  private boolean repeat(String line, Duration patience) throws InterruptedException {
    TimeLimit deadline = TimeLimit.in(patience, params.ticker());
    recorder.faultBegins("run", line);
    Result result = takeovers.run(line);
    while (result.isWorthRepeating() && !deadline.isExpired() && !closed.isRequested()) {
      closed.sleep(RETRY_INTERVAL);
      result = takeovers.run(line);
    }
    recorder.faultEnds("run", line);
    note(line, result.isDone() ? Optional.empty() : Optional.of(result.reason()));
    return result.isDone();
  }

  private void note(String line, Optional<String> refusal) {
    (refusal.isEmpty() ? done : refused).incrementAndGet();
    journal.accept("  " + line + ": " + refusal.map(why -> "refused, " + why).orElse("done"));
  }

  /** Runs a command on the caller's thread. */
  Result runOnce(String line) {
    List<String> words =
        Arrays.stream(line.split(" ", -1))
            .map(word -> word.equals(Step.KEY) ? "file:" + params.deployment().wrappingKey() : word)
            .toList();
    Result result = params.commands().run(words, servers.endpoints());
    // A command that this class has cancelled may fail in any way; that is no defect of the
    // product.
    boolean isAbandoned =
        Optional.ofNullable(commands.get(line)).filter(Future::isCancelled).isPresent();
    if (result.isDefect() && !isAbandoned) {
      defects.add(
          new Finding(
              Violation.INTERNAL_ERROR,
              line,
              "'isochrone " + line + "' failed: " + result.reason(),
              List.of()));
    }
    return result;
  }

  /**
   * Cancels the {@code node} and {@code partition} commands that still wait for a region which has
   * left the cluster.
   */
  void abandon(String region) {
    Pattern waitsForRegion = Pattern.compile("^(node|partition) \\w+ " + region + "\\b");
    commands.forEach((line, command) -> {
      if (waitsForRegion.matcher(line).find()) {
        command.cancel(/* mayInterruptIfRunning= */ true);
      }
    });
  }

  List<String> unfinishedCommands() {
    return commands.entrySet().stream()
        .filter(command -> !command.getValue().isDone())
        .map(Map.Entry::getKey)
        .toList();
  }

  List<Takeover> takeovers() {
    return takeovers.all();
  }

  /**
   * Adds a finding for each command that ended with an internal error, and the counts of done and
   * refused commands.
   */
  void report(Findings findings) {
    defects.forEach(findings::add);
    findings.setFigure("commands_done", done.get());
    findings.setFigure("commands_refused", refused.get());
  }

  private static <T> Future<T> inThread(String name, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return task;
  }

  /** Ends all stories and commands. Afterwards no server is started any more. */
  @Override
  public void close() {
    closed.request();
    commands.values().forEach(command -> command.cancel(/* mayInterruptIfRunning= */ true));
    for (Future<?> story : stories) {
      try {
        var _ = story.get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException e) {
        // Reported by hasEndedStories, unless the round has failed before.
      }
    }
  }
}
