import { after, before } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { adaptTestCluster, filesContract, shellContract } from "./contract.ts";

const cluster = new TestCluster("smoke-nodes");

before(() => cluster.flotilla(["up", "--control-planes=1", "--workers=1", "--runtime=process"]));
after(() => cluster.destroy());

shellContract(adaptTestCluster(cluster));
filesContract(adaptTestCluster(cluster));
