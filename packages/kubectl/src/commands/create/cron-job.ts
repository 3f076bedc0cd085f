import { text } from "../../flags/flag.ts";
import { generator } from "./generator.ts";

export const cronJob = generator({
  name: "cronjob",
  aliases: ["cj"],
  summary: "Create a cron job",
  usage: "NAME --image=IMAGE --schedule='0/5 * * * ?' -- [COMMAND] [ARGS…]",
  examples: [
    [
      "kubectl create cronjob tick --image=busybox --schedule='*/1 * * * *' -- date",
      "A command every minute",
    ],
  ],
  flags: {
    image: text("The image."),
    schedule: text("When the job runs, in the format of cron."),
    restart: text("The restart policy: OnFailure or Never."),
  },
  required: ["image", "schedule"],
  failure: "cronjob: ",
  make({ flags }, name, command) {
    const container = {
      name,
      image: flags.image,
      ...(command.length > 0 ? { command } : {}),
      resources: {},
    };
    const template = {
      metadata: {},
      spec: { containers: [container], restartPolicy: flags.restart || "OnFailure" },
    };
    return {
      kind: "CronJob",
      apiVersion: "batch/v1",
      metadata: { name },
      spec: { schedule: flags.schedule, jobTemplate: { metadata: { name }, spec: { template } } },
      status: {},
    };
  },
});
