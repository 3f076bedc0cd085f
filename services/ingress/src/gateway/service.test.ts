import assert from "node:assert/strict";
import { test } from "node:test";
import type { Service, Stored } from "@flotilla/api";
import type { Gateway } from "@flotilla/api/gateway-api.ts";
import { asStored } from "@flotilla/client/fake/index.ts";
import { getPodPort, planService } from "./service.ts";

test("GatewayInfrastructure: the service gets the Gateway's labels and annotations, also those that are added later", () => {
  const proxy: Service = {
    metadata: { name: "ingress", namespace: "kube-system" },
    spec: { selector: { app: "ingress" } },
  };
  const gateway = (infrastructure: Gateway["spec"]["infrastructure"]): Stored<Gateway> =>
    asStored<Gateway>({
      metadata: { name: "web", namespace: "shop" },
      spec: {
        gatewayClassName: "flotilla",
        listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
        infrastructure,
      },
    });
  const plan = (infrastructure: Gateway["spec"]["infrastructure"], existing?: Service) =>
    planService(gateway(infrastructure), proxy, existing, existing ? [existing] : []);

  const first = plan({ labels: { team: "a" } })!;
  assert.deepEqual(first.metadata.labels, { team: "a" });
  assert.equal(plan({ labels: { team: "a" } }, first), undefined);

  const second = plan({ labels: { team: "b" }, annotations: { note: "x" } }, first)!;
  assert.deepEqual(
    [second.metadata.labels, second.metadata.annotations!["note"]],
    [{ team: "b" }, "x"],
  );
  assert.deepEqual(second.spec!.ports, first.spec!.ports);
});

test("of two Services with the same target port, one gets another", () => {
  const proxy: Service = { metadata: { namespace: "kube-system" }, spec: {} };
  const gateways = ["a", "b"].map(
    (name): Gateway => ({
      metadata: { name, namespace: "shop" },
      spec: {
        gatewayClassName: "flotilla",
        listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
      },
    }),
  );
  const services = gateways.map((gateway) => planService(gateway, proxy, undefined, [])!);

  const [first, second] = gateways.map((gateway, i) =>
    planService(gateway, proxy, services[i], services),
  );

  assert.equal(first, undefined);
  assert.equal(getPodPort(second, 80), 20_001);
});
