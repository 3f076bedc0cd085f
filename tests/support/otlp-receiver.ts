// A collector for tests. It accepts OTLP over gRPC, and decodes it without the SDK's code. The
// field numbers are those of opentelemetry/proto/trace/v1/trace.proto.
import { promisify } from "node:util";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { Server, ServerCredentials, type sendUnaryData } from "@grpc/grpc-js";

const EXPORT = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";

export interface ReceivedSpan {
  service: string;
  name: string;
  /** These three are hexadecimal. A root span has the parent "". */
  traceId: string;
  spanId: string;
  parentId: string;
  /** Those whose values are strings or integers. */
  attributes: Record<string, string>;
}

export class OtlpReceiver {
  readonly spans: ReceivedSpan[] = [];
  private readonly server = new Server();

  /** Listens on all addresses, so that nodes can connect. Resolves to the port. */
  listen(port = 0): Promise<number> {
    const unchanged = (bytes: Buffer) => bytes;
    const receive = ({ request }: { request: Buffer }, respond: sendUnaryData<Buffer>) => {
      this.spans.push(...decodeRequest(request));
      respond(null, Buffer.alloc(0));
    };
    this.server.register(EXPORT, receive, unchanged, unchanged, "unary");
    return promisify(this.server.bindAsync.bind(this.server))(
      `0.0.0.0:${port}`,
      ServerCredentials.createInsecure(),
    );
  }

  /**
   * Returns a line for each span of a trace whose ancestors have all arrived, such as "apiserver:
   * POST … > apiserver: Mutating admission".
   */
  paths(traceId: string): string[] {
    const spans = this.spans.filter((span) => span.traceId === traceId);
    const below = (id: string, prefix: string): string[] =>
      spans
        .filter(({ parentId }) => parentId === id)
        .flatMap(({ service, name, spanId }) => [
          `${prefix}${service}: ${name}`,
          ...below(spanId, `${prefix}${service}: ${name} > `),
        ]);
    return below("", "");
  }

  close(): void {
    this.server.forceShutdown();
  }
}

function decodeRequest(request: Buffer): ReceivedSpan[] {
  return fields(request, 1).flatMap((resourceSpans) => {
    const service = decodeAttributes(field(resourceSpans, 1), 1)["service.name"] ?? "";
    return fields(resourceSpans, 2)
      .flatMap((scopeSpans) => fields(scopeSpans, 2))
      .map((span) => ({
        service,
        name: field(span, 5).toString(),
        traceId: field(span, 1).toString("hex"),
        spanId: field(span, 2).toString("hex"),
        parentId: field(span, 4).toString("hex"),
        attributes: decodeAttributes(span, 9),
      }));
  });
}

function decodeAttributes(message: Buffer, number: number): Record<string, string> {
  const getText = (value: Buffer) => (fields(value, 3)[0] ?? field(value, 1)).toString();
  return Object.fromEntries(
    fields(message, number).map((pair) => [field(pair, 1).toString(), getText(field(pair, 2))]),
  );
}

const field = (message: Buffer, number: number): Buffer =>
  fields(message, number)[0] ?? Buffer.alloc(0);

/** Returns the values of a field. Integers are returned as decimal text. */
function fields(message: Buffer, number: number): Buffer[] {
  const reader = new BinaryReader(message);
  const values: Buffer[] = [];
  while (reader.pos < reader.len) {
    const [found, type] = reader.tag();
    if (found !== number) {
      reader.skip(type);
    } else {
      values.push(
        type === WireType.Varint
          ? Buffer.from(String(reader.int64()))
          : Buffer.from(reader.bytes()),
      );
    }
  }
  return values;
}
