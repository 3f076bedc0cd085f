import assert from "node:assert/strict";
import { test } from "node:test";
import type { Channel } from "@flotilla/rpc";
import { SystemContainers } from "./containers.ts";

test("containers that only borrow one of our images are no components", async () => {
  const images: Record<string, string> = {
    "kube-dns": "flotilla/kube-dns:v1",
    "helper-pod": "flotilla/kube-controller-manager:v1",
    client: "flotilla/workload:v1",
  };
  async function call(_: unknown, { containerId }: { containerId?: string }) {
    if (!containerId) return { containers: Object.keys(images).map((id) => ({ id })) };

    const labels = { "io.kubernetes.container.name": containerId };
    return { status: { labels, image: { image: images[containerId] } }, info: {} };
  }
  const containers = new SystemContainers({ call } as unknown as Channel, "");

  await containers.refresh();

  assert.deepEqual(containers.known(), [{ component: "kube-dns", attempt: 0, main: undefined }]);
});
