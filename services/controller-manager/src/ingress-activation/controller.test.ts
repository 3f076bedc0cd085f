import assert from "node:assert/strict";
import { test } from "node:test";
import { Deployments, Events, type Ingress, IngressClasses, Ingresses } from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startIngressActivation } from "./controller.ts";
import { REPLICAS_IN_USE } from "./plan.ts";

test("the proxy runs while an Ingress needs it", async () => {
  const c = startControllers([startIngressActivation]);
  const annotations = { [REPLICAS_IN_USE]: "1" };
  const labels = { app: "ingress" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  c.api.seed(Deployments, {
    metadata: { name: "ingress", namespace: "kube-system", annotations },
    spec: { replicas: 0, selector: { matchLabels: labels }, template },
  });

  const ingress = (name: string, ingressClassName: string) =>
    c.api.seed(Ingresses, {
      metadata: { name, namespace: "default" },
      spec: { ingressClassName },
    } as Ingress);
  const replicas = () => c.api.all(Deployments)[0]!.spec!.replicas;

  c.api.seed(IngressClasses, {
    metadata: { name: "traefik" },
    spec: { controller: "traefik.io/ingress-controller" },
  });
  ingress("theirs", "traefik");
  await c.run();
  assert.equal(replicas(), 0);

  ingress("ours", "nginx");
  await c.run();
  assert.equal(replicas(), 1);

  await c.api.delete(Ingresses, "ours", { namespace: "default" });
  await c.run(50_000);
  assert.equal(replicas(), 1);
  await c.run(20_000);
  assert.equal(replicas(), 0);

  assert.deepEqual(
    c.api.all(Events).map(({ message }) => message),
    [
      "Scaled to 1, because Ingress default/ours needs it",
      "Scaled to 0, because no Ingress and no Gateway is left that needs it",
    ],
  );
  c.stop.abort();
});
