/** A node's certificate files, for `flotilla certs` and the `kubeadm certs` of a node's shell. */
export {
  CA_NAMES,
  CERTIFICATES,
  caFile,
  type ManagedCertificate,
  RESTART_NOTE,
  readCa,
  renewCertificate,
} from "./certificates.ts";
export { formatExpiration, parseExpiryMs } from "./expiration.ts";
export { type CertificateFiles, systemFiles } from "./files.ts";
