import { errorMessage, parseDuration } from "@flotilla/base";
import {
  CERTIFICATES,
  caFile,
  formatExpiration,
  type ManagedCertificate,
  RESTART_NOTE,
  readCa,
  renewCertificate,
} from "@flotilla/cluster-spec/certificates/index.ts";
import { issue, kubeconfigYaml } from "@flotilla/pki";
import { Command, CommanderError } from "commander";
import { parseAllDocuments } from "yaml";
import type { KubeadmDeps } from "./deps.ts";

/**
 * Runs one command line of kubeadm, and returns the exit code. It has the commands that repair a
 * node's credentials.
 */
export function runKubeadm(deps: KubeadmDeps, argv: readonly string[]): number {
  const program = new Command("kubeadm")
    .description("Manage this node's certificates and kubeconfig files")
    .exitOverride()
    .configureOutput({ writeOut: deps.print, writeErr: deps.printErr })
    .showHelpAfterError(
      "This node's kubeadm has: certs check-expiration, certs renew, kubeconfig user.",
    );
  addCertsCommands(program, deps);
  addKubeconfigCommands(program, deps);
  try {
    program.parse([...argv], { from: "user" });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    deps.printErr(`error: ${errorMessage(error)}\n`);
    return 1;
  }
}

function addCertsCommands(program: Command, deps: KubeadmDeps): void {
  const certs = program
    .command("certs")
    .alias("certificates")
    .summary("Commands related to handling Kubernetes certificates");

  certs
    .command("check-expiration")
    .summary("Check certificates expiration for a Kubernetes cluster")
    .action(() => deps.print(formatExpiration(deps, deps.issueEnv.nowMs)));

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
        for (const certificate of certificates)
          deps.print(`${renewCertificate(deps, certificate, deps.issueEnv, validityMs)}\n`);
        deps.print(note);
      });

  add("all", "Renew all available certificates", CERTIFICATES, `\n${RESTART_NOTE}\n`);
  for (const certificate of CERTIFICATES)
    add(certificate.name, `Renew the ${certificate.description}`, [certificate]);
}

function configuredValidityMs(deps: KubeadmDeps, path: string): number | undefined {
  const text = deps.readFile(path);
  if (text === undefined)
    throw new Error(`unable to read config from "${path}": no such file or directory`);
  const config = [...parseAllDocuments(text)].find(
    (document) => document.get("kind") === "ClusterConfiguration",
  );
  if (!config || config.errors.length > 0)
    throw new Error(`"${path}" has no valid ClusterConfiguration`);
  const period = config.get("certificateValidityPeriod");
  return period === undefined ? undefined : parsePeriodMs(String(period));
}

function parsePeriodMs(text: string): number {
  const periodMs = parseDuration(text);
  if (periodMs === undefined || periodMs <= 0)
    throw new Error(`invalid validity period "${text}": use a duration such as 8760h`);
  return periodMs;
}

function addKubeconfigCommands(program: Command, deps: KubeadmDeps): void {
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
        if (!ca)
          throw new Error(
            `couldn't load the private key file ${caFile("ca", "key")}: only control plane nodes have it`,
          );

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
