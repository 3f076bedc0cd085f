/** The cluster's CAs, and the certificates and kubeconfigs of its components and users. */
export { contextName, formatAdminKubeconfig, writeHostKubeconfigs } from "./admin-kubeconfig.ts";
export { type EtcdCredentials, etcdCredentials, loadCas, saveCas } from "./ca.ts";
export { hollowKubeconfig } from "./hollow-kubeconfig.ts";
export {
  credentialFiles,
  writeNodeCredentials,
} from "./node-files.ts";
