import { defaultPullPolicy, familiarName, parseImageReference } from "@flotilla/oci/reference.ts";
import { type Change, type Draft, listAllContainers } from "./draft.ts";

/** The registries from which anybody can pull most images. */
const PUBLIC_REGISTRIES = [
  "docker.io",
  "quay.io",
  "registry.k8s.io",
  "public.ecr.aws",
  "mcr.microsoft.com",
];

const REPLACED: Change = {
  action: "Replaced the images",
  meaning: "The verdict is about the replacements.",
};
const PULLED_ONCE: Change = {
  action: "Pulled at most once, instead of for each pod",
  meaning: "New pods start sooner than in production, and don't depend on the registry.",
};

/** Returns the replacement from the check file. Its keys are images with or without their tags. */
function findReplacement(image: string, images: Record<string, string>): string | undefined {
  const reference = parseImageReference(image);
  const names = [
    image,
    image.replace(/(:[^/]*)?(@.*)?$/, ""),
    reference && familiarName(reference),
  ];
  const key = names.find((name) => name !== undefined && Object.hasOwn(images, name));
  return key === undefined ? undefined : images[key];
}

export function adaptImages(draft: Draft): void {
  for (const { owner, spec } of draft.listTemplates()) {
    if (owner.kind === "CronJob") continue;
    for (const container of listAllContainers(spec)) {
      // OpenShift's triggers and some pipelines fill in an image that is left blank.
      const written = container.image?.trim() || container.name;
      const replacement = findReplacement(written, draft.config.images);
      const image = replacement ?? written;
      container.image = image;
      if (image !== written) draft.report(REPLACED, `${written} with ${image}`);

      const registry = parseImageReference(image)?.registry ?? "";
      if (!replacement && !PUBLIC_REGISTRIES.includes(registry)) {
        draft.missing.images[image] = image;
      }

      // Otherwise an image that was built or loaded locally couldn't be used.
      if ((container.imagePullPolicy ?? defaultPullPolicy(image)) === "Always") {
        container.imagePullPolicy = "IfNotPresent";
        draft.report(PULLED_ONCE, image);
      }
    }
  }
}
