package dev.isochrone.sql.write;

import com.google.common.reflect.Reflection;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.ForwardedRun;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** A node in us-east that forwards statements to the other regions of a {@link MemoryStore}. */
final class TestGateway {
  /** For each forwarded statement, whether its home has run it. */
  final List<Boolean> forwarded = new CopyOnWriteArrayList<>();

  final TestSession session;
  long millis;
  BooleanSupplier isCurrent = () -> true;
  Runnable beforeAnswer = () -> {};

  private final MemoryStore store;
  private final Engine home = TestSession.node(7);

  TestGateway(MemoryStore store) {
    this.store = store;
    this.session = new TestSession(nodeIn("us-east"), TestSession.node(8, () -> millis));
  }

  private Store nodeIn(String region) {
    InvocationHandler plain = Proxy.getInvocationHandler(store.in(region));
    return Reflection.newProxy(
        Store.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "canForward" -> true;
              case "userRegion" -> new Region("us-east");
              case "forward" -> Optional.of(forward((Region) arguments[0], (Bytes) arguments[1]));
              default -> plain.invoke(proxy, method, arguments);
            });
  }

  private Bytes forward(Region region, Bytes statement) {
    Bytes answer = ForwardedRun.answer(nodeIn(region.name()), home, statement, isCurrent);
    forwarded.add(answer.length() > 0);
    beforeAnswer.run();
    return answer;
  }
}
