import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeBody } from "../decode.ts";
import { collectCauses, context, getDefinition } from "../kinds/testing/causes.ts";
import { beforeCreate } from "../lifecycle.ts";

test("messages show an empty map as the client sent it, although it isn't stored", () => {
  const causes = (metadata: object) => {
    const template = { metadata, spec: { containers: [{ name: "c", image: "i" }] } };
    const body = JSON.stringify({
      metadata: { name: "x" },
      spec: { selector: { matchLabels: { a: "b" } }, template },
    });
    const { object } = decodeBody(getDefinition("Deployment"), new TextEncoder().encode(body));
    assert.equal(
      (object["spec"] as typeof object & { template: typeof object }).template.metadata.labels?.[
        "a"
      ],
      undefined,
    );
    return collectCauses(() => beforeCreate(getDefinition("Deployment"), object, context)).find(
      (cause) => cause.includes("labels"),
    );
  };
  const shown = (value: string) =>
    `spec.template.metadata.labels: Invalid value: ${value}: \`selector\` does not match template \`labels\``;
  assert.equal(causes({}), shown("null"));
  assert.equal(causes({ labels: {} }), shown("{}"));
  assert.equal(causes({ labels: { d: "1", c: "2" } }), shown('{"c":"2","d":"1"}'));
});
