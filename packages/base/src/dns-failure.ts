/** Builds a SERVFAIL response to a DNS query, so that the client needn't wait for a timeout. */
export function dnsFailure(query: Uint8Array): Uint8Array {
  const response = Uint8Array.from(query);
  if (response.length < 4) return response;
  response[2] = new DataView(response.buffer).getUint8(2) | 0x80; // QR: this is a response
  response[3] = 0x80 | 2; // RA, and RCODE = SERVFAIL
  return response;
}
