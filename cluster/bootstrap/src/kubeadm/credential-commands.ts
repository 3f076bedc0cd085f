import { parseDuration } from "@flotilla/base";
import {
  CERTIFICATES,
  type CertificateFiles,
  caFile,
  formatExpiration,
  type ManagedCertificate,
  RESTART_NOTE,
  readCa,
  renewCertificate,
} from "@flotilla/cluster-spec/certificates/index.ts";
import { type IssueEnv, issue, kubeconfigYaml } from "@flotilla/pki";
import type { Command } from "commander";
import { parseAllDocuments } from "yaml";
import { createCertificateKey } from "../shared-certificates.ts";

export interface CredentialDeps extends CertificateFiles {
  clusterName: string;
  /** The URL at which nodes reach the API: kubeadm's controlPlaneEndpoint. */
  server: string;
  issueEnv: IssueEnv;
  print: (text: string) => void;
}

/** Adds the commands that repair a node's credentials. */
export function addCredentialCommands(program: Command, deps: CredentialDeps): void {
  addCertsCommands(program, deps);
  addKubeconfigCommands(program, deps);
}

function addCertsCommands(program: Command, deps: CredentialDeps): void {
  const certs = program
    .command("certs")
    .alias("certificates")
    .summary("Commands related to handling Kubernetes certificates");

  certs
    .command("check-expiration")
    .summary("Check certificates expiration for a Kubernetes cluster")
    .action(() => deps.print(formatExpiration(deps, deps.issueEnv.nowMs)));

  certs
    .command("certificate-key")
    .summary("Generate a key for --upload-certs and --certificate-key")
    .action(() => deps.print(`${createCertificateKey(deps.issueEnv.random)}\n`));

  const renewCommand = certs
    .command("renew")
    .summary("Renew certificates for a Kubernetes cluster");

  const add = (
    name: string,
    summary: string,
    certificates: readonly ManagedCertificate[],
    note = "",
  ) =>
    renewCommand
      .command(name)
      .summary(summary)
      .option(
        "--config <file>",
        "Path to a kubeadm configuration file, whose certificateValidityPeriod applies",
      )
      .action(({ config }: { config?: string }) => {
        const validityMs = config === undefined ? undefined : configuredValidityMs(deps, config);
        for (const certificate of certificates) {
          deps.print(`${renewCertificate(deps, certificate, deps.issueEnv, validityMs)}\n`);
        }
        deps.print(note);
      });

  add("all", "Renew all available certificates", CERTIFICATES, `\n${RESTART_NOTE}\n`);
  for (const certificate of CERTIFICATES) {
    add(certificate.name, `Renew the ${certificate.description}`, [certificate]);
  }
}

function configuredValidityMs(deps: CredentialDeps, path: string): number | undefined {
  const text = deps.readFile(path);
  if (text === undefined) {
    throw new Error(`unable to read config from "${path}": no such file or directory`);
  }
  const config = [...parseAllDocuments(text)].find(
    (document) => document.get("kind") === "ClusterConfiguration",
  );
  if (!config || config.errors.length > 0) {
    throw new Error(`"${path}" has no valid ClusterConfiguration`);
  }
  if (!config.get("apiVersion")) {
    throw new Error(
      "invalid configuration for GroupVersionKind /, Kind=ClusterConfiguration: kind and apiVersion is mandatory information that must be specified",
    );
  }

  const period = config.get("certificateValidityPeriod");
  return period === undefined ? undefined : parsePeriodMs(String(period));
}

function parsePeriodMs(text: string): number {
  const periodMs = parseDuration(text);
  if (periodMs === undefined || periodMs <= 0) {
    throw new Error(`invalid validity period "${text}": use a duration such as 8760h`);
  }
  return periodMs;
}

function addKubeconfigCommands(program: Command, deps: CredentialDeps): void {
  program
    .command("kubeconfig")
    .summary("Kubeconfig file utilities")
    .command("user")
    .summary("Output a kubeconfig file for an additional user")
    .requiredOption(
      "--client-name <name>",
      "The name of user. It will be used as the CN of the client certificate",
    )
    .option(
      "--org <groups>",
      "The organizations of the client certificate",
      (list, all: string[]) => [...all, ...list.split(",")],
      [],
    )
    .option(
      "--validity-period <duration>",
      "The validity period of the client certificate",
      "8760h",
    )
    .action(
      ({
        clientName,
        org,
        validityPeriod,
      }: {
        clientName: string;
        org: string[];
        validityPeriod: string;
      }) => {
        const ca = readCa(deps, "ca");
        if (!ca) {
          throw new Error(
            `couldn't load the private key file ${caFile("ca", "key")}: only control plane nodes have it`,
          );
        }

        const subject = { commonName: clientName, organizations: org };
        const credentials = issue(
          ca,
          { subject, usages: ["client"], validityMs: parsePeriodMs(validityPeriod) },
          deps.issueEnv,
        );

        deps.print(
          kubeconfigYaml({
            clusterName: deps.clusterName,
            server: deps.server,
            caCert: ca.cert,
            user: clientName,
            credentials,
          }),
        );
      },
    );
}
