import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ContainerConfig } from "@flotilla/rpc/cri";
import { withCdiDevices } from "./inject.ts";

test("container edits are applied once per spec file and device", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-cdi-"));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  const dirs = ["etc", "run"].map((name) => join(root, name));
  for (const dir of dirs) mkdirSync(dir);

  writeFileSync(
    join(dirs[0]!, "toy.yaml"),
    `cdiVersion: "0.6.0"
kind: example.com/toy
containerEdits: {env: ["DRIVER=1.2", "LEVEL=low"]}
devices:
- name: a
  containerEdits: {deviceNodes: [{path: /dev/toy-a, hostPath: /dev/null}], env: ["TOY_A=yes"]}
- name: b
  containerEdits: {mounts: [{hostPath: /opt/toy, containerPath: /toy, options: [ro, bind]}]}
- name: c
  containerEdits: {hooks: [{hookName: createContainer, path: /bin/true}]}
`,
  );
  writeFileSync(join(dirs[1]!, "broken.json"), "{");

  const inject = (...names: string[]) => {
    const envs = [{ key: "LEVEL", value: "high" }];
    return withCdiDevices(
      ContainerConfig.create({ envs, CDIDevices: names.map((name) => ({ name })) }),
      dirs,
    );
  };

  const config = await inject("example.com/toy=a", "example.com/toy=b");
  assert.deepEqual(
    config.envs.map(({ key, value }) => `${key}=${value}`),
    ["LEVEL=high", "DRIVER=1.2", "TOY_A=yes"],
    "the container's own variables take precedence",
  );
  assert.deepEqual(config.devices, [
    { containerPath: "/dev/toy-a", hostPath: "/dev/null", permissions: "rwm" },
  ]);
  assert.deepEqual(
    config.mounts.map(({ hostPath, containerPath, readonly }) => [
      hostPath,
      containerPath,
      readonly,
    ]),
    [["/opt/toy", "/toy", true]],
  );
  assert.deepEqual(config.CDIDevices, []);

  await assert.rejects(
    inject("example.com/toy=z"),
    /CDI device injection: unresolvable CDI devices example.com\/toy=z/,
  );
  await assert.rejects(inject("example.com/toy=c"), /need OCI hooks/);
});
