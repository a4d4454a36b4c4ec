package dev.isochrone.zone.sql.lock;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Map;

/**
 * The answer of a keeper to published claims.
 *
 * @param isHome whether it serves the home of advisory locks
 * @param unguarded by table id, the last write that a leader admitted before it learned of a holder
 */
public record Receipt(boolean isHome, Map<Long, HlcTimestamp> unguarded) {}
