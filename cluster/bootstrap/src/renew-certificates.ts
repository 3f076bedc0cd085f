import { CERTIFICATE_NAMES, renew } from "./certs.ts";
import { stopHere } from "./control/index.ts";
import type { HostPorts } from "./dependencies.ts";

/** Everything on a control plane that reads certificates only when it starts. */
const USERS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet"];

/** Renews one certificate or all, as `kubeadm certs renew` does. @param restart ends what uses them, which then starts again by itself */
export async function renewCertificates(ports: HostPorts, name: string, restart: boolean): Promise<void> {
  for (const each of name === "all" ? CERTIFICATE_NAMES : [name]) renew(ports, each);
  const { terminal } = ports;
  if (restart) {
    for (const component of USERS) terminal.say(`[certs] Restarting ${component}: ${(await stopHere(component)) || "it doesn't run"}`);
  } else if (name === "all") {
    terminal.say(`
Done renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.`);
  }
}
