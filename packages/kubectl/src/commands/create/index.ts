import { command } from "../../command.ts";
import { CommandError, throwAll, usageError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { FILE_FLAGS, hasFileArguments, readFiles, readTexts } from "../../objects/files.ts";
import { LAST_APPLIED, lastApplied } from "../../objects/last-applied.ts";
import {
  createFlags,
  createObject,
  resultPrinter,
  withSource,
  writeQuery,
} from "../../objects/write.ts";
import { clusterRoleBinding, roleBinding } from "./bindings.ts";
import { configMap } from "./config-map.ts";
import { cronJob } from "./cron-job.ts";
import { deployment } from "./deployment.ts";
import { disruptionBudget } from "./disruption-budget.ts";
import { ingress } from "./ingress.ts";
import { job } from "./job.ts";
import { namespace } from "./namespace.ts";
import { priorityClass } from "./priority-class.ts";
import { quota } from "./quota.ts";
import { clusterRole, role } from "./roles.ts";
import { secret } from "./secret.ts";
import { service } from "./service.ts";
import { serviceAccount } from "./service-account.ts";
import { token } from "./token.ts";

export const create = command({
  name: "create",
  summary: "Create an object from a file, or one of these kinds from flags",
  usage: "-f FILE",
  examples: [
    ["kubectl create -f web.yaml", "The objects in a file"],
    [
      "kubectl create deployment web --image=nginx --dry-run=client -o yaml",
      "Only print what would be created",
    ],
  ],
  flags: {
    ...createFlags("kubectl-create"),
    ...FILE_FLAGS,
    raw: text("A path on the server to which the file is sent."),
    selector: text("Only the objects of the file with these labels.", "l"),
  },
  subcommands: [
    ...[
      clusterRole,
      clusterRoleBinding,
      configMap,
      cronJob,
      deployment,
      ingress,
      job,
      namespace,
      disruptionBudget,
      priorityClass,
    ],
    ...[quota, role, roleBinding, secret, service, serviceAccount, token],
  ],
  async run(call) {
    const { args, path, flags, env, kinds, context, server } = call;
    if (args.length > 0) throw usageError(path, `Unexpected args: [${args.join(" ")}]`);
    if (!hasFileArguments(flags)) throw new CommandError("must specify one of -f and -k");
    if (flags.raw !== "") {
      if (flags.filename.length !== 1) {
        throw new CommandError("--raw can only use a single local file or stdin");
      }
      const [file] = await readTexts(env, flags);
      return call.print(await server.requestText(flags.raw, { method: "POST", body: file?.text }));
    }

    const report = await resultPrinter(call);
    const { found, errors } = await readFiles(env, kinds, flags, context, flags.selector);
    for (const each of found) {
      try {
        const annotated =
          flags["save-config"] || each.object.metadata.annotations?.[LAST_APPLIED] !== undefined;
        const object = annotated ? lastApplied(each.object) : each.object;
        report(
          flags["dry-run"] === "client"
            ? object
            : await createObject(server, { ...each, object }, writeQuery(call)),
          "created",
        );
      } catch (error) {
        errors.push(withSource(error, "creating", each.source));
      }
    }

    throwAll(errors);
    if (found.length === 0) throw new CommandError("no objects passed to create");
  },
});
