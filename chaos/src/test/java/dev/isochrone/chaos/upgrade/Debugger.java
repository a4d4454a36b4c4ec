package dev.isochrone.chaos.upgrade;

import static com.google.common.collect.MoreCollectors.onlyElement;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Halts a server at a breakpoint, so that a kill falls on an exact step of a protocol. A release
 * can't get hooks for tests, but the names of its methods never change.
 */
record Debugger(VirtualMachine server) {
  private static final String HOST = "127.0.0.1";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The option with which a JVM accepts {@link #attach}. */
  static String jvmOption(int port) {
    return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=" + HOST + ":" + port;
  }

  /** Connects to a JVM until that ends. */
  static Debugger attach(int port) throws Exception {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
            .collect(onlyElement());
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    requireNonNull(arguments.get("hostname")).setValue(HOST);
    requireNonNull(arguments.get("port")).setValue(Integer.toString(port));
    return new Debugger(connector.attach(arguments));
  }

  /**
   * Starts an operation, and halts all threads of the server for good when one enters a method.
   * Fails if none does.
   *
   * @param breakpoint the end of a class's name and a method, such as {@code
   *     coordinator.Commit#decide}
   * @param start must not wait for the server
   * @return the result of {@code start}
   */
  <T> T runUntil(String breakpoint, Callable<T> start) throws Exception {
    String[] names = breakpoint.split("#", -1);
    ClassPrepareRequest loading = server.eventRequestManager().createClassPrepareRequest();
    loading.addClassFilter("*." + names[0]);
    loading.enable();
    server.allClasses().stream()
        .filter(type -> type.name().endsWith("." + names[0]) && type.isPrepared())
        .forEach(type -> setBreakpoint(type, names[1]));
    T started = start.call();
    while (true) {
      EventSet events = server.eventQueue().remove(TIMEOUT.toMillis());
      assertThat(events).withFailMessage("the server did not reach %s", breakpoint).isNotNull();
      for (Event event : events) {
        if (event instanceof BreakpointEvent) {
          return started;
        } else if (event instanceof ClassPrepareEvent loaded) {
          setBreakpoint(loaded.referenceType(), names[1]);
        }
      }
      events.resume();
    }
  }

  private void setBreakpoint(ReferenceType type, String name) {
    List<Method> methods = type.methodsByName(name);
    assertThat(methods).as("methods %s of %s", name, type.name()).hasSize(1);
    server.eventRequestManager().createBreakpointRequest(methods.get(0).location()).enable();
  }
}
