package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Encoding;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Zones;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * The settings of one session, as {@code SET}, {@code RESET} and {@code SHOW} see them. Settings
 * are transactional: a rollback undoes a {@code SET}, and a {@code SET LOCAL} ends with its
 * transaction in any case. So do the <b>modes</b> of a transaction (isolation, read-only and
 * deferrable), which begin with the values of their {@code default_} settings.
 *
 * <p>All values are in an immutable {@code Snapshot}, which each change replaces. So a savepoint
 * only has to keep a snapshot, and a rollback to {@code restore} it.
 *
 * <p>A <b>forwarded</b> statement is one that the gateway sends to the region that has all its
 * rows. A node there runs it with a copy of these settings.
 */
final class Settings {
  /** Applications may invent settings with a dot in their names. */
  private static final Pattern CUSTOM_NAME =
      Pattern.compile("(?!isochrone\\.)[a-z_][\\w$]*+\\.[\\w$.]++");

  private static final String SUPERUSER = "is_superuser";

  /**
   * The settings that are not sent with a forwarded statement. Nodes of 0.4.0 would refuse {@code
   * plan_cache_mode}.
   */
  private static final Set<String> STAYING =
      Set.of(SUPERUSER, SharedPlans.MODE, Setting.PARTIAL_COMMITS);

  private static final int CUSTOM_MAX = 1_000;
  private static final int ENTRY_BYTES = 128;
  private static final int CHARACTERS_MAX = 16 << 10;

  /**
   * The settings at one moment. The maps have the values that were set, by their names in lower
   * case. The other components are parsed from {@code current}.
   *
   * @param committed the values that stay if the transaction commits
   * @param current the values in force, including those of {@code SET LOCAL}
   */
  record Snapshot(
      Map<String, String> committed,
      Map<String, String> current,
      ZoneId timeZone,
      Encoding encoding,
      List<String> searchPath,
      Duration statementTimeout,
      Duration lockTimeout,
      long workBytes,
      SqlTransaction.Reach reach) {}

  private final String user;

  /**
   * The values to which {@code RESET} returns: those of the connection, its role and its database.
   */
  private final Map<String, String> initial = new HashMap<>();

  /** The values that {@code report} has last sent to the client. */
  private final Map<String, String> reported = new HashMap<>();

  /** The names that can't change any more in this transaction; see {@code freeze}. */
  private final List<Set<String>> frozen = new ArrayList<>();

  /**
   * The names of the custom settings. As in PostgreSQL, such a setting remains, with an empty
   * value, after a rollback or {@code RESET}.
   */
  private final Set<String> custom = new HashSet<>();

  /** The results of {@link #find} since the last change. Each statement asks for several. */
  private final Map<String, Optional<String>> found = new HashMap<>();

  /** See {@code checkRolesBy}. */
  private BiPredicate<String, String> roleCheck = (name, value) -> false;

  /** Reserves more bytes in the session's memory budget, or throws. */
  private LongConsumer keep = bytes -> {};

  private long bytes;
  private long customBytes;
  private Snapshot now;

  /** The settings at the start of the transaction, which a rollback restores. */
  private Snapshot atBegin;

  /** Whether a value may have changed since the last {@code report} to the client. */
  private boolean hasChanged = true;

  /**
   * Whether {@code now} was replaced in this transaction, so that a commit must drop its local
   * values.
   */
  private boolean hasUncommitted;

  private boolean areWritesForbidden;

  /**
   * Creates the settings of a new session.
   *
   * @param startup the values to which {@code RESET} returns
   */
  Settings(String user, Map<String, String> startup) {
    this.user = user;
    startup.forEach((name, value) -> initial.put(key(name), check(key(name), value)));
    initial.putIfAbsent(Authority.SESSION_USER, user);
    this.now = snapshotOf(initial, initial);
    this.atBegin = now;
  }

  /** Makes the memory of these settings count against the session's budget. */
  void countIn(Budget budget) {
    keep = budget::keep;
    budget.count(() -> bytes + customBytes);
  }

  /** An estimate of the memory that the present {@link #snapshot} takes. */
  long bytes() {
    return bytes;
  }

  /**
   * Sets the check for a new value of {@code role} or of the session user. It gets the setting's
   * name and value, throws if the session may not take that role, and returns whether the role is a
   * superuser. {@link Authority#onSet} does that.
   */
  void checkRolesBy(BiPredicate<String, String> check) {
    roleCheck = check;
  }

  /**
   * Adds the stored settings of the user's role and of the database to those that the client has
   * sent. The client's values win, and then the role's. It also checks that the user may take the
   * initial {@code role}.
   */
  void logIn(Map<String, String> ofRole, Map<String, String> ofDatabase) {
    ofRole.forEach(initial::putIfAbsent);
    ofDatabase.forEach(initial::putIfAbsent);
    initial.keySet().removeIf(name -> Limit.named(name).isPresent());
    // Only the database can give this setting a value.
    initial.compute(Database.SURVIVE, (key, ignored) -> ofDatabase.get(key));
    initial.put(
        SUPERUSER, roleCheck.test(Authority.ROLE, valueIn(initial, Authority.ROLE)) ? "on" : "off");
    restore(snapshotOf(initial, initial));
    endTransaction(/* isCommitted= */ true);
  }

  String user() {
    return user;
  }

  ZoneId timeZone() {
    return now.timeZone();
  }

  Styles styles() {
    return now.reach().styles();
  }

  Encoding encoding() {
    return now.encoding();
  }

  List<String> searchPath() {
    return now.searchPath();
  }

  Duration lockTimeout() {
    return now.lockTimeout();
  }

  Duration statementTimeout() {
    return now.statementTimeout();
  }

  Duration idleTimeout(boolean isInBlock) {
    String value = now.current().get(isInBlock ? Setting.IDLE_IN_TRANSACTION : Setting.IDLE);
    return value == null ? Duration.ZERO : SettingValues.duration(value);
  }

  long workBytes() {
    return now.workBytes();
  }

  SqlTransaction.Reach reach() {
    return now.reach();
  }

  /** Makes all further transactions read-only, whatever their statements say. */
  void forbidWrites() {
    areWritesForbidden = true;
    found.clear();
  }

  boolean areWritesForbidden() {
    return areWritesForbidden;
  }

  Optional<String> find(String name) {
    Optional<String> value = found.getOrDefault(name, Optional.empty());
    if (value.isEmpty()) {
      value = lookUp(key(name));
      if (Setting.ALL.containsKey(name)) {
        found.put(name, value);
      }
    }
    return value;
  }

  private Optional<String> lookUp(String key) {
    if (areWritesForbidden && key.equals(Setting.READ_ONLY)) {
      return Optional.of("on");
    }
    String value = now.current().getOrDefault(key, custom.contains(key) ? "" : null);
    if (value != null) {
      return Optional.of(value);
    }
    return Setting.MODES.contains(key)
        ? Optional.of(valueIn(atBegin.current(), "default_" + key))
        : Optional.ofNullable(Setting.ALL.get(key)).map(Setting::initial);
  }

  String get(String name) {
    return find(name).orElseThrow(() -> unknown(name));
  }

  /** Whether the client has given the setting a value, even the default one. */
  boolean isSet(String name) {
    return now.current().containsKey(key(name));
  }

  /** The name as PostgreSQL spells it. */
  static String spelling(String name) {
    Setting setting = Setting.ALL.get(key(name));
    return setting == null ? name : setting.name();
  }

  /** All but the custom ones, by their spelling. */
  Map<String, String> all() {
    Map<String, String> all = new LinkedHashMap<>();
    Setting.ALL.values().forEach(setting -> all.put(setting.name(), get(setting.name())));
    return all;
  }

  /**
   * Runs {@code SET}, or with {@code isLocal} {@code SET LOCAL}. It reserves memory for a value
   * that grows, which can fail. The modes are exempt, because {@code COMMIT AND CHAIN} sets them
   * after its commit, when it must not fail any more. A frozen setting accepts only the value that
   * it has.
   */
  void set(String name, String text, boolean isLocal) {
    String key = key(name);
    String value = check(key, text);
    int growth = value.length() - find(key).map(String::length).orElse(-ENTRY_BYTES - key.length());
    if (growth > 0
        && !Setting.MODES.contains(key)) { // COMMIT AND CHAIN sets the modes after its commit.
      keep.accept(growth);
    }
    if (key.equals(Database.SURVIVE)) {
      throw LoginSettings.onlyOfDatabases();
    } else if (key.equals("datestyle")) {
      // A new value can name only a part of the date style, and keeps the rest of the present one.
      value = styles().withDateStyle(text).dateStyle();
    }
    // A transaction may become read-only even after its modes are frozen.
    boolean restricts = key.equals(Setting.READ_ONLY) && value.equals("on");
    if (Iterables.any(frozen, names -> names.contains(key))
        && !restricts
        && !value.equals(get(key))) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error(
          "%s must be set before any query of the transaction", key);
    } else if (!Setting.ALL.containsKey(key) && !custom.contains(key)) {
      if (custom.size() >= CUSTOM_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "a session has at most %s custom settings", CUSTOM_MAX);
      }
      custom.add(key);
      customBytes += ENTRY_BYTES + key.length();
    }
    // A new session user also resets the role. A new role is assigned below.
    if (key.equals(Authority.ROLE) || key.equals(Authority.SESSION_USER)) {
      assign(SUPERUSER, roleCheck.test(key, value) ? "on" : "off", isLocal);
      assign(Authority.ROLE, Authority.NO_ROLE, isLocal);
    }
    assign(key, value, isLocal);
  }

  /**
   * Changes the value in force. The value outlasts the transaction unless it is local or a mode.
   */
  private void assign(String key, String value, boolean isLocal) {
    boolean lasts = !isLocal && !Setting.MODES.contains(key);
    restore(
        snapshotOf(
            lasts ? with(now.committed(), key, value) : now.committed(),
            with(now.current(), key, value)));
  }

  void reset(String name, boolean isLocal) {
    Setting setting = Setting.ALL.get(key(name));
    set(name, initial.getOrDefault(key(name), setting == null ? "" : setting.initial()), isLocal);
    if (key(name).equals(Setting.CONSISTENCY) && !initial.containsKey(key(name))) {
      // Removes the value instead of keeping the default, so that the default read levels of tables
      // apply again.
      restore(
          snapshotOf(
              isLocal ? now.committed() : without(now.committed(), key(name)),
              without(now.current(), key(name))));
    }
  }

  /** Runs {@code RESET ALL}, which keeps the modes of the transaction, and the roles. */
  void resetAll() {
    Map<String, String> current = new HashMap<>(now.current());
    current.keySet().retainAll(Setting.MODES);
    current.putAll(initial);
    Map<String, String> committed = new HashMap<>(initial);
    Set<String> kept = Set.of(Authority.ROLE, Authority.SESSION_USER, SUPERUSER);
    committed.putAll(Maps.filterKeys(now.committed(), kept::contains));
    current.putAll(Maps.filterKeys(now.current(), kept::contains));
    restore(snapshotOf(committed, current));
  }

  /** Refuses changes of these settings until the transaction ends, because it has used them. */
  void freeze(Set<String> names) {
    if (!frozen.contains(names)) {
      frozen.add(names);
    }
  }

  Snapshot snapshot() {
    return now;
  }

  /**
   * The settings to send with a forwarded statement. Custom settings can hold user data, so they
   * are sent only if the text names them.
   */
  Map<String, String> toForward(String text) {
    return with(
        Maps.filterKeys(
            now.current(),
            key -> Setting.ALL.containsKey(key) ? !STAYING.contains(key) : text.contains(key)),
        Setting.READ_ONLY,
        get(Setting.READ_ONLY));
  }

  /**
   * Prepares the settings of a forwarded statement: keeps it in this region, and caps its statement
   * and lock timeouts, where zero stands for no timeout. Only the parsed values change, so {@code
   * current_setting} still shows the session's values. A later change of any setting parses all
   * values anew, and so drops these limits.
   */
  void confine(Duration runMax, Duration lockWaitMax) {
    now =
        new Snapshot(
            now.committed(),
            now.current(),
            timeZone(),
            encoding(),
            searchPath(),
            statementTimeout().isZero() ? runMax : Comparators.min(statementTimeout(), runMax),
            lockTimeout().isZero() ? lockWaitMax : Comparators.min(lockTimeout(), lockWaitMax),
            workBytes(),
            new SqlTransaction.Reach(
                /* pushesDown= */ true,
                /* isLocal= */ true,
                /* allowsPartialCommit= */ true,
                styles()));
  }

  /** Makes a snapshot the present one. Not only rollbacks use this, but all changes of values. */
  void restore(Snapshot snapshot) {
    if (!snapshot.equals(now)) {
      hasChanged = true;
      bytes = bytesOf(snapshot.current()) + bytesOf(snapshot.committed());
    }
    now = snapshot;
    hasUncommitted = true;
    found.clear();
  }

  /** Unlike other settings, {@code READ ONLY} also ends when its savepoint is released. */
  void restoreReadOnly(Snapshot earlier) {
    String value = earlier.current().get(Setting.READ_ONLY);
    if (!Objects.equals(value, now.current().get(Setting.READ_ONLY))) {
      restore(
          snapshotOf(
              now.committed(),
              value == null
                  ? without(now.current(), Setting.READ_ONLY)
                  : with(now.current(), Setting.READ_ONLY, value)));
    }
  }

  void endTransaction(boolean isCommitted) {
    if (!isCommitted) {
      restore(atBegin);
    } else if (hasUncommitted) {
      restore(snapshotOf(now.committed(), now.committed()));
    }
    atBegin = now;
    frozen.clear();
    hasUncommitted = false;
  }

  /** Passes on the values that the client must know, and does not know yet. */
  void report(BiConsumer<String, String> client) {
    if (hasChanged) {
      hasChanged = false;
      for (String name : Setting.REPORTED) {
        String value = get(name);
        if (!value.equals(reported.put(name, value))) {
          client.accept(name, value);
        }
      }
    }
  }

  /**
   * Checks that a session may give a setting this value, and returns the value as {@code SHOW}
   * prints it.
   */
  static String check(String key, String value) {
    Setting setting = Setting.ALL.get(key);
    if (key.length() + value.length() > CHARACTERS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a setting has at most %s characters", CHARACTERS_MAX);
    } else if (Limit.named(key).isPresent()) {
      throw SqlState.CANT_CHANGE_RUNTIME_PARAM
          .error("parameter \"%s\" belongs to a role or a database", key)
          .withHint("Use ALTER ROLE ... SET or ALTER DATABASE ... SET.");
    } else if (setting == null && !CUSTOM_NAME.matcher(key).matches()) {
      throw unknown(key);
    }
    return setting == null ? value : setting.check(value);
  }

  private static Snapshot snapshotOf(Map<String, String> committed, Map<String, String> current) {
    String role = valueIn(current, Authority.ROLE);
    String user = role.equals(Authority.NO_ROLE) ? valueIn(current, Authority.SESSION_USER) : role;
    return new Snapshot(
        committed,
        current,
        Zones.named(valueIn(current, "timezone")),
        Encoding.named(valueIn(current, "client_encoding")),
        SettingValues.names(valueIn(current, "search_path")).stream()
            .map(schema -> schema.equals("$user") ? user : schema)
            .toList(),
        SettingValues.duration(valueIn(current, "statement_timeout")),
        SettingValues.duration(valueIn(current, "lock_timeout")),
        SettingValues.workBytes(valueIn(current, "work_mem")),
        new SqlTransaction.Reach(
            valueIn(current, Setting.PUSH_DOWN).equals("on"),
            valueIn(current, Setting.REGIONS).equals("local"),
            valueIn(current, Setting.PARTIAL_COMMITS).equals("on"),
            stylesIn(current)));
  }

  private static long bytesOf(Map<String, String> values) {
    return values.values().stream().mapToLong(value -> ENTRY_BYTES + value.length()).sum();
  }

  private static Styles stylesIn(Map<String, String> values) {
    Styles dates = Styles.DEFAULT.withDateStyle(valueIn(values, "datestyle"));
    return new Styles(
        dates.dates(),
        dates.order(),
        valueIn(values, "intervalstyle").equals("iso_8601"),
        valueIn(values, "bytea_output").equals("escape"));
  }

  private static String valueIn(Map<String, String> values, String key) {
    return values.getOrDefault(key, requireNonNull(Setting.ALL.get(key)).initial());
  }

  private static Map<String, String> with(Map<String, String> values, String key, String value) {
    Map<String, String> copy = new HashMap<>(values);
    copy.put(key, value);
    return copy;
  }

  private static Map<String, String> without(Map<String, String> values, String key) {
    Map<String, String> copy = new HashMap<>(values);
    copy.remove(key);
    return copy;
  }

  private static String key(String name) {
    return Ascii.toLowerCase(name);
  }

  private static SqlException unknown(String name) {
    return SqlState.UNDEFINED_OBJECT
        .error("unrecognized configuration parameter \"%s\"", name)
        .withHint("SHOW ALL lists the settings.");
  }
}
