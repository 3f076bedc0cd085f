import assert from "node:assert/strict";
import { test } from "node:test";
import { createScenarioAddress } from "./scenario-address.ts";

function setUp(hash: string) {
  const location = { hash, pathname: "/site/", search: "?embed", href: "" } as Location;
  const written: string[] = [];
  return { written, ...createScenarioAddress(location, (to) => written.push(to)) };
}

test("the scenario stays in the URL when the view state is written to it", () => {
  const { scenario, read, write, written } = setUp("#scenario=steps%3A%20%5Bkill%20cp1%5D&at=17");
  assert.equal(scenario, "steps: [kill cp1]");
  assert.equal(read(), "#at=17");
  write("#on=node/cp1");
  write("");
  assert.deepEqual(written, [
    "#scenario=steps%3A%20%5Bkill%20cp1%5D&on=node/cp1",
    "#scenario=steps%3A%20%5Bkill%20cp1%5D",
  ]);
});

test("without a scenario, the URL is the same as in flotillad's dashboard", () => {
  const { scenario, read, write, written } = setUp("#at=17");
  assert.equal(scenario, undefined);
  assert.equal(read(), "#at=17");
  write("");
  assert.deepEqual(written, ["/site/?embed"]);
});
