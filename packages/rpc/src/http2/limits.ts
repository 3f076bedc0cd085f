/** The limits that client and server set for the peer. */

/** The flow-control window for receiving, per stream and per connection. */
export const RECEIVE_WINDOW_BYTES = 8 << 20;
/**
 * Above this many unsent bytes, a peer that requests further ACKs is disconnected, because it isn't
 * reading them.
 */
export const MAX_UNSENT_BYTES = 64 << 20;
/**
 * How many streams a client may have open on a connection. Each watch takes one, and clients queue
 * further calls behind them.
 */
export const MAX_STREAMS = 16_384;
