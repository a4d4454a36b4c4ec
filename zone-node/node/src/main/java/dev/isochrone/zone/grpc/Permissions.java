package dev.isochrone.zone.grpc;

import dev.isochrone.model.access.Action;
import dev.isochrone.server.access.Demand;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The permission of every method on the port for clients, as the node's features declare them
 * before that port opens. A method without one needs the action {@code admin}, and fails {@code
 * PermissionsTest}.
 *
 * <p>Most permissions turn a request into a <b>demand</b>: the actions that its caller must be
 * granted on a target, and a detail for the audit log. The details of changes must therefore not
 * contain keys, values or secrets.
 */
public final class Permissions {
  private static final Permission UNDECLARED =
      new Permission.OfRequest<>(
          (rows, request) -> List.of(Demand.toChange(Action.ADMIN)),
          (answer, caller, rows) -> answer);

  /** Every {@code RpcServer} has these methods. */
  private static final List<String> STANDARD =
      List.of(
          "grpc.health.v1.Health/Check",
          "grpc.health.v1.Health/Watch",
          "grpc.reflection.v1.ServerReflection/ServerReflectionInfo");

  private final Map<String, Permission> declared = new HashMap<>();
  private final Set<String> rescues = new HashSet<>();

  public Permissions() {
    STANDARD.forEach(method -> declared.put(method, new Permission.KnownCaller()));
  }

  /** The full names of the methods that have a permission. */
  public Set<String> methods() {
    return Set.copyOf(declared.keySet());
  }

  public Permission of(MethodDescriptor<?, ?> method) {
    return declared.getOrDefault(method.getFullMethodName(), UNDECLARED);
  }

  public boolean isRescue(MethodDescriptor<?, ?> method) {
    return rescues.contains(method.getFullMethodName());
  }

  /** Declares a permission of any kind. */
  public void put(MethodDescriptor<?, ?> method, Permission permission) {
    declared.put(method.getFullMethodName(), permission);
  }

  /** Declares a demand that all requests share. */
  public void needs(MethodDescriptor<?, ?> method, Demand demand) {
    declare(method, (rows, request) -> demand);
  }

  /** Declares a demand that depends on the request. */
  public <Q> void needs(MethodDescriptor<Q, ?> method, Function<Q, Demand> demand) {
    declare(method, (rows, request) -> demand.apply(request));
  }

  /** Declares a demand that depends on the tables and rows that the request names. */
  public <Q> void declare(MethodDescriptor<Q, ?> method, BiFunction<RowDemands, Q, Demand> demand) {
    declareAll(method, demand.andThen(List::of));
  }

  /** The same for a request with several tables. Each demand gets its own audit records. */
  public <Q> void declareAll(
      MethodDescriptor<Q, ?> method, BiFunction<RowDemands, Q, List<Demand>> demands) {
    put(method, new Permission.OfRequest<>(demands, (answer, caller, rows) -> answer));
  }

  /**
   * Declares a method whose answers pass through a filter, which removes what the caller may not
   * see.
   */
  public <Q, A> void filtered(
      MethodDescriptor<Q, A> method, Demand demand, Permission.Filter<A> filter) {
    put(method, new Permission.OfRequest<Q, A>((rows, request) -> List.of(demand), filter));
  }

  /**
   * Declares a change that rescues a node whose disk fails. No other node can serve such a call, so
   * it runs even if the audit log can't be written.
   */
  public <Q> void rescue(MethodDescriptor<Q, ?> method, Function<Q, Demand> demand) {
    needs(method, demand);
    rescues.add(method.getFullMethodName());
  }

  /** The detail of a dry run, for the audit log. */
  public static String dryRun(boolean isDryRun) {
    return flag(isDryRun, "dry-run");
  }

  /** The detail of a flag, for the audit log. */
  public static String flag(boolean isSet, String name) {
    return isSet ? name : "";
  }
}
