import assert from "node:assert/strict";
import { test } from "node:test";
import type { Answer } from "../records.ts";
import { answerHosts } from "./hosts.ts";
import { rewriteName } from "./rewrite.ts";
import { readCorefile, serverFor } from "./settings.ts";
import { answerTemplate } from "./template.ts";
import { answerZoneFile } from "./zone-file.ts";

const context = { readFile: () => "nameserver 192.0.2.53\n", systemServers: ["172.30.0.1:53"] };
const read = (text: string) => readCorefile(text, context);
const show = (answer: Answer | undefined) =>
  answer &&
  [
    answer.rcode,
    ...answer.answers.map(
      (r) => `${r.name} ${r.ttl} ${r.type} ${JSON.stringify(r.data).replaceAll('"', "")}`,
    ),
  ].join(", ");

test("kubeadm's Corefile with a stub domain, as the Kubernetes documentation shows it", () => {
  const { servers, unsupported } = read(`
.:53 {
    errors
    health {
       lameduck 5s
    }
    ready
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30 {
       disable success cluster.local
       disable denial cluster.local
    }
    loop
    reload
    loadbalance
}
consul.local:53 {  # a stub domain
    errors
    cache 30
    forward . 10.150.0.1
}`);

  assert.deepEqual(unsupported, []);
  assert.deepEqual(servers[0]!.kubernetes, { domain: "cluster.local", ttlSeconds: 30, pods: true });
  assert.deepEqual(servers[0]!.forwards[0]!.servers, ["172.30.0.1:53"]);
  assert.deepEqual(servers[0]!.forwards[0]!.cache, { successSeconds: 30, denialSeconds: 30 });
  assert.deepEqual(
    [servers[0]!.shuffle, servers[1]!.shuffle, servers[1]!.kubernetes],
    [true, false, undefined],
  );
  assert.deepEqual(servers[1]!.forwards[0]!.servers, ["10.150.0.1:53"]);

  const getZone = (name: string) => serverFor(servers, name)!.zones[0];
  assert.deepEqual(["db.consul.local", "consul.local", "xconsul.local", "a.b"].map(getZone), [
    "consul.local",
    "consul.local",
    "",
    "",
  ]);
});

test("hosts resolves by name, type and address, and only falls through if configured to", () => {
  const { servers } = read(`. {
    hosts {
        10.0.1.100 legacy-db.company.com db
        fd00::5 legacy-db.company.com
        ttl 60
        fallthrough
    }
  }
  company.org { hosts company.org { 10.0.0.1 www.company.org } }`);

  const lookup = (type: string, name: string, at = 0) =>
    show(answerHosts(servers[at]!.hosts!, { type, name }));
  assert.equal(
    lookup("A", "Legacy-DB.company.com"),
    "NOERROR, Legacy-DB.company.com 60 A 10.0.1.100",
  );
  assert.equal(
    lookup("AAAA", "legacy-db.company.com"),
    "NOERROR, legacy-db.company.com 60 AAAA fd00::5",
  );
  assert.equal(lookup("MX", "db"), "NOERROR");
  assert.match(lookup("PTR", "100.1.0.10.in-addr.arpa")!, /PTR legacy-db\.company\.com.*PTR db$/);

  assert.equal(lookup("A", "other.company.com"), undefined);
  assert.equal(lookup("A", "other.company.org", 1), "SERVFAIL");
  assert.equal(lookup("A", "elsewhere.org", 1), undefined);
});

test("names are rewritten by the first rule that matches", () => {
  const { servers } = read(`. {
    rewrite name exact old.example new.example
    rewrite name suffix .corp.example .default.svc.cluster.local
    rewrite stop {
        name regex (.*)\\.prod\\.example {1}.prod.svc.cluster.local
        answer auto
    }
    rewrite continue name substring foo bar
    rewrite name bar.example last.example
  }`);
  const table: [string, string][] = [
    ["OLD.example", "new.example"],
    ["web.corp.example", "web.default.svc.cluster.local"],
    ["api.prod.example", "api.prod.svc.cluster.local"],
    ["foo.example", "last.example"],
    ["other.example", "other.example"],
  ];
  for (const [name, expected] of table) {
    assert.equal(rewriteName(servers[0]!.rewrites, name), expected);
  }
});

test("templates build answers from the query", () => {
  const { servers } = read(`. {
    template IN AAAA { rcode NOERROR }
    template IN A ip.example {
        match "^ip-(?P<a>[0-9]+)-(?P<b>[0-9]+)[.]ip[.]example[.]$"
        answer "{{ .Name }} 60 IN A 10.0.{{ .Group.a }}.{{ index .Match 2 }}"
        fallthrough
    }
    template ANY ANY invalid. { rcode NXDOMAIN }
  }`);
  const lookup = (type: string, name: string) =>
    show(
      servers[0]!.templates.map((t) => answerTemplate(t, { type, name })).find((answer) => answer),
    );
  assert.equal(lookup("AAAA", "www.example"), "NOERROR");
  assert.equal(lookup("A", "ip-3-4.ip.example"), "NOERROR, ip-3-4.ip.example 60 A 10.0.3.4");
  assert.equal(lookup("A", "www.ip.example"), undefined);
  assert.equal(lookup("A", "x.invalid"), "NXDOMAIN");
});

test("unsupported directives are reported, and the rest works", () => {
  const { servers, unsupported } = read(
    `tls://.:853 {
    autopath @kubernetes
    rewrite ttl exact example.com 30
    kubernetes cluster.local { namespaces a }
    cache 30 { disable success example.com; disable denial }
    forward . https://9.9.9.9 8.8.8.8:5353 tls://9.9.9.9 { tls_servername x; policy sequential }
  }`.replaceAll(";", "\n"),
  );
  assert.deepEqual(unsupported, [
    'tls:// in "tls://.:853"',
    'port 853 in "tls://.:853"',
    "kubernetes namespaces",
    "cache disable",
    "plugin autopath",
    "rewrite ttl",
    "forward to https://9.9.9.9",
  ]);
  assert.deepEqual(servers[0]!.forwards[0]!.servers, ["8.8.8.8:5353", "tls://9.9.9.9:853"]);
  assert.deepEqual(servers[0]!.forwards[0]!.cache, { successSeconds: 30, denialSeconds: 0 });
});

test("a zone file answers for its zone, with relative names, aliases and wildcards", () => {
  const zone = `
$TTL 60
@      IN SOA ns.example.org. me.example.org. (
         7 7200 3600 ; serial, refresh, retry
         1209600 30 )
       IN NS  ns
ns     300 A  192.0.2.1
www    A      192.0.2.2
       AAAA   2001:db8::2
       TXT    "a; b"
blog   CNAME  www
db.eu  A      192.0.2.3
*.apps A      192.0.2.4
_sip._tcp SRV 1 2 5060 www
@      MX     10 mail`;
  const { servers, unsupported } = readCorefile("example.org { file /etc/coredns/example.db }", {
    ...context,
    readFile: () => zone,
  });
  assert.deepEqual(unsupported, ["record MX in /etc/coredns/example.db"]);

  const answer = (type: string, name: string) =>
    answerZoneFile(servers[0]!.files[0]!, { type, name });
  for (const [type, name, expected] of [
    ["A", "WWW.example.org", "NOERROR, WWW.example.org 60 A 192.0.2.2"],
    ["AAAA", "www.example.org", "NOERROR, www.example.org 60 AAAA 2001:db8::2"],
    ["TXT", "www.example.org", "NOERROR, www.example.org 60 TXT a; b"],
    ["NS", "example.org", "NOERROR, example.org 60 NS ns.example.org"],
    ["A", "ns.example.org", "NOERROR, ns.example.org 300 A 192.0.2.1"],
    ["A", "blog.example.org", "NOERROR, blog.example.org 60 CNAME www.example.org"],
    ["A", "shop.apps.example.org", "NOERROR, shop.apps.example.org 60 A 192.0.2.4"],
    [
      "SRV",
      "_sip._tcp.example.org",
      "NOERROR, _sip._tcp.example.org 60 SRV {priority:1,weight:2,port:5060,target:www.example.org}",
    ],
    ["A", "eu.example.org", "NOERROR"],
    ["A", "none.example.org", "NXDOMAIN"],
    ["A", "example.com", undefined],
  ] as const) {
    assert.equal(show(answer(type, name)), expected);
  }

  assert.equal(answer("A", "blog.example.org")!.cnameTarget, "www.example.org");
  assert.deepEqual(
    answer("A", "none.example.org")!.authorities,
    answer("SOA", "example.org")!.answers,
  );
  assert.equal((answer("SOA", "example.org")!.answers[0]!.data as { minimum: number }).minimum, 30);
});

for (const [text, message] of [
  ["", "Corefile:1: there is no server block"],
  [". {\n  errors\n", "Corefile:2: a closing brace is missing"],
  ["example.org", 'Corefile:1: server block "example.org" has no braces'],
  [". {\n  forward .\n}", "Corefile:2: forward needs a zone and servers"],
  [". {\n  hosts {\n    nonsense x\n  }\n}", 'Corefile:3: hosts: unknown property "nonsense"'],
  [
    ". {\n  rewrite name regex ( x\n}",
    "Corefile:2: Invalid regular expression: /(/i: Unterminated group",
  ],
] as const) {
  test(`invalid: ${message}`, () => assert.throws(() => read(text), { message }));
}

test("import inserts the ConfigMap's files, and a pattern may match none", () => {
  const files = {
    "a.override": "log",
    "b.server": "example.org {\nimport a.override\n}",
    loop: "import loop",
  };
  const readWith = (text: string) => readCorefile(text, { ...context, files });

  const { servers, unsupported } = readWith(
    ".:53 {\nimport /etc/coredns/*.override\nimport custom/*.override\n}\nimport *.server",
  );
  assert.deepEqual([servers.map(({ log }) => log), unsupported], [[true, true], []]);

  assert.throws(() => readWith(". {\nimport /etc/passwd\n}"), /:2: File to import not found/);
  assert.throws(() => readWith(". {\nimport loop\n}"), /does a file import itself/);
});

test("a template has authority records, and its CNAME is followed", () => {
  const [template] =
    read(`. {
    template IN ANY test {
      answer "{{ .Name }} 60 IN CNAME web.example.org."
      authority ". 60 IN SOA ns.test. admin.test. (1 60 60 60 30)"
    }
  }`).servers[0]?.templates ?? [];
  const answer = template && answerTemplate(template, { name: "a.test", type: "A" });

  assert.equal(answer?.cnameTarget, "web.example.org");
  assert.partialDeepStrictEqual(answer?.authorities, [
    { type: "SOA", data: { mname: "ns.test", minimum: 30 } },
  ]);
});
