import { ageColumn, defineResource, nameColumn } from "../../define.ts";
import { isExtendedResourceName, qualifiedNameErrors } from "../../names.ts";
import { MAX_ITEMS, validateConfiguration, validateSelectors } from "./devices.ts";
import { validateList } from "./lists.ts";
import { DeviceClasses } from "./types.ts";

/** A class of devices, which claims request by name (KEP-4381). */
export const deviceClasses = defineResource(DeviceClasses, {
  table: [nameColumn(), ageColumn()],
  strategy: {
    tracksGeneration: true,
    validate({ spec }, errors) {
      validateSelectors(spec?.selectors ?? [], "spec.selectors", errors);
      validateList(spec?.config ?? [], "spec.config", MAX_ITEMS, errors, (one, at) =>
        validateConfiguration(one, at, errors),
      );
      const { extendedResourceName: name } = spec ?? {};
      if (
        name !== undefined &&
        (!isExtendedResourceName(name) || qualifiedNameErrors(`requests.${name}`).length > 0)
      ) {
        errors.invalid("spec.extendedResourceName", name, "must be a valid extended resource name");
      }
    },
  },
});
