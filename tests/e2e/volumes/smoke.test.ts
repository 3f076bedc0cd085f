import { volumeLifecycleSuite } from "./lifecycle.ts";

volumeLifecycleSuite("process");
