import assert from "node:assert/strict";
import { test } from "node:test";
import { rejects, type Tree, update } from "../../testing/causes.ts";

const CERTIFICATE = btoa("-----BEGIN CERTIFICATE-----\neA==\n-----END CERTIFICATE-----\n");

const request = btoa(
  "-----BEGIN CERTIFICATE REQUEST-----\nMA==\n-----END CERTIFICATE REQUEST-----\n",
);
const signing = (usages: string[], spec: Tree = {}): Tree => ({
  spec: { request, signerName: "a.b/c", usages, ...spec },
});
const client = (spec: Tree) => signing(["client auth"], spec);

rejects("CertificateSigningRequest", [
  [signing(["signing", "signing"]), ['spec.usages[1]: Duplicate value: "signing"']],
  [
    client({ request: "eA==" }),
    ['spec.request: Invalid value: "eA==": PEM block type must be CERTIFICATE REQUEST'],
  ],
  [client({ signerName: "" }), ["spec.signerName: Required value"]],
  [
    client({ signerName: "a.b" }),
    [
      "spec.signerName: Invalid value: \"a.b\": must be a fully qualified domain and path of the form 'example.com/signer-name'",
    ],
  ],
  [
    client({ signerName: "a/c" }),
    [
      'spec.signerName: Invalid value: "a": should be a domain with at least two segments separated by dots',
    ],
  ],
]);

test("clients that may approve signing requests may not sign them, and signers may not approve", () => {
  const approved = { type: "Approved", status: "True" };
  const set = (status: Tree) => (csr: { status: Tree }) => void (csr.status = status);
  const rows: [subresource: string, status: Tree, causes: string[]][] = [
    ["approval", { conditions: [approved] }, []],
    [
      "approval",
      { conditions: [{ type: "Approved", status: "False" }] },
      ['status.conditions[0].status: Unsupported value: "False": supported values: "True"'],
    ],
    [
      "approval",
      { conditions: [approved, approved] },
      ['status.conditions[1].type: Duplicate value: "Approved"'],
    ],
    [
      "approval",
      { conditions: [approved, { type: "Denied", status: "True" }] },
      [
        'status.conditions: Invalid value: "Denied": Approved and Denied conditions are mutually exclusive',
      ],
    ],
    [
      "status",
      { conditions: [approved] },
      ['status.conditions: Forbidden: updates may not add a condition of type "Approved"'],
    ],
    ["status", { conditions: [{ type: "Failed", status: "True" }], certificate: CERTIFICATE }, []],
  ];

  for (const [subresource, status, causes] of rows) {
    const changed = update("CertificateSigningRequest", client({}), set(status), subresource);
    assert.deepEqual(changed.causes, causes, JSON.stringify(status));
  }

  const withTimestamps = update(
    "CertificateSigningRequest",
    client({}),
    set({ conditions: [approved], certificate: CERTIFICATE }),
    "approval",
  ).object;
  const time = "1970-01-01T00:00:00Z";
  assert.deepEqual(withTimestamps.status, {
    conditions: [{ ...approved, lastUpdateTime: time, lastTransitionTime: time }],
  });
});
