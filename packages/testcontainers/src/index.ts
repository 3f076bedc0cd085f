export { FlotillaContainer, IS_UP } from "./flotilla-container.ts";
export {
  type Fault,
  type PartitionOptions,
  StartedFlotillaContainer,
} from "./started-container.ts";
