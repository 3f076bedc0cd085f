// Requires: root
import { test } from "node:test";
import { useDrillCluster } from "./fixture.ts";

const { succeeds } = useDrillCluster();

test("20 random combinations with a cause on a node or in the control plane", () =>
  succeeds("test", "nodes", "control-plane", "etcd", "--discard", "--combinations", "20"));
