import { encodeIndexed, LITERAL, literal, tableSize } from "../http2/hpack-encoder.ts";
import { FIRST_DYNAMIC, STATIC_TABLE } from "../http2/static-table.ts";
import type { CallStatus } from "./call-stream.ts";

const STATUS_200 = encodeIndexed(
  1 + STATIC_TABLE.findIndex(([name, value]) => name === ":status" && value === "200"),
);
const CONTENT_TYPE = 1 + STATIC_TABLE.findIndex(([name]) => name === "content-type");
/**
 * The opening headers once the client's table contains both entries. The content type was added
 * first, so the newer status precedes it.
 */
const STEADY_OPENING = Buffer.concat([STATUS_200, encodeIndexed(FIRST_DYNAMIC + 1)]);
const STEADY_OK = encodeIndexed(FIRST_DYNAMIC);

/**
 * Encodes the few header blocks that a gRPC server sends. Two headers come with every call. They
 * are added to the client's table once, and then take only one byte each.
 */
export class ResponseHeaders {
  private mayIndex = true;
  private resize = false;
  private readonly indexed: ("type" | "status")[] = [];

  /**
   * Stops using the table, because the client's is smaller than the default. The next block must
   * signal that (RFC 7541, §4.2).
   */
  dropTable(): void {
    this.resize = this.mayIndex;
    this.mayIndex = false;
    this.indexed.length = 0;
  }

  /** Encodes `:status: 200` and `content-type: application/grpc`. */
  opening(): Buffer {
    if (this.indexed.length === 2) return STEADY_OPENING;
    return this.block(STATUS_200, this.field("type", CONTENT_TYPE, "application/grpc"));
  }

  /** Encodes `grpc-status: 0`. */
  ok(): Buffer {
    if (this.indexed.length === 2) return STEADY_OK;
    return this.block(this.field("status", "grpc-status", "0"));
  }

  failed(status: CallStatus): Buffer {
    return this.block(...outcome(status));
  }

  /** Encodes a Trailers-Only error response. */
  trailersOnly(status: CallStatus): Buffer {
    return this.block(this.opening(), ...outcome(status));
  }

  private field(key: "type" | "status", name: string | number, value: string): Buffer {
    if (!this.mayIndex) return literal(LITERAL.plain, name, value);
    const at = this.indexed.indexOf(key);
    if (at >= 0) return encodeIndexed(FIRST_DYNAMIC + at);
    this.indexed.unshift(key);
    return literal(LITERAL.indexed, name, value);
  }

  private block(...parts: Buffer[]): Buffer {
    if (this.resize) {
      this.resize = false;
      parts.unshift(tableSize(0));
    }
    const [first] = parts;
    return first && parts.length === 1 ? first : Buffer.concat(parts);
  }
}

const outcome = ({ code, message, metadata = {} }: CallStatus): Buffer[] =>
  Object.entries({ ...metadata, "grpc-status": code, "grpc-message": message }).map(
    ([name, value]) => literal(LITERAL.plain, name, value),
  );
