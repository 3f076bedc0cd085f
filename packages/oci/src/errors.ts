/** What has gone wrong, so that callers can decide what to do. The errors' messages are those of containerd. */
export type ImageErrorKind = "not-found" | "denied" | "invalid" | "unavailable";

export class ImageError extends Error {
  override name = "ImageError";
  readonly kind: ImageErrorKind;

  constructor(kind: ImageErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** An error that may not occur at the next attempt, such as status 429, 5xx, or a broken connection. */
export class PassingError extends ImageError {
  /** The time to wait that the registry has asked for (header Retry-After). */
  readonly retryAfter_ms: number | undefined;

  constructor(message: string, retryAfter_ms?: number, options?: ErrorOptions) {
    super("unavailable", message, options);
    this.retryAfter_ms = retryAfter_ms;
  }
}
