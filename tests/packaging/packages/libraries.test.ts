// Installs the libraries as their users do, and runs the examples of their READMEs:
// `npm test -- --suite packages`.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, before, test } from "node:test";
import { BenchApiServer } from "../../perf/bench/api-server.ts";
import { ok, ROOT } from "../../support/run.ts";
import { readmeExample } from "./readme-example.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-libraries-"));
const kubeconfig = join(dir, "kubeconfig");
/**
 * `npm run` puts the repository's pinned Node first on the PATH. The examples run with the host's
 * own Node.
 */
const PATH = process.env["PATH"]!.split(delimiter)
  .filter((path) => !path.includes("node_modules"))
  .join(delimiter);
let api: BenchApiServer;

const getExampleFile = (name: string): string => `${name}-example.ts`;

before(async () => {
  const packed = await ok(
    process.execPath,
    [join(ROOT, "tools/build/main.ts"), "packages", "--to", dir, "@flotilla"],
    {
      timeoutMs: 300_000,
    },
  );
  const files = packed
    .trim()
    .split("\n")
    .map((file) => join(ROOT, file));
  writeFileSync(join(dir, "package.json"), JSON.stringify({ private: true, type: "module" }));
  await ok("npm", ["install", "--silent", "--no-audit", ...files, "testcontainers@12"], {
    cwd: dir,
    timeoutMs: 400_000,
  });
  api = await BenchApiServer.start();
  writeFileSync(kubeconfig, buildKubeconfig(api));
});

after(async () => {
  await api?.stop();
  rmSync(dir, { recursive: true, force: true });
});

test("the example of every library's README compiles and prints what the README says", async (t) => {
  const names = readdirSync(join(dir, "node_modules/@flotilla"));
  assert.ok(names.includes("raft") && names.includes("etcd"));
  const examples = names.map((name) => {
    const { code, output } = readmeExample(join(dir, "node_modules/@flotilla", name, "README.md"));
    writeFileSync(join(dir, getExampleFile(name)), code);
    return { name, output };
  });
  const compilerOptions = {
    module: "nodenext",
    target: "es2025",
    lib: ["es2025"],
    types: ["node"],
    strict: true,
    outDir: "out",
  };
  writeFileSync(
    join(dir, "tsconfig.json"),
    JSON.stringify({ compilerOptions, files: names.map(getExampleFile) }),
  );
  await ok(process.execPath, [join(ROOT, "node_modules/typescript/bin/tsc"), "-p", dir]);

  const env = { PATH, KUBECONFIG: kubeconfig };
  t.diagnostic(`Node ${await ok("node", ["--version"], { env })}`);
  for (const { name, output } of examples) {
    if (name === "testcontainers") continue; // testcontainers.test.ts runs it
    await t.test(`@flotilla/${name}`, async () => {
      assert.equal(
        await ok("node", [join("out", getExampleFile(name).replace(".ts", ".js"))], {
          cwd: dir,
          env,
        }),
        output,
      );
    });
  }
});

test("the etcd package provides an etcd executable", async () => {
  assert.match(
    await ok("npx", ["flotilla-etcd", "--version"], { cwd: dir, env: { PATH } }),
    /^etcd Version: /,
  );
});

function buildKubeconfig({ ports, identity }: BenchApiServer): string {
  const base64 = (pem: Buffer | string): string => Buffer.from(pem).toString("base64");
  const cluster = {
    server: `https://127.0.0.1:${ports[0]}`,
    "certificate-authority-data": base64(identity.ca),
  };
  const user = {
    "client-certificate-data": base64(identity.cert),
    "client-key-data": base64(identity.key),
  };
  return JSON.stringify({
    "current-context": "example",
    contexts: [{ name: "example", context: { cluster: "example", user: "example" } }],
    clusters: [{ name: "example", cluster }],
    users: [{ name: "example", user }],
  });
}
