package dev.isochrone.zone.encryption;

import dev.isochrone.server.encryption.Keyring;

/**
 * Which keys a node has and needs.
 *
 * @param version of the keys that it has stored and unwrapped; 0 if it has none
 * @param primary the key with which it writes, or {@link Keyring#PLAIN}
 * @param oldest its disk may have bytes under this key and later ones; {@link Keyring#PLAIN}: also
 *     rows in plaintext
 * @param hasPlainRowKeys whether its disk may have row keys and indexed values in plaintext
 * @param problem why it lacks newer keys, or can no longer unwrap its keys; empty if nothing failed
 */
public record KeyState(
    long version, int primary, int oldest, boolean hasPlainRowKeys, String problem) {}
