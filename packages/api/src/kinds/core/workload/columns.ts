import { column, type TableColumn, wideColumn } from "../../../define.ts";
import { formatLabelSelector } from "../../../selectors.ts";
import type { KubeObject, LabelSelector } from "../../../types.ts";
import type { PodSpec, PodTemplateSpec } from "../types.ts";

export const containerNames = (spec: PodSpec | undefined): string =>
  (spec?.containers ?? []).map((container) => container.name).join(",");
export const containerImages = (spec: PodSpec | undefined): string =>
  (spec?.containers ?? []).map((container) => container.image ?? "").join(",");

type Workload = KubeObject & { spec?: { selector?: LabelSelector; template?: PodTemplateSpec } };

/** Returns the columns Containers, Images and Selector, which every workload has with -o wide. */
export const templateColumns = <T extends Workload>(): TableColumn<T>[] => [
  wideColumn("Containers", (obj) => containerNames(obj.spec?.template?.spec)),
  wideColumn("Images", (obj) => containerImages(obj.spec?.template?.spec)),
  wideColumn("Selector", (obj) => formatLabelSelector(obj.spec?.selector)),
];

export const countColumn = <T extends KubeObject>(
  name: string,
  count: (obj: T) => number | undefined,
): TableColumn<T> => column(name, (obj: T) => count(obj) ?? 0, { type: "integer" });
