package dev.isochrone.chaos.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.FaultEvent;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;

/** Converts the events of a history to and from JSON objects, one for each line. */
final class EventJson {
  static final String HEADER = "history";
  static final String INVOKE = "invoke";
  static final String OK = "ok";
  static final String FAIL = "fail";
  static final String UNKNOWN = "unknown";
  static final String FAULT = "fault";

  private static final int FORMAT = 1;

  private EventJson() {}

  static void header(ObjectNode json, Provenance provenance) {
    json.put("type", HEADER);
    json.put("format", FORMAT);
    json.put("drill", provenance.drill());
    json.put("seed", provenance.seed());
    json.put("build", provenance.build());
  }

  static Provenance provenance(JsonNode json) {
    long format = number(json, "format");
    if (format != FORMAT) {
      throw new IllegalArgumentException(
          "unsupported format " + format + "; this version reads format " + FORMAT);
    }
    return new Provenance(text(json, "drill"), number(json, "seed"), text(json, "build"));
  }

  static void invocation(ObjectNode json, Operation operation) {
    json.put("type", INVOKE);
    json.put("i", operation.id());
    json.put("t_ns", operation.invokedNanos());
    json.put("proc", operation.client().process());
    json.put("session", operation.client().session());
    json.put("region", operation.client().region());
    json.put("k", operation.key());
    ActionJson.write(json, operation.action());
  }

  static Operation operation(JsonNode json) {
    return new Operation(
        number(json, "i"),
        new Client(
            Math.toIntExact(number(json, "proc")), text(json, "session"), text(json, "region")),
        text(json, "k"),
        ActionJson.read(json),
        number(json, "t_ns"),
        OperationOutcome.Open.OPEN);
  }

  /** Writes the outcome of an operation that has ended. */
  static void outcome(ObjectNode json, Operation operation) {
    OperationOutcome outcome = operation.outcome();
    switch (outcome) {
      case OperationOutcome.Ok ok -> {
        outcome(json, OK, operation.id(), ok.nanos());
        AnswerJson.write(json, ok.answer());
      }
      case OperationOutcome.Failed failed -> {
        outcome(json, FAIL, operation.id(), failed.nanos());
        json.put("code", failed.code());
      }
      case OperationOutcome.Unknown unknown -> {
        outcome(json, UNKNOWN, operation.id(), unknown.nanos());
        json.put("code", unknown.code());
      }
      default -> throw new AssertionError(outcome);
    }
  }

  private static void outcome(ObjectNode json, String type, long id, long nanos) {
    json.put("type", type);
    json.put("i", id);
    json.put("t_ns", nanos);
  }

  static OperationOutcome outcome(JsonNode json) {
    long nanos = number(json, "t_ns");
    return switch (text(json, "type")) {
      case OK -> new OperationOutcome.Ok(nanos, AnswerJson.read(json));
      case FAIL -> new OperationOutcome.Failed(nanos, text(json, "code"));
      case UNKNOWN -> new OperationOutcome.Unknown(nanos, text(json, "code"));
      default -> throw new AssertionError(json);
    };
  }

  static void fault(ObjectNode json, FaultEvent fault) {
    json.put("type", FAULT);
    json.put("t_ns", fault.nanos());
    json.put("fault", fault.fault());
    json.put("target", fault.target());
    json.put("begins", fault.begins());
  }

  static FaultEvent fault(JsonNode json) {
    return new FaultEvent(
        number(json, "t_ns"),
        text(json, "fault"),
        text(json, "target"),
        member(json, "begins").asBoolean());
  }

  static String text(JsonNode json, String name) {
    JsonNode member = member(json, name);
    if (!member.isTextual()) {
      throw new IllegalArgumentException("'" + name + "' must be a string");
    }
    return member.textValue();
  }

  static long number(JsonNode json, String name) {
    JsonNode member = member(json, name);
    if (!member.isIntegralNumber() || !member.canConvertToLong()) {
      throw new IllegalArgumentException("'" + name + "' must be an integer");
    }
    return member.longValue();
  }

  static JsonNode member(JsonNode json, String name) {
    JsonNode member = json.get(name);
    if (member == null) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return member;
  }
}
