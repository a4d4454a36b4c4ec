package dev.isochrone.zone.encryption;

import dev.isochrone.server.encryption.Keyring;

/**
 * Which encryption keys a node has and needs. A region's keys are numbered from 1. They are stored
 * wrapped, that is, encrypted by the operator's wrapping key, and a node must unwrap them to use
 * them.
 *
 * @param version the version of the region's set of keys that the node has stored and unwrapped; 0
 *     if it has none
 * @param primary the number of the key with which it encrypts new data, or {@link Keyring#PLAIN} if
 *     it does not encrypt
 * @param oldest its disk may have bytes under this key and later ones; {@link Keyring#PLAIN}: also
 *     rows in plaintext
 * @param hasPlainRowKeys whether its disk may have the primary keys of rows, and indexed values, in
 *     plaintext
 * @param problem why it lacks newer keys, or can no longer unwrap its keys; empty if nothing failed
 */
public record KeyState(
    long version, int primary, int oldest, boolean hasPlainRowKeys, String problem) {}
