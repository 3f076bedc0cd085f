import { eventually } from "@flotilla/testing";
import { BUSYBOX } from "../../../support/images.ts";
import type { ApiAccess } from "../../bench/api-access.ts";
import { send } from "./simulated-nodes.ts";

const TIMEOUT_MS = 300_000;
const POLL_INTERVAL_MS = 200;

/** Half of the pods run to completion. The others serve HTTP until they are deleted. */
const COMMANDS = [["true"], ["httpd", "-f", "-p", "80", "-h", "/www"]];

/**
 * A pod with everything that incomplete cleanup could leak on its node: several volume types, a
 * token, and a probe.
 */
const buildPod = (name: string, i: number) => ({
  metadata: { name, labels: { soak: "container" } },
  spec: {
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 1,
    volumes: [
      { name: "settings", configMap: { name: "settings" } },
      { name: "work", emptyDir: {} },
      { name: "memory", emptyDir: { medium: "Memory" } },
    ],
    containers: [
      {
        name: "c",
        image: BUSYBOX,
        command: COMMANDS[i % 2],
        env: [{ name: "NODE", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
        volumeMounts: [
          { name: "settings", mountPath: "/etc/settings" },
          { name: "work", mountPath: "/data" },
          { name: "memory", mountPath: "/tmp" },
        ],
        ...(i % 2 === 1 ? { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 } } : {}),
      },
    ],
  },
});

/**
 * Runs pods with real containers, waits until each is ready or has terminated, and deletes them.
 */
export async function runContainers(
  api: ApiAccess,
  namespace: string,
  prefix: string,
  count: number,
): Promise<void> {
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const list = async (): Promise<any[]> =>
    (await send(api, "GET", `${pods}?labelSelector=soak%3Dcontainer`)).items;
  for (let i = 0; i < count; i++) await send(api, "POST", pods, buildPod(`${prefix}-${i}`, i));
  const isDone = ({ status }: any) =>
    status.phase === "Succeeded" || status.containerStatuses?.[0]?.ready === true;
  const started = async () => {
    const all = await list();
    const failed = all.find(({ status }) => status.phase === "Failed");
    if (failed) {
      console.error(
        `${failed.metadata.name} has failed: ${JSON.stringify(failed.status.containerStatuses)}`,
      );
    }
    return all.every((pod) => isDone(pod) || pod === failed);
  };
  await eventually(`${count} pods with containers run`, started, TIMEOUT_MS, POLL_INTERVAL_MS);
  await send(api, "DELETE", `${pods}?labelSelector=soak%3Dcontainer`);
  await eventually(
    `${count} pods with containers are gone`,
    async () => (await list()).length === 0,
    TIMEOUT_MS,
    POLL_INTERVAL_MS,
  );
}
