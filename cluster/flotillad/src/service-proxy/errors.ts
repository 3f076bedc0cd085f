/** Thrown when a request can't be proxied. The message is shown to the user. */
export class ProxyError extends Error {
  override name = "ProxyError";
  /** The HTTP status code. */
  readonly code: number;
  /** Suggested commands for troubleshooting. */
  readonly suggestions: readonly string[];

  constructor(
    code: number,
    message: string,
    suggestions: readonly string[] = [],
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.code = code;
    this.suggestions = suggestions;
  }

  /** Returns whether the error may clear within seconds, so that browsers should retry. */
  get isTransient(): boolean {
    return this.code === 503;
  }
}
