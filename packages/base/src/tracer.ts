/**
 * Records spans for distributed tracing. A component only has a Tracer if tracing is on, so that it
 * otherwise pays for nothing but a check for undefined. `@flotilla/tracing` implements this
 * interface with the OpenTelemetry SDK.
 *
 * A span's context is passed between processes as a traceparent of W3C Trace Context, such as
 * "00-4bf92f3577b34da6a3ce929d0e0e4737-00f067aa0ba902b7-01". Within a process, the active span
 * follows callbacks and promises.
 */
export interface Tracer {
  /**
   * Starts a span, which the caller must end. Without a valid `parent` it begins a new trace,
   * whether or not a span is active.
   */
  start(name: string, options?: SpanOptions): Span;
  /** Calls `work` with this span as the active one, or with none. */
  activate<T>(span: Span | undefined, work: () => T): T;
  /** Starts a span as `start` does. It is active during `work`, and ends with it. */
  run<T>(name: string, options: SpanOptions, work: (span: Span) => Promise<T>): Promise<T>;
  /**
   * Runs `work` in a child of the active span. If no sampled span is active, it only calls `work`.
   */
  child<T>(
    name: string,
    options: Pick<SpanOptions, "kind" | "attributes">,
    work: () => Promise<T>,
  ): Promise<T>;
  /** Returns the traceparent of the active span, or undefined if no sampled span is active. */
  traceparent(): string | undefined;
}

export type SpanAttributes = Readonly<Record<string, string | number | boolean | undefined>>;

export interface SpanOptions {
  /** A traceparent. The new span is sampled if that one is. */
  parent?: string | undefined;
  /** The traceparent of a related span, which doesn't affect sampling. */
  link?: string | undefined;
  /** The side of a remote call. By default the span is internal. */
  kind?: "server" | "client";
  attributes?: SpanAttributes;
}

export interface Span {
  setAttributes(attributes: SpanAttributes): void;
  /**
   * Ends the span.
   * @param error why the operation has failed, if it has
   */
  end(error?: string): void;
}
