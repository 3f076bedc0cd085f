/**
 * kubeadm's phases, as functions from a spec to a node's files. They do no I/O. `flotilla init` and
 * `join` write the files of their own host, and flotillad writes the files of all nodes before any
 * of them starts.
 */
export {
  createCertificates,
  listCertificateNames,
  listSharedFiles,
  toKeyPairFiles,
} from "./certs.ts";
export { createConfigFiles, createManifests } from "./control-plane.ts";
export {
  ADMIN,
  createAddonKubeconfigs,
  createControlPlaneKubeconfigs,
  createKubeconfig,
  createKubeletKubeconfig,
  getLoadBalancerUrl,
  getNodeEndpoint,
  KUBELET_CERTIFICATE,
  SUPER_ADMIN,
} from "./kubeconfig.ts";
export { type NodeFile, type PhaseInput, SECRET_MODE } from "./phase.ts";
