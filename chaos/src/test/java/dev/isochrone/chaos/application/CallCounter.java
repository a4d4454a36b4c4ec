package dev.isochrone.chaos.application;

import static net.bytebuddy.matcher.ElementMatchers.is;
import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import java.lang.instrument.Instrumentation;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.agent.builder.ResettableClassFileTransformer;
import net.bytebuddy.asm.Advice;

/**
 * Counts the calls of some public methods in the whole process, so that hot code needs no counter
 * of its own. Only one may be open at a time.
 */
public final class CallCounter implements LongSupplier, AutoCloseable {
  private static final LongAdder CALLS = new LongAdder();

  private final Instrumentation instrumentation = ByteBuddyAgent.install();
  private final ResettableClassFileTransformer transformer;

  CallCounter(Class<?> type, String... methods) {
    transformer =
        new AgentBuilder.Default()
            .disableClassFormatChanges()
            .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
            .type(is(type))
            .transform((builder, description, loader, module, domain) ->
                builder.visit(Advice.to(CallCounter.class).on(isPublic().and(namedOneOf(methods)))))
            .installOn(instrumentation);
  }

  /** Public, because the counted classes call it. */
  @Advice.OnMethodEnter(inline = false)
  public static void count() {
    CALLS.increment();
  }

  @Override
  public long getAsLong() {
    return CALLS.sum();
  }

  @Override
  public void close() {
    transformer.reset(instrumentation, AgentBuilder.RedefinitionStrategy.RETRANSFORMATION);
  }
}
