package dev.isochrone.console;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of calls; {@code answers.d.ts} has the same types for the pages. Times and durations are
 * milliseconds. The values of rows are text, because JavaScript would round large integers.
 */
final class Json {
  private static final ObjectMapper MAPPER = new ObjectMapper().registerModule(values());

  private Json() {}

  static JsonNode read(Bytes body) throws RefusedException {
    try {
      return MAPPER.readTree(body.shared());
    } catch (IOException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "the request is not JSON").asException();
    }
  }

  static Bytes write(Object answer) {
    try {
      return Bytes.wrap(MAPPER.writeValueAsBytes(answer));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static SimpleModule values() {
    SimpleModule module = new SimpleModule();
    for (Class<?> name :
        List.of(
            Region.class,
            Zone.class,
            NodeId.class,
            TableName.class,
            DomainName.class,
            Version.class)) {
      as(module, name, Object::toString);
    }
    as(module, Enum.class, constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    as(module, Optional.class, optional -> ((Optional<?>) optional).orElse(null));
    as(module, Duration.class, Duration::toMillis);
    as(module, Instant.class, Instant::toEpochMilli);
    as(module, HlcTimestamp.class, HlcTimestamp::millis);
    as(module, Bytes.class, Bytes::toHex);
    as(module, Key.class, KeyText::format);
    as(module, Document.class, row -> Maps.transformValues(row.fields(), DocumentJson::text));
    as(
        module,
        Refusal.class,
        refusal -> Map.of("code", refusal.code().name(), "message", refusal.message()));
    as(
        module,
        Outcome.class,
        outcome ->
            ((Outcome<?>) outcome)
                .fold(value -> Map.of("value", value), refusal -> Map.of("error", refusal)));
    return module;
  }

  private static <T> void as(
      SimpleModule module, Class<T> type, Function<T, @Nullable Object> form) {
    module.addSerializer(
        type,
        new JsonSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider others)
              throws IOException {
            others.defaultSerializeValue(form.apply(value), out);
          }
        });
  }
}
