/**
 * Records the requests of a client, like client-go's `tools/metrics`. gRPC calls are reported as
 * the equivalent REST requests.
 */
export interface ClientMetrics {
  /**
   * Called for each attempt, and for each watch.
   * @param host the server's "host:port"
   * @param code the HTTP status code, or undefined if there was no response
   */
  attempted(method: string, host: string, code: number | undefined): void;
  /** Called once for each request other than a watch, with the duration of all its attempts. */
  finished(method: string, host: string, seconds: number): void;
}
