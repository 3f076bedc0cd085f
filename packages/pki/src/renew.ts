import { AsnConvert } from "@peculiar/asn1-schema";
import {
  Certificate,
  ExtendedKeyUsage,
  id_ce_extKeyUsage,
  id_ce_subjectAltName,
  id_kp_clientAuth,
  id_kp_serverAuth,
  SubjectAlternativeName,
} from "@peculiar/asn1-x509";
import { fromDer } from "./asn1.ts";
import { type IssueEnv, issue, type KeyPair, type Usage } from "./certificate.ts";
import { pemBody } from "./keys.ts";
import { decodeAltNames, decodeName } from "./name.ts";

const USAGES: Record<string, Usage> = {
  [id_kp_serverAuth]: "server",
  [id_kp_clientAuth]: "client",
};

/**
 * Issues a new key and certificate with the subject, the SANs and the extended key usages of an
 * existing one, as `kubeadm certs renew` does.
 * @param validityMs defaults to a year
 * @throws Error if the certificate is malformed
 */
export function renew(
  signer: KeyPair,
  certPem: string,
  env: IssueEnv,
  validityMs?: number,
): KeyPair {
  const { subject, extensions = [] } = fromDer(
    pemBody(certPem, "CERTIFICATE"),
    Certificate,
  ).tbsCertificate;
  const items = <T>(id: string, type: new () => T[]): T[] =>
    [...extensions]
      .filter(({ extnID }) => extnID === id)
      .flatMap(({ extnValue }) => [...AsnConvert.parse(extnValue, type)]);
  const options = {
    subject: decodeName(subject),
    ...decodeAltNames(items(id_ce_subjectAltName, SubjectAlternativeName)),
    usages: items(id_ce_extKeyUsage, ExtendedKeyUsage)
      .map((id) => USAGES[id])
      .filter((usage) => usage !== undefined),
    ...(validityMs !== undefined && { validityMs }),
  };
  return issue(signer, options, env);
}
