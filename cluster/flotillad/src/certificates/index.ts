/** The cluster's certificate authorities, and the certificates and kubeconfigs of all its parts and users. */
export { adminKubeconfig, contextName } from "./admin-kubeconfig.ts";
export { loadAuthorities, type StoreAccess, storeAccess } from "./ca.ts";
export { namesOf, writeMachineAccess } from "./node-files.ts";
