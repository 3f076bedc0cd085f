import assert from "node:assert/strict";
import http from "node:http";
import { after, before, test } from "node:test";
import { Events, IngressClasses, Ingresses } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { IngressFixture, listen } from "./testing/fixture.ts";

const fixture = new IngressFixture();
before(async () => {
  await fixture.start();
  await fixture.service("web", ["web-1", "web-2"]);
  await fixture.service("api");
});
after(() => fixture.stop());

const ok = ({ code }: { code: number }) => code === 200;

test("requests are routed by host and path, balanced round-robin, and get X-Forwarded headers", async () => {
  fixture.ingress("shop", "shop.test", { "/": "web", "/api": "api" });
  await fixture.requestUntil({ host: "shop.test" }, ok);
  const pods = await Promise.all(
    [1, 2].map(async () => (await fixture.request({ host: "shop.test", path: "/apis" })).echo.pod),
  );
  assert.deepEqual(pods.sort(), ["web-1", "web-2"]);

  const { echo } = await fixture.request({
    host: "shop.test",
    path: "/api/x?y=1",
    method: "POST",
    body: "hello",
  });
  assert.deepEqual([echo.pod, echo.url, echo.body], ["api", "/api/x?y=1", "hello"]);
  const {
    host,
    "x-forwarded-for": from,
    "x-forwarded-proto": proto,
    "x-forwarded-port": port,
  } = echo.headers!;
  assert.deepEqual([host, from, proto, port], ["shop.test", "127.0.0.1", "http", "80"]);

  assert.equal((await fixture.request({ host: "other.test" })).text, "default backend - 404\n");
  await eventually("a line in the access log", () =>
    fixture.log.some((line) =>
      /"POST \/api\/x\?y=1 HTTP\/1\.1" 200 \d+ .*\[default-api-80\]/.test(line),
    ),
  );

  const { status } = await eventually("an address", () => {
    const found = fixture.api.all(Ingresses).find(({ metadata }) => metadata.name === "shop");
    return found?.status?.loadBalancer?.ingress && found;
  });
  assert.deepEqual(status!.loadBalancer!.ingress, [{ ip: "192.0.2.1" }]);
});

test("rewrite-target puts the captured groups into the path", async () => {
  fixture.ingress(
    "rewrite",
    "rewrite.test",
    { "/old(/|$)(.*)": "api" },
    { "rewrite-target": "/new/$2", "use-regex": "true" },
  );
  const { echo } = await fixture.requestUntil({ host: "rewrite.test", path: "/old/a%20b?c=d" }, ok);
  assert.equal(echo.url, "/new/a%20b?c=d");
  assert.equal((await fixture.request({ host: "rewrite.test", path: "/OLD" })).echo.url, "/new/");
});

test("redirects and app-root", async () => {
  fixture.ingress(
    "moved",
    "moved.test",
    { "/": "web" },
    { "permanent-redirect": "https://example.com/" },
  );
  const moved = await fixture.requestUntil({ host: "moved.test" }, ({ code }) => code === 301);
  assert.equal(moved.headers.location, "https://example.com/");
  fixture.ingress("root", "root.test", { "/": "web" }, { "app-root": "/app" });
  const root = await fixture.requestUntil({ host: "root.test" }, ({ code }) => code === 302);
  assert.equal(root.headers.location, "/app");
  assert.equal((await fixture.request({ host: "root.test", path: "/app" })).code, 200);
  fixture.ingress("secure", "secure.test", { "/": "web" }, { "force-ssl-redirect": "true" });
  const secure = await fixture.requestUntil(
    { host: "secure.test", path: "/a?b" },
    ({ code }) => code === 308,
  );
  assert.equal(secure.headers.location, "https://secure.test/a?b");
});

test("basic authentication accepts htpasswd hashes, and a missing Secret denies all requests", async () => {
  const users = [
    // written by: openssl passwd -apr1 -salt Aps8wJnv secret
    "md5:$apr1$Aps8wJnv$JAeA6OOLTVaAjJuLMhkKj1",
    "sha:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=",
    "slow:$2b$04$s3raHUNLIZ5OhB3wykeA7OapNucLbO00RGAE7K8Akx.u77pcp2.OS",
  ];
  fixture.secret("users", { auth: `${users.join("\n")}\n` });
  fixture.ingress(
    "login",
    "login.test",
    { "/": "web" },
    { "auth-type": "basic", "auth-secret": "users", "auth-realm": "Members" },
  );

  const refused = await fixture.requestUntil({ host: "login.test" }, ({ code }) => code === 401);
  assert.equal(refused.headers["www-authenticate"], 'Basic realm="Members"');

  const login = async (text: string) => {
    const authorization = `Basic ${Buffer.from(text).toString("base64")}`;
    return (await fixture.request({ host: "login.test", headers: { authorization } })).code;
  };
  const codes = await Promise.all(
    ["md5:secret", "sha:secret", "slow:secret", "md5:wrong", "slow:wrong", "nobody:secret"].map(
      login,
    ),
  );
  assert.deepEqual(codes, [200, 200, 200, 401, 401, 401]);

  fixture.ingress(
    "lost",
    "lost.test",
    { "/": "web" },
    { "auth-type": "basic", "auth-secret": "missing" },
  );
  await fixture.requestUntil({ host: "lost.test" }, ({ code }) => code === 401);
});

test("an external authentication server authorizes each request and supplies the user", async () => {
  const server = http.createServer(({ headers }, response) => {
    if (headers.cookie === "session=ann") response.setHeader("X-User", "ann");
    response.writeHead(headers.cookie ? 200 : 401).end();
  });
  const port = await listen(server);
  const annotations = {
    "auth-url": `http://127.0.0.1:${port}/auth`,
    "auth-response-headers": "X-User",
    "auth-signin": "https://login.test/start",
  };
  fixture.ingress("sso", "sso.test", { "/": "web" }, annotations);

  const refused = await fixture.requestUntil(
    { host: "sso.test", path: "/a?b" },
    ({ code }) => code === 302,
  );
  assert.equal(
    refused.headers.location,
    `https://login.test/start?rd=${encodeURIComponent("http://sso.test/a?b")}`,
  );

  const user = async (cookie: string) => {
    const { echo } = await fixture.request({
      host: "sso.test",
      headers: { cookie, "x-user": "forged" },
    });
    return echo.headers!["x-user"];
  };
  assert.deepEqual([await user("session=ann"), await user("session=unknown")], ["ann", undefined]);

  server.close();
  server.closeAllConnections();
  assert.equal(
    (await fixture.request({ host: "sso.test", headers: { cookie: "session=ann" } })).code,
    500,
  );
});

test("only allowed CIDRs get through, and oversized bodies are rejected", async () => {
  fixture.ingress(
    "closed",
    "closed.test",
    { "/": "web" },
    { "whitelist-source-range": "10.0.0.0/8, 192.168.0.1" },
  );
  await fixture.requestUntil({ host: "closed.test" }, ({ code }) => code === 403);
  fixture.ingress(
    "small",
    "small.test",
    { "/": "web" },
    { "proxy-body-size": "1k", "whitelist-source-range": "127.0.0.0/8" },
  );
  await fixture.requestUntil({ host: "small.test" }, ok);
  const send = (size: number, headers = {}) =>
    fixture.request({ host: "small.test", method: "POST", body: "x".repeat(size), headers });
  assert.deepEqual([(await send(1024)).code, (await send(1025)).code], [200, 413]);
  assert.equal((await send(5000, { "transfer-encoding": "chunked" })).code, 413);
});

test("a client that sends too many requests gets 503", async () => {
  fixture.ingress(
    "calm",
    "calm.test",
    { "/": "web" },
    { "limit-rpm": "1", "limit-burst-multiplier": "10" },
  );
  await fixture.requestUntil({ host: "calm.test" }, ok);
  await fixture.requestUntil({ host: "calm.test" }, ({ code }) => code === 503);
  assert.ok(ok(await fixture.request({ host: "small.test" })));
});

test("CORS headers and preflight responses", async () => {
  fixture.ingress(
    "cors",
    "cors.test",
    { "/": "web" },
    { "enable-cors": "true", "cors-allow-origin": "https://*.example.com" },
  );
  await fixture.requestUntil({ host: "cors.test" }, ok);
  const headers = { origin: "https://a.example.com", "access-control-request-method": "PUT" };
  const preflight = await fixture.request({ host: "cors.test", method: "OPTIONS", headers });
  assert.equal(preflight.code, 204);
  assert.equal(preflight.headers["access-control-allow-origin"], "https://a.example.com");
  const other = await fixture.request({
    host: "cors.test",
    headers: { origin: "https://example.org" },
  });
  assert.equal(other.headers["access-control-allow-origin"], undefined);
});

test("cookie affinity keeps a client on the same pod", async () => {
  fixture.ingress(
    "sticky",
    "sticky.test",
    { "/": "web" },
    { affinity: "cookie", "session-cookie-name": "route" },
  );
  const first = await fixture.requestUntil({ host: "sticky.test" }, ok);
  const cookie = first.headers["set-cookie"]![0]!.split(";")[0]!;
  assert.match(cookie, /^route=/);
  const again = await Promise.all(
    [1, 2, 3].map(() => fixture.request({ host: "sticky.test", headers: { cookie } })),
  );
  assert.deepEqual(
    again.map(({ echo }) => echo.pod),
    Array(3).fill(first.echo.pod),
  );
});

test("a canary gets the requests that opt in", async () => {
  fixture.ingress("main", "canary.test", { "/": "web" });
  fixture.ingress(
    "next",
    "canary.test",
    { "/": "api" },
    { canary: "true", "canary-by-header": "X-Canary", "canary-weight": "0" },
  );
  await fixture.requestUntil(
    { host: "canary.test", headers: { "x-canary": "always" } },
    ({ echo }) => echo.pod === "api",
  );
  assert.match((await fixture.request({ host: "canary.test" })).echo.pod!, /^web/);
});

test("an unreachable pod is skipped, and without any pod the response is 503", async () => {
  const [dead] = await fixture.service("half", ["dead", "alive"]);
  dead!.close();
  fixture.ingress("half", "half.test", { "/": "half", "/gone": "nowhere" });
  await fixture.requestUntil({ host: "half.test" }, ok);
  const replies = await Promise.all(
    [1, 2, 3, 4].map(() => fixture.request({ host: "half.test", method: "POST", body: "once" })),
  );
  assert.deepEqual(
    replies.map(({ echo }) => [echo.pod, echo.body]),
    Array(4).fill(["alive", "once"]),
  );
  assert.equal((await fixture.request({ host: "half.test", path: "/gone" })).code, 503);
});

test("unsupported annotations cause events, and unsupported access control fails closed", async () => {
  fixture.ingress("odd", "odd.test", { "/": "web" }, { "proxy-next-upstream": "error" });
  fixture.ingress(
    "snippet",
    "snippet.test",
    { "/": "web" },
    { "configuration-snippet": "deny all;" },
  );
  await fixture.requestUntil({ host: "odd.test" }, ok);
  await fixture.requestUntil({ host: "snippet.test" }, ({ code }) => code === 503);
  await eventually("an event", () =>
    fixture.api
      .all(Events)
      .some(
        ({ message }) =>
          message ===
          "annotation nginx.ingress.kubernetes.io/proxy-next-upstream is not supported, and has no effect",
      ),
  );
});

test("the Ingresses of the class nginx are left to ingress-nginx once its IngressClass exists", async () => {
  fixture.ingress("theirs", "theirs.test", { "/": "web" });
  await fixture.requestUntil({ host: "theirs.test" }, ok);
  fixture.api.seed(IngressClasses, {
    metadata: { name: "nginx" },
    spec: { controller: "k8s.io/ingress-nginx" },
  });
  await fixture.requestUntil({ host: "theirs.test" }, ({ code }) => code === 404);
  await fixture.api.delete(IngressClasses, "nginx");
  await fixture.requestUntil({ host: "theirs.test" }, ok);
});
