import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { ExternalAddresses, type Routing } from "./external-addresses.ts";

/**
 * Fakes a node's routing rules and local routes. `removalDelay` controls how long removals take.
 */
function fakeRouting(leftovers: string[] = []) {
  const rules = new Set(leftovers);
  const routes = new Set<string>();
  const seen = { removalDelay: Promise.resolve(), failing: false };

  const routing: Routing = {
    log: silentLogger,
    async outside(_, ...lines) {
      for (const line of lines) {
        const [, action, rule] = /^rule (add|delete) (.*)$/.exec(line)!;
        if (action === "add" && (rules.has(rule!) || seen.failing)) {
          throw new Error("RTNETLINK answers: Operation not permitted");
        }
        if (action === "add") {
          rules.add(rule!);
        } else {
          await seen.removalDelay;
          // Without a full description, the kernel removes the first matching rule.
          rules.delete(
            [...rules].find((known) =>
              rule!.split(" ").every((word) => known.split(" ").includes(word)),
            )!,
          );
        }
      }
    },
    async inside(_, ...lines) {
      for (const line of lines) {
        line.includes("delete")
          ? routes.delete(line.split(" ")[3]!)
          : routes.add(line.split(" ")[3]!);
      }
    },
    async rules(family) {
      if (family === "IPv6") throw new Error("Address family not supported by protocol");
      return [
        "0:\tfrom all lookup local",
        ...[...rules].map((rule) => rule.replace("priority 9600", "9600:")),
      ].join("\n");
    },
  };

  return { rules, routes, seen, addresses: new ExternalAddresses(routing) };
}

function socket() {
  const state = { open: true };
  return { state, listen: async () => ({ changed() {}, close: () => void (state.open = false) }) };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test("an address is routed to the Service namespace while a socket is open, and cleaned up afterward", async () => {
  const { rules, routes, addresses } = fakeRouting();
  const web = await addresses.open("TCP", "192.0.2.7", 80, socket().listen);
  const dns = await addresses.open("UDP", "192.0.2.7", 53, socket().listen);
  assert.deepEqual([rules.size, [...routes]], [2, ["192.0.2.7"]]);
  web.close();
  await settled();
  assert.deepEqual([rules.size, routes.size], [1, 1]);
  dns.close();
  await settled();
  assert.deepEqual([rules.size, routes.size, addresses.size], [0, 0, 0]);
});

test("a slow removal doesn't undo what was added again meanwhile", async () => {
  const { rules, seen, addresses } = fakeRouting();
  const first = await addresses.open("TCP", "192.0.2.7", 80, socket().listen);
  const slow = Promise.withResolvers<void>();
  seen.removalDelay = slow.promise;
  first.close();
  const second = addresses.open("TCP", "192.0.2.7", 80, socket().listen);
  await settled();
  slow.resolve();
  await second;
  assert.equal(rules.size, 1);
});

test("the rules of a kube-proxy that was killed are removed", async () => {
  const left = ["80", "443"].map(
    (port) => `priority 9600 to 192.0.2.8 ipproto tcp dport ${port} lookup 9600`,
  );
  const { rules, addresses } = fakeRouting(left);
  await addresses.removeLeftovers();
  assert.equal(rules.size, 0);
});

test("rules of other software with the same priority stay", async () => {
  const foreign = "priority 9600 from all lookup vpn";
  const { rules, addresses } = fakeRouting([foreign]);
  await addresses.removeLeftovers();
  assert.deepEqual([...rules], [foreign]);
});

test("if a rule can't be added, the socket is closed, so that the next attempt finds its port free", async () => {
  const { seen, routes, addresses } = fakeRouting();
  seen.failing = true;
  const { state, listen } = socket();
  await assert.rejects(addresses.open("TCP", "192.0.2.7", 80, listen));
  await settled();
  assert.deepEqual([state.open, routes.size, addresses.size], [false, 0, 0]);
});
