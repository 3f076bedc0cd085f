import type { CronJob, KubeObject } from "@flotilla/api";
import { CommandError, throwAll } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { findTargets } from "../../objects/targets.ts";
import { generator } from "./generator.ts";

export const job = generator({
  name: "job",
  summary: "Create a job",
  usage: "NAME --image=IMAGE [--from=cronjob/NAME] -- [COMMAND] [ARGS…]",
  examples: [
    ["kubectl create job once --image=busybox -- date", "A job with a command"],
    ["kubectl create job now --from=cronjob/report", "Run a cron job now"],
  ],
  flags: {
    image: text("The image."),
    from: text("The cron job whose template is used, such as cronjob/report."),
  },
  failure: "job: ",
  async make(call, name, command): Promise<KubeObject> {
    const { image, from } = call.flags;
    if ((image === "") === (from === "")) {
      throw new CommandError("either --image or --from must be specified");
    }
    if (command.length > 0 && from !== "") {
      throw new CommandError("cannot specify --from and command");
    }

    const type = { kind: "Job", apiVersion: "batch/v1" };
    if (image !== "") {
      const container = { name, image, ...(command.length > 0 ? { command } : {}), resources: {} };
      const template = { metadata: {}, spec: { containers: [container], restartPolicy: "Never" } };
      return { ...type, metadata: { name }, spec: { template }, status: {} };
    }

    const { found, errors } = await findTargets(
      { ...call, flags: { filename: [], recursive: false } },
      [from],
    );
    throwAll(errors);
    const [source] = found;
    if (!source) throw new CommandError("from must be an existing cronjob");
    if (source.kind.kind !== "CronJob") {
      throw new CommandError(`unknown object type *v1.${source.kind.kind}`);
    }

    const cronJob = source.object as CronJob;
    const { metadata: template, spec } = cronJob.spec.jobTemplate;
    const owner = {
      apiVersion: "batch/v1",
      kind: "CronJob",
      name: cronJob.metadata.name!,
      uid: cronJob.metadata.uid!,
      controller: true,
    };
    const metadata = {
      name,
      ...(template?.labels ? { labels: template.labels } : {}),
      annotations: { "cronjob.kubernetes.io/instantiate": "manual", ...template?.annotations },
      ownerReferences: [owner],
    };
    return { ...type, metadata, spec, status: {} };
  },
});
