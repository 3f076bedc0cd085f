import { after, before, describe, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { checkFlaw, checkTwin, listCases, provideImage } from "./rebuilds.ts";

/** Debian's packages in the image `servers:1`. */
const PACKAGES = [
  "bash",
  "curl",
  "procps",
  "netbase",
  "tini",
  "supervisor",
  "nginx",
  "haproxy",
  "apache2",
  "libapache2-mod-php8.2",
  "php8.2-fpm",
  "php8.2-redis",
  "php8.2-pgsql",
  "php8.2-curl",
  "caddy",
  "webhook",
  "docker-registry",
  "prometheus-pushgateway",
  "openjdk-17-jre-headless",
  "libtomcat10-embed-java",
  "libjetty9-java",
  "libhikaricp-java",
  "libpostgresql-jdbc-java",
  "libhttpclient-java",
  "puma",
  "unicorn",
  "ruby-sinatra",
  "ruby-pg",
  "ruby-redis",
  "gunicorn",
  "uvicorn",
  "uwsgi-core",
  "uwsgi-plugin-python3",
  "python3-flask",
  "python3-fastapi",
  "python3-aiohttp",
  "python3-requests",
  "python3-redis",
  "python3-celery",
  "python3-psycopg2",
  "python3-sqlalchemy",
  "nodejs",
  "node-express",
  "node-pg",
  "node-redis",
  "node-http-proxy",
  "node-ws",
  "redis-server",
  "postgresql-15",
  "pgbouncer",
];

describe("rebuilt bug reports", () => {
  const cluster = new TestCluster("bug-reports");
  before(() => provideImage(cluster, PACKAGES));
  after(() => cluster.destroy());

  for (const name of listCases()) {
    test(`${name} gets its cause`, () => checkFlaw(cluster, name));
    test(`${name} passes once it is repaired`, () => checkTwin(cluster, name));
  }
});
