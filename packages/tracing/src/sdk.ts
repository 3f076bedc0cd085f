// The only file that imports the OpenTelemetry SDK. The build makes it a bundle of its own, which a
// process only reads if tracing is on.
import { AsyncLocalStorage } from "node:async_hooks";
import { hostname } from "node:os";
import {
  type Clock,
  GIT_VERSION,
  type Logger,
  type Span,
  type SpanOptions,
  type Tracer,
} from "@flotilla/base";
import * as otel from "@opentelemetry/api";
import { ExportResultCode, parseTraceParent } from "@opentelemetry/core";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-grpc";
import { resourceFromAttributes } from "@opentelemetry/resources";
import {
  BatchSpanProcessor,
  ParentBasedSampler,
  type SpanExporter,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from "@opentelemetry/sdk-trace";
import { collectorUrl, MILLION, type TracedService, type TracingSettings } from "./settings.ts";

/**
 * Further spans are dropped while this many wait for a slow or unreachable collector. It is the
 * SDK's default.
 */
export const MAX_QUEUE_SPANS = 2048;
/** Attributes contain text that clients choose, such as URLs. */
const MAX_ATTRIBUTE_CHARS = 1024;
/**
 * Shorter than the SDK's five seconds, so that a trace is complete by the time its user opens it.
 */
const EXPORT_DELAY_MS = 1000;
/** An unresponsive collector may delay a shutdown by this long. */
const MAX_SHUTDOWN_MS = 1000;
/**
 * A span stays active for this long after its end, for the calls that it has triggered but not
 * awaited, such as a pod's status update. Timers and connections inherit the span in which they
 * were created, and without a limit they would extend its trace forever.
 */
const LINGER_MS = 1000;

const KINDS = { server: otel.SpanKind.SERVER, client: otel.SpanKind.CLIENT };

export interface SdkTracer extends Tracer {
  /** Sends the remaining spans. Never rejects. */
  shutdown(): Promise<void>;
}

/**
 * Creates a tracer that samples spans and exports them in batches with the OpenTelemetry SDK.
 * @param exporter by default, spans are sent to `settings.endpoint`
 */
export function createTracer(
  { clock, log }: { clock: Clock; log: Logger },
  service: TracedService,
  settings: TracingSettings,
  exporter: SpanExporter = new OTLPTraceExporter({ url: collectorUrl(settings.endpoint) }),
): SdkTracer {
  const provider = new TracerProvider({
    resource: resourceFromAttributes({
      "service.name": service.name,
      "service.instance.id": service.instance || hostname(),
      "service.version": GIT_VERSION,
    }),
    sampler: new ParentBasedSampler({
      root: new TraceIdRatioBasedSampler(settings.samplingRatePerMillion / MILLION),
    }),
    spanLimits: { attributeValueLengthLimit: MAX_ATTRIBUTE_CHARS },
    spanProcessors: [
      new BatchSpanProcessor({
        exporter: loggingOutages(exporter, log, settings.endpoint),
        maxQueueSize: MAX_QUEUE_SPANS,
        scheduledDelayMillis: EXPORT_DELAY_MS,
      }),
    ],
  });
  return new OpenTelemetryTracer(provider, clock);
}

/** Logs when exports begin to fail and when they work again, instead of every failure. */
function loggingOutages(exporter: SpanExporter, log: Logger, endpoint: string): SpanExporter {
  let isFailing = false;
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        const failed = result.code !== ExportResultCode.SUCCESS;
        if (failed && !isFailing) {
          log.warn("could not export spans, dropping them", {
            endpoint,
            why: result.error?.message,
          });
        }
        if (!failed && isFailing) log.info("exporting spans again", { endpoint });
        isFailing = failed;
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
}

class OpenTelemetryTracer implements SdkTracer {
  private readonly provider: TracerProvider;
  private readonly tracer: otel.Tracer;
  private readonly clock: Clock;
  private readonly active = new AsyncLocalStorage<Span | undefined>();

  constructor(provider: TracerProvider, clock: Clock) {
    this.provider = provider;
    this.tracer = provider.getTracer("flotilla");
    this.clock = clock;
  }

  start(name: string, { parent, link, kind, attributes }: SpanOptions = {}): Span {
    const parentContext = parent && parseTraceParent(parent);
    const linked = link && parseTraceParent(link);
    const context = parentContext
      ? otel.trace.setSpanContext(otel.ROOT_CONTEXT, parentContext)
      : otel.ROOT_CONTEXT;
    const options = {
      kind: kind && KINDS[kind],
      attributes,
      links: linked ? [{ context: linked }] : [],
    };
    return new OpenTelemetrySpan(this.tracer.startSpan(name, options, context), this.clock);
  }

  activate<T>(span: Span | undefined, work: () => T): T {
    return this.active.run(span, work);
  }

  async run<T>(name: string, options: SpanOptions, work: (span: Span) => Promise<T>): Promise<T> {
    const span = this.start(name, options);
    try {
      const result = await this.activate(span, () => work(span));
      span.end();
      return result;
    } catch (error) {
      span.end(error instanceof Error ? error.message : String(error));
      throw error;
    }
  }

  child<T>(name: string, options: SpanOptions, work: () => Promise<T>): Promise<T> {
    const parent = this.traceparent();
    return parent === undefined ? work() : this.run(name, { ...options, parent }, work);
  }

  traceparent(): string | undefined {
    const span = this.active.getStore();
    return span instanceof OpenTelemetrySpan ? span.traceparent() : undefined;
  }

  shutdown(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.setTimeout(resolve, MAX_SHUTDOWN_MS);
      const done = () => {
        timer.cancel();
        resolve();
      };
      // A failed export has been logged already.
      this.provider.shutdown().then(done, done);
    });
  }
}

class OpenTelemetrySpan implements Span {
  private readonly span: otel.Span;
  private readonly clock: Clock;
  private endedMs = Number.POSITIVE_INFINITY;

  constructor(span: otel.Span, clock: Clock) {
    this.span = span;
    this.clock = clock;
  }

  setAttributes(attributes: otel.Attributes): void {
    this.span.setAttributes(attributes);
  }

  end(error?: string): void {
    if (error !== undefined) {
      this.span.setStatus({
        code: otel.SpanStatusCode.ERROR,
        message: error.slice(0, MAX_ATTRIBUTE_CHARS),
      });
    }
    this.span.end();
    this.endedMs = this.clock.monotonic();
  }

  /**
   * Returns undefined if the span can't have children, because it isn't sampled or ended too long
   * ago.
   */
  traceparent(): string | undefined {
    const { traceId, spanId, traceFlags } = this.span.spanContext();
    if (
      !(traceFlags & otel.TraceFlags.SAMPLED) ||
      this.clock.monotonic() - this.endedMs > LINGER_MS
    ) {
      return undefined;
    }
    return `00-${traceId}-${spanId}-01`;
  }
}
