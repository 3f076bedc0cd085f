// Stands in for csr.ts of @flotilla/pki. Checking a request's signature needs node:crypto, and the
// ASN.1 library that parses the request would add 120 kB to the playground.
export function parseCsr(): never {
  throw new Error("certificate requests are not supported in the playground");
}

export const signCsr = parseCsr;
export const createCsr = parseCsr;
