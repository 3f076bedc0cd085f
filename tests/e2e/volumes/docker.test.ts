import { volumeLifecycleSuite } from "./lifecycle.ts";

volumeLifecycleSuite("docker");
