import type { CertificateFiles } from "@flotilla/cluster-spec/certificates/index.ts";
import type { IssueEnv } from "@flotilla/pki";

export interface KubeadmDeps extends CertificateFiles {
  clusterName: string;
  /** The URL at which nodes reach the API: kubeadm's controlPlaneEndpoint. */
  server: string;
  issueEnv: IssueEnv;
  print: (text: string) => void;
  printErr: (text: string) => void;
}
