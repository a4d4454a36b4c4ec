package dev.isochrone.sql.write;

import com.google.common.base.Utf8;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.activity.Notification;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.workspace.SessionChannels;
import java.util.Objects;
import java.util.Optional;

/**
 * {@code LISTEN}, {@code UNLISTEN}, {@code NOTIFY} and their functions.
 *
 * <p>A session collects its notifications, and writes them when its transaction commits. Code that
 * runs for a gRPC request, such as a trigger, has no SQL session around it, and its transaction is
 * <i>bounded</i>. It can notify, but not listen.
 */
public final class Notifications {
  private static final int CHANNEL_BYTES_MAX = 63;
  private static final int PAYLOAD_BYTES_MAX = 7_999;

  private Notifications() {}

  /** Runs a statement, and returns its tag. */
  @CanIgnoreReturnValue
  public static String run(Context context, Control.OfChannel statement) {
    if (statement instanceof Control.Notify notify) {
      send(context, notify.channel(), notify.payload());
      return "NOTIFY";
    } else if (statement instanceof Control.Listen listen) {
      requireLevel(context);
      if (context.transaction().isBounded()) {
        throw SqlException.notSupported("LISTEN outside a session");
      }
      channelsOf(context)
          .listen(context.activity(), context.schema().database().oid(), listen.channel());
      return "LISTEN";
    } else if (context.workspace().channels().hasListened()) {
      channelsOf(context).unlisten(((Control.Unlisten) statement).channel());
    }
    return "UNLISTEN";
  }

  public static void define(Overloads functions) {
    functions.scalar(
        "pg_notify(text, text) void volatile nonstrict",
        call -> {
          send(
              (Context) call.environment(),
              Objects.toString(call.orNull(0), ""),
              Objects.toString(call.orNull(1), ""));
          return "";
        });
    functions.generator(
        "pg_listening_channels() text volatile",
        call -> ((Context) call.environment()).workspace().channels().names().iterator());
  }

  private static void send(Context context, String channel, String payload) {
    requireLevel(context);
    SessionActivity session = context.activity();
    if (channel.isEmpty() || Utf8.encodedLength(channel) > CHANNEL_BYTES_MAX) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "the name of a channel has 1 to %s bytes", CHANNEL_BYTES_MAX);
    } else if (Utf8.encodedLength(payload) > PAYLOAD_BYTES_MAX) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("payload string too long");
    } else if (!session.canSignal()
        && context.setting("transaction_read_only").equals(Optional.of("on"))) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute NOTIFY in a session that may only read");
    }
    SessionChannels channels = channelsOf(context);
    channels.add(
        new Notification(context.schema().database().oid(), session.pid(), channel, payload));
    if (context.transaction().isBounded()) {
      // The engine does not see the commit of a gRPC request, so the notification is written at
      // once.
      channels.flush(context.transaction().stored());
    }
  }

  /**
   * Returns the session's channels. It first begins the transaction, because only its savepoints
   * and its end undo or commit changes of the channels.
   */
  private static SessionChannels channelsOf(Context context) {
    var _ = context.transaction();
    return context.workspace().channels();
  }

  private static void requireLevel(Context context) {
    FormatChecks.require(context.store(), FormatFeature.SQL_OBJECTS, "LISTEN or NOTIFY");
  }
}
