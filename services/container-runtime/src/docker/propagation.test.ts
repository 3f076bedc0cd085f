import assert from "node:assert/strict";
import { test } from "node:test";
import { Mount, MountPropagation } from "@flotilla/cri/messages.ts";
import { mountTable } from "@flotilla/process/mount-table.ts";
import { formatBind } from "./host-config.ts";
import { dropIneffectivePropagation } from "./propagation.ts";

const { PROPAGATION_HOST_TO_CONTAINER: hostToContainer, PROPAGATION_BIDIRECTIONAL: bidirectional } =
  MountPropagation;
const table = () =>
  mountTable("1 0 8:1 / / rw - ext4 a rw\n2 1 8:2 / /shared-here rw shared:1 - ext4 b rw\n");

test("mount propagation isn't requested from Docker for a private host mount", () => {
  const binds = (hostPath: string, propagation: MountPropagation) =>
    dropIneffectivePropagation(
      [Mount.create({ hostPath, containerPath: "/host", readonly: true, propagation })],
      table,
    ).map(formatBind);
  assert.deepEqual(binds("/", hostToContainer), ["/:/host:ro"]);
  assert.deepEqual(binds("/shared-here/x", hostToContainer), ["/shared-here/x:/host:ro,rslave"]);
  assert.deepEqual(
    binds("/", bidirectional),
    ["/:/host:ro,rshared"],
    "what the container mounts would not reach the host: Docker refuses",
  );
});
