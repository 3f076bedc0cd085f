# A cluster in Docker, wherever that runs: `docker compose up --wait`. If that fails, `docker compose logs flotilla` says why. Then:
#
#   docker compose exec flotilla flotilla status                # every command of `flotilla`
#   docker compose exec flotilla kubectl apply -f app.yaml      # a file in ./workspace, a directory that must exist
#   export KUBECONFIG=$PWD/workspace/kubeconfig.yaml            # for kubectl on the host
#
# Each node is a container, so `docker compose logs cp1`, `exec`, `kill`, `pause`, `stop` and `up --scale worker=5` do what they say.
# See docs/guides/docker.md. To add Prometheus, Grafana and Jaeger (docs/guides/monitoring.md):
#
#   FLOTILLA_TRACING=jaeger:4317 docker compose --profile monitoring up --wait

x-container: &container
  image: ${FLOTILLA_IMAGE:-flotilla/node:dev}
  pull_policy: never
  # Nodes create networks and nested containers. These are a subset of what `privileged` would allow.
  cap_add: [NET_ADMIN, SYS_ADMIN, SYS_NICE, SYS_PTRACE]
  security_opt: ["apparmor=unconfined", "seccomp=unconfined", "label=disable"]
  device_cgroup_rules: ["c 10:200 rwm", "c 10:229 rwm", "c 10:237 rwm", "b 7:* rwm"] # /dev/net/tun, /dev/fuse, and loop devices. A node's agent narrows these to its own
  restart: unless-stopped
  stop_grace_period: 30s

x-node: &node
  <<: *container
  depends_on: [flotilla]
  healthcheck: { test: [CMD, /opt/flotilla/start.sh, is-ready], interval: 5s, timeout: 1h, start_period: "${FLOTILLA_TIMEOUT:-120}s" }
  volumes: [state:/var/lib/flotilla]
  environment: { KUBECONFIG: /run/flotilla/node/admin.conf }
  labels: { io.flotilla.cluster: "no" }

x-monitoring: &monitoring
  profiles: [monitoring]
  restart: unless-stopped

services:
  cp1: { <<: *node, command: [agent, cp1] }
  cp2: { <<: *node, command: [agent, cp2] }
  cp3: { <<: *node, command: [agent, cp3] }

  worker:
    <<: *node
    command: [agent, worker] # worker1, worker2, …
    deploy: { replicas: "${FLOTILLA_WORKERS:-3}" }
    mem_limit: ${FLOTILLA_WORKER_MEMORY:-0} # 0: no limit
    memswap_limit: ${FLOTILLA_WORKER_MEMORY:-0} # no swap
    cpus: ${FLOTILLA_WORKER_CPUS:-0}

  # The load balancer in front of the nodes, with the dashboard and the `flotilla` command.
  flotilla:
    <<: *container
    # The check waits for the outcome of the start. During a start_period, Docker would ignore a failure.
    healthcheck: { test: [CMD, /opt/flotilla/start.sh, wait-until-up], interval: 5s, timeout: 1h, retries: 1 }
    working_dir: /workspace
    volumes:
      - state:/var/lib/flotilla
      # Without `propagation`, a missing directory would be created and belong to root. Compose 1 has no `create_host_path`.
      - { type: bind, source: "${FLOTILLA_WORKSPACE:-./workspace}", target: /workspace, bind: { propagation: rprivate } }
    # In a clone, the first `up` builds the image from deploy/Dockerfile, with Docker Hub's images of Node and Debian. When that fails
    # because Docker Hub is unreachable, run `npm run build -- image`: it builds the image from this Linux host's binaries, and `up` then
    # uses that one. After a change of the sources, build again: `docker compose up -d --build`.
    # Only this service builds it: Compose 2 builds all services at once, and the same image name twice fails.
    build: { context: ., dockerfile: deploy/Dockerfile }
    hostname: flotilla
    command: ["up", "--control-planes=${FLOTILLA_CONTROL_PLANES:-3}", "--failover=${FLOTILLA_FAILOVER:-default}", "--proxy-mode=${FLOTILLA_PROXY_MODE:-}", "--upstream=${FLOTILLA_UPSTREAM:-}", "--api-port=${FLOTILLA_API_PORT:-6443}", "--services-port=${FLOTILLA_SERVICES_PORT:-7080}", "--registry=${FLOTILLA_REGISTRY_PORT:-5001}", "--node-ports=${FLOTILLA_NODE_PORTS:-30000}"]
    environment:
      FLOTILLAD_COMPOSE_CLUSTER: flotilla
      FLOTILLAD_COMPOSE_API_PORT: ${FLOTILLA_API_PORT:-6443}
      FLOTILLAD_DASHBOARD_PORT: ${FLOTILLA_DASHBOARD_PORT:-7069}
      # For a new cluster. By default, each node runs its pods in its own Docker engine. With `process`, they are plain processes.
      FLOTILLA_RUNTIME:
      FLOTILLA_WORKERS: ${FLOTILLA_WORKERS:-3}
      FLOTILLA_TIMEOUT: ${FLOTILLA_TIMEOUT:-120}
      FLOTILLA_PROJECT: ${COMPOSE_PROJECT_NAME:-}
      FLOTILLA_HOST_WORKSPACE: ${FLOTILLA_WORKSPACE:-./workspace}
      # If this is true, the nodes start without a cluster, for kubeadm (docs/guides/blank-nodes.md).
      FLOTILLA_BLANK:
      # An exported snapshot in the workspace, from which a new cluster is created.
      FLOTILLA_FROM:
      FLOTILLA_ALLOW_HOST_ACCESS:
      # The prefix of the commands that Flotilla prints, and the command that deletes the cluster.
      FLOTILLA_COMMAND: docker compose exec flotilla flotilla
      FLOTILLA_REMOVAL: docker compose down -v
      # If this is set, the components send traces to that address.
      FLOTILLA_TRACING:
      # Nodes pull images through your proxy, if these are set.
      HTTP_PROXY:
      HTTPS_PROXY:
      NO_PROXY:
    # Host and container ports are the same, so that the addresses that Flotilla prints are valid in both.
    ports:
      - "127.0.0.1:${FLOTILLA_API_PORT:-6443}:${FLOTILLA_API_PORT:-6443}"
      - "127.0.0.1:${FLOTILLA_DASHBOARD_PORT:-7069}:${FLOTILLA_DASHBOARD_PORT:-7069}"
      - "127.0.0.1:${FLOTILLA_SERVICES_PORT:-7080}:${FLOTILLA_SERVICES_PORT:-7080}"
      - "127.0.0.1:${FLOTILLA_REGISTRY_PORT:-5001}:${FLOTILLA_REGISTRY_PORT:-5001}"
      # A NodePort or a range, such as 30080-30082. By default, Docker picks a free host port for 30000, so projects don't collide.
      - "127.0.0.1:${FLOTILLA_NODE_PORTS:-}:${FLOTILLA_NODE_PORTS:-30000}"

  # The remaining services only start with the profile `monitoring`. This one writes their configuration and credentials, and exits.
  monitoring-setup:
    profiles: [monitoring]
    image: ${FLOTILLA_IMAGE:-flotilla/node:dev}
    pull_policy: never
    command: [/opt/flotilla/monitoring/setup.sh]
    labels: { io.flotilla.cluster: "no" }
    depends_on: { flotilla: { condition: service_healthy }, cp1: { condition: service_healthy } }
    volumes: ["state:/var/lib/flotilla:ro", "monitoring:/monitoring", "grafana:/monitoring/grafana"]

  prometheus:
    <<: *monitoring
    image: prom/prometheus:v2.34.0
    command: [--config.file=/monitoring/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.size=1GB]
    depends_on: &configured { monitoring-setup: { condition: service_completed_successfully } }
    volumes: ["monitoring:/monitoring:ro"]
    ports: ["127.0.0.1:${FLOTILLA_PROMETHEUS_PORT:-9090}:9090"]

  grafana:
    <<: *monitoring
    image: grafana/grafana:12.1.0
    depends_on: *configured
    environment:
      GF_PATHS_PROVISIONING: /monitoring/grafana
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /monitoring/grafana/dashboards/cluster.json
      # There is no login, so the port is only published on the loopback address. Explore needs the role Editor.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Editor
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    # The other volume has Prometheus' token, which Grafana must not read.
    volumes: ["grafana:/monitoring/grafana:ro"]
    ports: ["127.0.0.1:${FLOTILLA_GRAFANA_PORT:-3000}:3000"]

  # It receives OTLP on port 4317, and keeps the latest traces in memory.
  jaeger:
    <<: *monitoring
    image: jaegertracing/jaeger:2.10.0
    environment: { JAEGER_LISTEN_HOST: 0.0.0.0 }
    ports: ["127.0.0.1:${FLOTILLA_JAEGER_PORT:-16686}:16686"]

volumes:
  state:
  monitoring:
  grafana:
