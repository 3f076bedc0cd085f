import type { PostStartHooks } from "../bootstrap/post-start-hooks.ts";
import type { Readiness } from "../bootstrap/readiness.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import type { HealthCheck } from "./health.ts";

const ALL = ["healthz", "livez", "readyz"] as const;

/** Returns the checks of /healthz, /livez and /readyz, with upstream's names and in its order. */
export function healthChecks(
  store: EtcdStore,
  readiness: Readiness,
  hooks: PostStartHooks,
): HealthCheck[] {
  const started = (name: string, hook: (typeof hooks.names)[number]): HealthCheck[] => [
    {
      name,
      on: ["healthz", "readyz"],
      check: () => (hooks.isFinished(hook) ? undefined : "not finished"),
    },
    { name, on: ["livez"], check: () => (hooks.isLive(hook) ? undefined : "not finished") },
  ];
  const probe = () => store.probe();

  return [
    { name: "ping", on: ALL, check: () => undefined },
    // Upstream's check detects a blocked log. Here, that would block the whole process, including
    // this response.
    { name: "log", on: ALL, check: () => undefined },
    { name: "etcd", on: ALL, probe, check: () => store.fault },
    { name: "etcd-readiness", on: ["readyz"], probe, check: () => store.fault ?? store.staleness },
    {
      name: "informer-sync",
      on: ["readyz"],
      check: () => (store.ready ? undefined : "caches are not synced"),
    },
    ...hooks.names.flatMap((name) => started(`poststarthook/${name}`, name)),
    ...started("autoregister-completion", "kube-apiserver-autoregistration"),
    {
      name: "shutdown",
      on: ["readyz"],
      check: () => (readiness.shuttingDown ? "process is shutting down" : undefined),
    },
  ];
}
