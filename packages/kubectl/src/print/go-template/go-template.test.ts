import assert from "node:assert/strict";
import { test } from "node:test";
import { executeGoTemplate, parseGoTemplate } from "./index.ts";

const POD = {
  kind: "Pod",
  metadata: { name: "web", labels: { app: "web", tier: "front" }, annotations: null },
  spec: {
    containers: [
      { name: "a", image: "nginx", ports: [{ containerPort: 80 }, { containerPort: 443 }] },
      { name: "b", image: "redis" },
    ],
  },
  data: { user: "YWRtaW4=" },
};

/** The output or error for each template, verified against the real kubectl. */
const CASES: readonly (readonly [template: string, printed: string])[] = [
  ["{{.kind}}/{{.metadata.name}}", "Pod/web"],
  ["{{.nix}} {{.nix.deeper}} {{.metadata.annotations}}", "<no value> <no value> <no value>"],
  ["{{range .spec.containers}}{{.name}}={{.image}} {{end}}", "a=nginx b=redis "],
  [
    "{{range $i, $c := .spec.containers}}{{$i}}{{$c.name}}{{with .ports}}{{len .}}{{else}}none{{end}} {{end}}",
    "0a2 1bnone ",
  ],
  ["{{range $k, $v := .metadata.labels}}{{$k}}:{{$v}} {{end}}", "app:web tier:front "],
  [
    '{{range .spec.containers}}{{if eq .name "a"}}{{continue}}{{end}}{{.name}}{{break}}{{end}}',
    "b",
  ],
  ['{{$last := ""}}{{range .spec.containers}}{{$last = .name}}{{end}}{{$last}}', "b"],
  ["{{range .nix}}x{{else}}empty{{end}}", "empty"],
  [
    '{{define "t"}}<{{.}}>{{end}}{{template "t" .kind}}{{block "u" .metadata.name}}({{.}}){{end}}',
    "<Pod>(web)",
  ],
  ["a  {{- .kind -}}  b {{/* nothing */ -}} c", "aPodb c"],
  [
    "{{.data.user | base64decode}} {{exists . `metadata` `name`}} {{exists . `nix`}}",
    "admin true false",
  ],
  [
    '{{index .metadata.labels "app"}} {{(index .spec.containers 1).name}} {{index .spec.containers 0 "ports" 1 "containerPort"}}',
    "web b 443",
  ],
  [
    '{{printf "%-5s|%4d|%q|%v" .kind 42 .kind .metadata.labels}}',
    'Pod  |  42|"Pod"|map[app:web tier:front]',
  ],
  [
    '{{printf "%s %d" 1 "x"}} {{printf "%d"}} {{print 1 2 "a" 3}}',
    "%!s(int=1) %!d(string=x) %!d(MISSING) 1 2a3",
  ],
  [
    "{{and 1 0 2}} {{or 0 `x`}} {{not true}} {{lt 1 2}} {{ge `b` `a`}} {{len `é`}} {{slice `abcdef` 1 3}}",
    "0 x false true true 2 bc",
  ],
  ["{{1e6}} {{1.5}} {{0x10}} {{true}}", "1e+06 1.5 16 true"],
];

test("templates print what the real kubectl prints", () => {
  for (const [template, printed] of CASES) {
    assert.deepEqual(
      executeGoTemplate(parseGoTemplate(template), POD, false),
      { text: printed },
      template,
    );
  }
});

test("parse errors match Go's messages", () => {
  const wrong = [
    ["{{.x", "unclosed action"],
    ["{{if .x}}", "unexpected EOF"],
    ["{{end}}", "unexpected {{end}}"],
    ["{{foo .x}}", 'function "foo" not defined'],
    ["{{$y}}", 'undefined variable "$y"'],
    ['{{"abc}}', "unterminated quoted string"],
    ["{{.a+b}}", "bad character U+002B '+'"],
    ["{{1 | 2}}", "non executable command in pipeline stage 2"],
  ] as const;
  for (const [template, why] of wrong) {
    assert.throws(
      () => parseGoTemplate(template),
      { message: `template: output:1: ${why}` },
      template,
    );
  }
});

test("an execution error reports its position and keeps the earlier output", () => {
  const run = (template: string, strict = false) =>
    executeGoTemplate(parseGoTemplate(template), POD, strict);
  assert.deepEqual(run("x{{.kind.foo}}"), {
    text: "x",
    failure: `template: output:1:8: executing "output" at <.kind.foo>: can't evaluate field foo in type interface {}`,
  });
  assert.match(run("{{.nix}}", true).failure!, /at <\.nix>: map has no entry for key "nix"$/);
  assert.match(
    run("{{eq .kind 1}}").failure!,
    /error calling eq: incompatible types for comparison: string and int$/,
  );
  assert.match(
    run("{{index .spec.containers 7}}").failure!,
    /error calling index: index out of range: 7$/,
  );
  assert.match(
    run('{{define "t"}}{{template "t"}}{{end}}{{template "t"}}').failure!,
    /exceeded maximum template depth/,
  );
});
