import assert from "node:assert/strict";
import { test } from "node:test";
import { formatLink, parseLink } from "./link.ts";

test("links to the same drill have the same text", () => {
  const links = {
    "?lang=es&seed=7&drill&topic=storage": "drill&topic=storage&level=1&seed=7",
    "?drill&level=2&seed=0": "drill&level=2&seed=0",
    "?drill&exam&level=3&seed=7": "drill&exam&seed=7",
    "?drill&cause=a&cause=b&seed=": "drill&cause=a&cause=b",
  };
  for (const [query, link] of Object.entries(links)) {
    assert.equal(formatLink(parseLink(query)), link);
    assert.equal(formatLink(parseLink(link)), link);
  }
});
