/** The addons of every cluster: kube-proxy, DNS, Ingress and RBAC. Start with `apply.ts`. */
export { ADDON_RECORD, applyAddons, putObject } from "./apply.ts";
export { createHostAccessPolicy } from "./host-access-policy.ts";
export { clusterInfo, installAddons } from "./install.ts";
export { FAILOVER_KEY, kubeadmConfig, POD_NETWORK } from "./kubeadm.ts";
export { ENCRYPTION_KEY, podNetworkObjects } from "./multi-host.ts";
export { runtimeClass } from "./objects.ts";
export { permissions } from "./rbac.ts";
export { standardStorageClass } from "./storage-class.ts";
