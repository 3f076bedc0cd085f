/** The cluster's certificate authorities, and the certificates and kubeconfigs of all its parts and users. */
export { adminKubeconfig, contextName } from "./administrator.ts";
export { loadAuthorities, type StoreAccess, storeAccess } from "./authorities.ts";
export { namesOf, writeMachineAccess } from "./machine-files.ts";
