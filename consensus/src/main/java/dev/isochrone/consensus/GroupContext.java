package dev.isochrone.consensus;

/**
 * What a member of a Raft group needs from the server on which it runs.
 *
 * @param peerTerms asks other members for their current Raft terms
 * @param transfer fetches the complete state of the state machine from another member
 * @param failureListener notified when the member stops after an unrecoverable error
 */
public record GroupContext(
    PeerTermClient peerTerms, StateTransfer transfer, FailureListener failureListener) {}
