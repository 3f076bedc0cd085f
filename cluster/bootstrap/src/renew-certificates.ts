import { CERTIFICATE_NAMES, renew } from "./certs.ts";
import { terminateLocal } from "./control/index.ts";
import type { HostDeps } from "./dependencies.ts";

/** Control plane components that load certificates only at startup. */
const COMPONENTS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet"];

/**
 * Renews one certificate or all, as `kubeadm certs renew` does.
 * @param restart whether to restart the components that use them
 */
export async function renewCertificates(deps: HostDeps, name: string, restart: boolean): Promise<void> {
  for (const each of name === "all" ? CERTIFICATE_NAMES : [name]) renew(deps, each);
  const { terminal } = deps;
  if (restart) {
    for (const component of COMPONENTS)
      terminal.print(`[certs] Restarting ${component}: ${(await terminateLocal(component)) || "not running"}`);
  } else if (name === "all") {
    terminal.print(`
Done renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.`);
  }
}
