/** The addons of every cluster: kube-proxy, DNS, Ingress and RBAC. Start with `apply.ts`. */
export { ADDON_RECORD, applyAddons, applyKubeProxy, putObject } from "./apply.ts";
export { createHostAccessPolicy } from "./host-access-policy.ts";
export { clusterInfo, createAddonConfig, installAddons } from "./install.ts";
export {
  ADMIN_BINDING,
  FAILOVER_KEY,
  kubeadmConfig,
  kubeletConfigObjects,
  NODE_GROUP,
  POD_NETWORK,
  ROTATION_BINDING,
} from "./kubeadm.ts";
export { ENCRYPTION_KEY, formatPodNetwork } from "./multi-host.ts";
export { type AddonConfig, runtimeClass } from "./objects.ts";
export { permissions } from "./rbac.ts";
export { standardStorageClass } from "./storage-class.ts";
