/**
 * Performs HTTP requests. The REST transport uses this interface so that its tests need no sockets.
 */
export interface HttpTransport {
  /** Rejects if there was no response. A response with an error status still resolves. */
  request(request: HttpRequest): Promise<HttpResponse>;
  close(): void;
}

export interface HttpRequest {
  method: string;
  /** Path and query, without the server's address. */
  path: string;
  /** A header with several values is sent several times. */
  headers: Record<string, string | string[]>;
  body?: Uint8Array;
  /**
   * The exchange fails after this many milliseconds without any data. 0 means that it never does.
   */
  timeoutMs: number;
  signal?: AbortSignal;
}

export interface HttpResponse {
  status: number;
  headers: Record<string, string | string[] | undefined>;
  body: AsyncIterable<Uint8Array>;
}
