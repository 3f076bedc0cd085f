import { chmodSync } from "node:fs";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "./cluster.ts";
import { busyboxRootfs } from "./images.ts";

/**
 * Starts the smallest cluster: one control plane node that also runs pods.
 * @param fields further top-level fields of the Cluster file
 * @param flags further options of `flotilla up`
 */
export async function upSingleNode(
  cluster: TestCluster,
  fields: object = {},
  flags: string[] = [],
): Promise<void> {
  const file = {
    kind: "Cluster",
    apiVersion: "flotilla.dev/v1alpha1",
    nodes: [{ role: "control-plane", taints: [] }],
    ...fields,
  };
  await cluster.flotilla(["up", "--runtime", "process", "--config", "-", ...flags], {
    stdin: JSON.stringify(file),
  });
}

/** Adds a BusyBox image, and waits until pods can be created. Resolves to the image's name. */
export async function addBusybox(cluster: TestCluster): Promise<string> {
  const image = "busybox:1";
  const rootfs = busyboxRootfs(cluster.home);
  chmodSync(rootfs, 0o755);
  await cluster.flotilla(["image", "add", image, "--path", rootfs]);
  await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
  return image;
}

/**
 * Runs a web server that responds with "hello", behind the LoadBalancer Service `web`. Resolves to
 * the Service's external IP address.
 */
export async function serveHello(cluster: TestCluster): Promise<string> {
  const image = await addBusybox(cluster);
  const command = ["sh", "-c", "echo hello > /www/index.html; exec httpd -f -p 8080 -h /www"];
  await cluster.kubectl("create", "deployment", "web", `--image=${image}`, "--", ...command);
  await cluster.kubectl(
    "expose",
    "deployment",
    "web",
    "--port=80",
    "--target-port=8080",
    "--type=LoadBalancer",
  );
  return eventually("the Service has an external IP address", async () => {
    return (await cluster.json("get", "service", "web")).status.loadBalancer.ingress?.[0]?.ip;
  });
}

/** Waits until the server of `serveHello` responds at this URL. */
export async function expectHello(url: string): Promise<void> {
  await eventually(
    `${url} responds`,
    async () =>
      (await (await fetch(url, { signal: AbortSignal.timeout(5_000) })).text()) === "hello\n",
  );
}
