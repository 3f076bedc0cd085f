import { defaultPullPolicy, familiarName, parseImageReference } from "@flotilla/oci/reference.ts";
import { type Change, type Draft, listAllContainers, replaceStrings } from "./draft.ts";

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

const removeTag = (image: string): string => image.replace(/(:[^/]*)?(@.*)?$/, "");

/** Returns the key of the check file's `images` that applies to an image. */
function findKey(image: string, images: Record<string, string>): string | undefined {
  const reference = parseImageReference(image);
  const names = [image, removeTag(image), ...(reference ? [familiarName(reference)] : [])];
  return names.find((name) => Object.hasOwn(images, name));
}

export function adaptImages(draft: Draft): void {
  const { images } = draft.config;
  const unused = new Set(Object.keys(images));

  for (const { owner, spec } of draft.listTemplates()) {
    for (const container of listAllContainers(spec)) {
      // OpenShift's triggers and some pipelines fill in an image that is left blank. A made-up
      // name must not lead to a stranger's image on Docker Hub.
      const written = container.image?.trim() || `unset.invalid/${container.name}`;
      const key = findKey(written, images);
      unused.delete(key ?? "");
      const image = (key && images[key]) ?? written;
      container.image = image;
      // A copy's CronJobs are suspended.
      if (owner.kind === "CronJob") continue;

      if (image !== written) {
        draft.replacedImages.set(written, image);
        draft.report(REPLACED, `${written} with ${image}`);
      }
      const registry = parseImageReference(image)?.registry ?? "";
      if (!key && !PUBLIC_REGISTRIES.includes(registry)) {
        draft.missing.images[removeTag(image)] = image;
      }

      // Otherwise an image that was built or loaded locally couldn't be used.
      if ((container.imagePullPolicy ?? defaultPullPolicy(image)) === "Always") {
        container.imagePullPolicy = "IfNotPresent";
        draft.report(PULLED_ONCE, image);
      }
    }
  }

  // An operator takes the images of its pods from a custom resource.
  for (const object of draft.objects.filter((each) => draft.hasController(each))) {
    replaceStrings(object, (written, path) => {
      const key = /^image(Name)?$/.test(path.at(-1) ?? "") ? findKey(written, images) : undefined;
      if (!key) return written;
      unused.delete(key);
      draft.report(REPLACED, `${written} with ${images[key]}`);
      return images[key];
    });
  }

  for (const key of unused) draft.unusedEntries.push(`images: no container has the image ${key}`);
}
