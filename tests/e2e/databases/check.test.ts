// `flotilla check` against real data stores, from their manifests alone.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { stringify } from "yaml";
import { TestCluster } from "../../support/cluster.ts";
import { debianRootfs, PATH, SERVERS } from "../../support/debian.ts";
import { ROOT } from "../../support/run.ts";

const IMAGE = "servers:databases";
const TIMEOUT_MS = 900_000;

const getExample = (system: string) => join(ROOT, "examples/databases", system, `${system}.yaml`);
const getManifest = (system: string) => join(import.meta.dirname, "manifests", `${system}.yaml`);

interface Report {
  findings: { cause: string; certainty: string; text: string }[];
  scenarios: { verdict: string; writes: { acknowledged: number; lost: number } }[];
}

describe("flotilla check of data stores", {
  skip: process.getuid?.() !== 0 && "power failures need root",
}, () => {
  const cluster = new TestCluster("check-stores");

  before(async () => {
    const rootfs = await debianRootfs([...SERVERS, "mariadb-server", "rabbitmq-server"]);
    await cluster.flotilla(["up", "--runtime=process", "--control-planes=1", "--workers=0"]);
    await cluster.flotilla(["image", "add", IMAGE, `--path=${rootfs}`, `--env=PATH=${PATH}`]);
    await cluster.flotilla(["stop"]);
  });

  after(() => cluster.destroy());

  /** @param image the public image that the manifest names, if it names one */
  async function check(manifest: string, scenario: string, image?: string) {
    const directory = mkdtempSync(join(cluster.home, "check-"));
    const config = join(directory, "check.yaml");
    const images = image ? { [image]: IMAGE } : {};
    writeFileSync(
      config,
      stringify({ apiVersion: "flotilla.dev/v1alpha1", kind: "Check", images }),
    );

    const flags = [`--scenario=${scenario}`, `--config=${config}`, `--report=${directory}`];
    const { stdout, stderr } = await cluster.tryFlotilla(
      ["check", manifest, ...flags, "--output=json"],
      {
        timeoutMs: TIMEOUT_MS,
      },
    );
    assert.ok(stdout, stderr);
    const report: Report = JSON.parse(stdout);
    return {
      ...report,
      loss: report.findings.find(({ cause }) => cause === "lost-writes"),
      stderr,
    };
  }

  test("an isolated primary of Redis loses writes", async () => {
    const { loss, stderr } = await check(getExample("redis"), "primary-isolation", "redis");
    assert.equal(loss?.certainty, "observed", stderr);
  });

  test("so does Patroni's, and its synchronous mode cures that", async () => {
    const { loss, stderr } = await check(
      getExample("patroni"),
      "primary-isolation",
      "ghcr.io/zalando/spilo-15",
    );
    assert.equal(loss?.certainty, "proved", stderr);
  });

  test("MariaDB loses commits in a power failure, because of a setting", async () => {
    const { loss, stderr } = await check(getManifest("mariadb"), "primary-power-failure");
    assert.match(loss?.text ?? "", /innodb_flush_log_at_trx_commit=0 permits that/, stderr);
  });

  test("RabbitMQ keeps the messages that it has confirmed", async () => {
    const { scenarios, stderr } = await check(getManifest("rabbitmq"), "primary");
    const results = scenarios.map(({ verdict, writes }) => `${verdict} ${writes.lost}`);
    assert.deepEqual(results, ["passed 0", "passed 0"], stderr);
  });
});
