import assert from "node:assert/strict";
import { get } from "node:http";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { TestCluster } from "../../../support/cluster.ts";

/**
 * Tests that the first Ingress starts the ingress controller, which routes requests to a Service.
 */
export function ingressSuite(cluster: TestCluster, image: string): void {
  test("an Ingress of class nginx works without installing a controller", async () => {
    await cluster.kubectl(
      "create",
      "deployment",
      "site",
      `--image=${image}`,
      "--",
      "sh",
      "-c",
      "echo hello > /www/index.html; httpd -f -p 8080 -h /www",
    );
    await cluster.kubectl("expose", "deployment", "site", "--port=80", "--target-port=8080");
    await cluster.kubectl(
      "create",
      "ingress",
      "site",
      "--class=nginx",
      "--rule=site.test/*=site:80",
    );

    const urls = await cluster.flotilla(["service", "ingress", "-n", "kube-system", "--url"]);
    const [url] = urls.trim().split("\n");
    assert.equal(
      await eventually("the site responds", () => sendRequest(url!, "site.test")),
      "hello\n",
    );

    await cluster.fastKubectl(
      "delete",
      "ingress/site",
      "service/site",
      "deployment/site",
      "--wait=false",
    );
  });
}

/** Returns the body of a 200 response, or undefined. */
function sendRequest(url: string, host: string): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const request = get(
      url,
      { headers: { host }, agent: false, timeout: 5_000 },
      async (response) => {
        let text = "";
        for await (const chunk of response.setEncoding("utf8")) text += chunk;
        resolve(response.statusCode === 200 ? text : undefined);
      },
    );
    request.on("timeout", () => request.destroy(new Error("no response")));
    request.on("error", reject);
  });
}
