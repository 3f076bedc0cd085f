/** A request can't be proxied. The message is shown to the user. */
export class ProxyError extends Error {
  override name = "ProxyError";
  /** The HTTP status code. */
  readonly code: number;
  /** Suggested commands for troubleshooting. */
  readonly next: readonly string[];

  constructor(code: number, message: string, next: readonly string[] = [], options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.next = next;
  }

  /** Whether the error may clear within seconds, so that browsers should retry. */
  get isPassing(): boolean {
    return this.code === 503;
  }
}
