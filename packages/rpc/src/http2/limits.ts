/** The limits that client and server set for the peer. */

/** How much the peer may send before it has been read, on each stream and on the whole connection. */
export const RECEIVE_WINDOW_BYTES = 8 << 20;
/** If more than this is unsent, a peer that asks for further acknowledgements is disconnected, because it doesn't read them. */
export const UNSENT_BYTES_MAX = 64 << 20;
/** How many streams a client may have open on a connection. Each watch takes one, and clients queue further calls behind them. */
export const STREAMS_MAX = 16_384;
