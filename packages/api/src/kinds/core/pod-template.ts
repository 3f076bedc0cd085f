import { column, defineResource, nameColumn } from "../../define.ts";
import { formatLabels } from "../cells.ts";
import { defaultPodTemplate } from "./pod-spec/defaults.ts";
import { validatePodTemplate } from "./pod-spec/validation/index.ts";
import { workloadWarnings } from "./pod-spec/warnings/index.ts";
import { PodTemplates } from "./types.ts";
import { containerImages, containerNames } from "./workload/columns.ts";

export const podTemplates = defineResource(PodTemplates, {
  table: [
    nameColumn(),
    column("Containers", ({ template }) => containerNames(template?.spec)),
    column("Images", ({ template }) => containerImages(template?.spec)),
    column("Pod Labels", ({ template }) => formatLabels(template?.metadata?.labels)),
  ],
  defaults({ template }) {
    defaultPodTemplate(template);
  },
  strategy: {
    tracksGeneration: true,
    validate: ({ template }, errors) => validatePodTemplate(template, "template", errors),
    warnings: (object, old) => workloadWarnings(object, old, object.template, "template"),
  },
});
