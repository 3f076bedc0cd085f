import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { systemClock } from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { runProgram } from "./program.ts";

/** Runs a command against a fake flotillad, and returns the namespace in the request. */
async function requestedNamespace(
  t: TestContext,
  contextNamespace: string,
  ...argv: string[]
): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), "cli-"));
  const state = join(home, ".flotilla/b");
  mkdirSync(join(state, "run"), { recursive: true });
  writeFileSync(join(state, "cluster.json"), "{}");
  writeFileSync(join(state, ".flotilla-cluster"), "");

  const context = {
    cluster: "b",
    user: "b",
    ...(contextNamespace ? { namespace: contextNamespace } : {}),
  };
  mkdirSync(join(home, ".kube"));
  writeFileSync(
    join(home, ".kube/config"),
    JSON.stringify({ contexts: [{ name: "flotilla-b", context }] }),
  );

  let requested = "";
  const handlers = {
    kubeconfig: () => ({ yaml: "", context: "flotilla-b", server: "" }),
    serviceUrl({ namespace }: { namespace: string }) {
      requested = namespace;
      return { urls: ["http://127.0.0.1:1"] };
    },
    runAction({ target }: { target: string }) {
      requested = target;
      return { components: [], message: "", atMs: 0 };
    },
  };
  const server = await startServer({
    address: `unix://${join(state, "run/control.sock")}`,
    services: [bind(ControlService, handlers)],
  });
  t.after(async () => {
    await server.stop();
    rmSync(home, { recursive: true });
  });

  const proxies = { HTTPS_PROXY: "", HTTP_PROXY: "", NO_PROXY: "" };
  const hostEnv = {
    home,
    proxies,
    variables: {},
    path: "",
    dist: join(home, "missing-dist"),
    isTerminal: false,
    command: "flotilla",
  };
  const code = await runProgram(
    { hostEnv, clock: systemClock, print: () => {}, printErr: () => {} },
    argv,
  );
  assert.equal(code, 0);
  return requested;
}

const SERVICE = ["service", "web", "--url"];

test("flotilla service uses the namespace of the kubectl context, as kubectl does", async (t) => {
  assert.equal(await requestedNamespace(t, "shop", ...SERVICE), "shop");
  assert.equal(await requestedNamespace(t, "shop", ...SERVICE, "-n", "other"), "other");
  assert.equal(await requestedNamespace(t, "", ...SERVICE), "default");
});

test("flotilla kill pod/NAME uses the same namespace, unless the target names one", async (t) => {
  assert.equal(await requestedNamespace(t, "shop", "kill", "pod/web"), "pod/shop/web");
  assert.equal(await requestedNamespace(t, "", "kill", "pod/web"), "pod/default/web");
  assert.equal(
    await requestedNamespace(t, "shop", "kill", "pod/web", "-n", "other"),
    "pod/other/web",
  );
  assert.equal(await requestedNamespace(t, "shop", "kill", "pod/other/web"), "pod/other/web");
});
