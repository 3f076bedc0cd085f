import assert from "node:assert/strict";
import http from "node:http";
import { after, before, test } from "node:test";
import { IngressFixture } from "./testing/fixture.ts";

const fixture = new IngressFixture();
before(async () => {
  await fixture.start();
  await fixture.service("pages");
  const failing = http.createServer((request, response) => {
    response.writeHead(Number.parseInt(request.url!.slice(1), 10) || 200).end("the pod's own page");
  });
  await fixture.serve("web", [failing]);
  await fixture.serve("empty", []);
});
after(() => fixture.stop());

test("the default backend serves error pages, and gets the error in headers", async () => {
  const annotations = { "custom-http-errors": "404,503", "default-backend": "pages" };
  fixture.ingress("shop", "shop.test", { "/": "web" }, annotations);
  const accept = { accept: "text/html" };

  const { code, echo } = await fixture.requestUntil(
    { host: "shop.test", path: "/404?a=b", headers: accept },
    (reply) => reply.echo.pod === "pages",
  );
  assert.deepEqual([code, echo.url, echo.method], [200, "/", "GET"]);
  const errorHeaders = Object.entries(echo.headers!).filter(([name]) =>
    /^x-(code|format|original|namespace|ingress|service)/.test(name),
  );
  assert.deepEqual(Object.fromEntries(errorHeaders), {
    "x-code": "404",
    "x-format": "text/html",
    "x-original-uri": "/404?a=b",
    "x-namespace": "default",
    "x-ingress-name": "shop",
    "x-service-name": "web",
    "x-service-port": "80",
  });

  const posted = await fixture.request({
    host: "shop.test",
    path: "/503",
    method: "POST",
    body: "x".repeat(100_000),
  });
  assert.deepEqual([posted.echo.headers!["x-code"], posted.echo.body], ["503", ""]);

  const other = await fixture.request({ host: "shop.test", path: "/500" });
  assert.deepEqual([other.code, other.text], [500, "the pod's own page"]);
});

test("the default backend gets the whole request if the service has no pods", async () => {
  fixture.ingress("closed", "closed.test", { "/": "empty" }, { "default-backend": "pages" });
  const request = { host: "closed.test", path: "/a?b", method: "POST", body: "hello" };
  const { echo } = await fixture.requestUntil(request, (reply) => reply.echo.pod === "pages");
  assert.deepEqual(
    [echo.url, echo.method, echo.body, echo.headers!["x-code"]],
    ["/a?b", "POST", "hello", "503"],
  );
});

test("without a default backend, errors get the page for unknown hosts", async () => {
  fixture.ingress("plain", "plain.test", { "/": "web" }, { "custom-http-errors": "500" });
  const { text } = await fixture.requestUntil(
    { host: "plain.test", path: "/500" },
    ({ code }) => code === 404,
  );
  assert.equal(text, "default backend - 404\n");
});
