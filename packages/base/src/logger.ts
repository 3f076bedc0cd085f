/** Structured logging. Messages are constant strings, and all variable data is in `keys`. */
export interface Logger {
  debug(message: string, keys?: Record<string, unknown>): void;
  info(message: string, keys?: Record<string, unknown>): void;
  warn(message: string, keys?: Record<string, unknown>): void;
  error(message: string, keys?: Record<string, unknown>): void;
  /** Returns a logger that adds `keys` to every line. */
  with(keys: Record<string, unknown>): Logger;
}

/** Discards everything, for tests and users of the libraries. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  with: () => silentLogger,
};
