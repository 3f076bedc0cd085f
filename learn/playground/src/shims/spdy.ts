// Stands in for spdy/connection.ts of @flotilla/streaming. SPDY compresses its headers with a
// dictionary, which browsers can't do.
export class SpdyConnection {
  constructor() {
    throw new Error("SPDY is not supported in the playground");
  }
}
