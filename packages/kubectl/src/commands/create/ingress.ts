import { CommandError } from "../../errors.ts";
import { repeated, text } from "../../flags/flag.ts";
import { generator, parsePair } from "./generator.ts";

/** `host/path=service:port`, and after a comma `tls` or `tls=secret`. */
const RULE = /^([\w*\-.]*)(\/.*)=([\w-]+:[\w-]+)(?:,(tls)=?([\w-]+)?)?/;

interface Rule {
  readonly host: string;
  readonly path: string;
  readonly backend: string;
  readonly tls: boolean;
  readonly secret: string;
}

export const ingress = generator({
  name: "ingress",
  aliases: ["ing"],
  summary: "Create an ingress, which routes HTTP requests to services",
  usage: "NAME --rule=HOST/PATH=SERVICE:PORT[,tls[=SECRET]]",
  examples: [
    ["kubectl create ingress site --rule='example.com/*=web:80'", "All requests for a host"],
    [
      "kubectl create ingress site --rule='example.com/*=web:80,tls=cert'",
      "With the certificate in a secret",
    ],
  ],
  flags: {
    class: text("The ingress class."),
    rule: repeated(
      "A host and a path with its backend service. A path that ends with * is a prefix match. May be repeated.",
    ),
    "default-backend": text("The service for all other requests, such as web:80."),
    annotation: repeated("An annotation, as key=value. May be repeated."),
  },
  failure: "ingress: ",
  make({ flags }, name) {
    const fallback = flags["default-backend"];
    if (fallback === "" && flags.rule.length === 0) {
      throw new CommandError(
        "not enough information provided: every ingress has to either specify a default-backend (which catches all traffic) or a list of rules (which catch specific paths)",
      );
    }
    const rules = flags.rule.map(parseRule);
    for (const annotation of flags.annotation) {
      if (!annotation.includes("=")) {
        throw new CommandError(
          `annotation ${annotation} is invalid and should be in format key=[value]`,
        );
      }
    }
    if (fallback !== "" && fallback.split(":").length !== 2) {
      throw new CommandError("default-backend should be in format servicename:serviceport");
    }

    const annotations = Object.fromEntries(flags.annotation.map(parsePair));
    const tls = buildTlsEntries(rules);
    const spec = {
      ...(flags.class === "" ? {} : { ingressClassName: flags.class }),
      ...(fallback === "" ? {} : { defaultBackend: parseBackend(fallback) }),
      ...(tls.length > 0 ? { tls } : {}),
      ...(rules.length > 0 ? { rules: byHost(rules) } : {}),
    };
    const metadata = { name, ...(flags.annotation.length > 0 ? { annotations } : {}) };

    return {
      kind: "Ingress",
      apiVersion: "networking.k8s.io/v1",
      metadata,
      spec,
      status: { loadBalancer: {} },
    };
  },
});

function parseRule(text: string): Rule {
  const [matched, host = "", path = "", backend = "", tls, secret = ""] = RULE.exec(text) ?? [];
  if (matched === undefined) {
    throw new CommandError(
      `rule ${text} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]`,
    );
  }
  return { host, path, backend, tls: tls !== undefined, secret };
}

function parseBackend(text: string): object {
  const [name = "", port = ""] = text.split(":");
  return {
    service: { name, port: /^\d+$/.test(port) ? { number: Number(port) } : { name: port } },
  };
}

function byHost(rules: readonly Rule[]): object[] {
  return [...Map.groupBy(rules, ({ host }) => host)].map(([host, same]) => ({
    ...(host === "" ? {} : { host }),
    http: {
      paths: same.map(({ path, backend }) => ({
        path: path.replace(/\*$/, ""),
        pathType: path.endsWith("*") ? "Prefix" : "Exact",
        backend: parseBackend(backend),
      })),
    },
  }));
}

/**
 * Builds the TLS entries of an Ingress. Hosts with the same secret share an entry, and each host
 * appears once.
 */
function buildTlsEntries(rules: readonly Rule[]): { hosts?: string[]; secretName?: string }[] {
  const entries: { hosts?: string[]; secretName?: string }[] = [];
  const seen = new Set<string>();
  for (const { host, tls, secret } of rules) {
    if (!tls || seen.has(host)) continue;
    seen.add(host);
    const same = entries.find(({ secretName = "" }) => secretName === secret);
    if (same) {
      same.hosts = [...(same.hosts ?? []), host];
    } else if (host !== "" || secret !== "") {
      entries.push({
        ...(host === "" ? {} : { hosts: [host] }),
        ...(secret === "" ? {} : { secretName: secret }),
      });
    }
  }
  return entries;
}
