# A cluster in Docker, wherever that runs: `docker compose up -d` (or `docker-compose up -d`). Then:
#
#   docker compose exec flotilla flotilla status                                # every command of `flotilla`
#   docker compose exec -T flotilla flotilla kubeconfig > kubeconfig.yaml       # for kubectl on the host
#
# The cluster runs in the container `flotilla`, with Flotilla's own container runtime. It only needs the host's published ports.
# Each node also has a small container, which is its power switch: `docker compose kill cp2` is a power failure of cp2, `stop` shuts
# it down, `pause` freezes it, and `up -d` switches it on again.

x-switch: &switch
  image: ${FLOTILLA_IMAGE:-flotilla/node:dev}
  pull_policy: never
  depends_on: [flotilla]
  labels: { io.flotilla.cluster: "no" }
  network_mode: none
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 20s
  volumes: [switches:/run/flotilla/switches]
  tmpfs: [/var/lib/flotilla] # instead of a volume without a name, which `docker compose down` would leave behind

services:
  flotilla:
    image: ${FLOTILLA_IMAGE:-flotilla/node:dev}
    # In a clone, the first `up` builds the image from deploy/Dockerfile, with Docker Hub's images of Node and Debian. When that fails
    # because Docker Hub is unreachable, run `npm run build -- image`: it builds the image from this Linux host's binaries, and `up` then
    # uses that one. After a change of the sources, build again: `docker compose up -d --build`.
    # Only this service builds it: Compose 2 builds all services at once, and the same image name twice fails.
    pull_policy: never
    build: { context: ., dockerfile: deploy/Dockerfile }
    hostname: flotilla
    command: ["up", "--control-planes=${FLOTILLA_CONTROL_PLANES:-3}", "--workers=${FLOTILLA_WORKERS:-3}", "--failover=${FLOTILLA_FAILOVER:-default}", "--api-port=${FLOTILLA_API_PORT:-6443}", "--services-port=${FLOTILLA_SERVICES_PORT:-7080}"]
    # It creates networks and nested containers. These are a subset of what `privileged` would allow.
    cap_add: [NET_ADMIN, SYS_ADMIN, SYS_NICE, SYS_PTRACE]
    security_opt: ["apparmor=unconfined", "seccomp=unconfined", "label=disable"]
    device_cgroup_rules: ["c 10:200 rwm"] # /dev/net/tun
    restart: unless-stopped
    stop_grace_period: 30s
    environment:
      FLOTILLAD_DASHBOARD_PORT: ${FLOTILLA_DASHBOARD_PORT:-7069}
      # The prefix of the commands that Flotilla prints, and the command that deletes the cluster.
      FLOTILLA_COMMAND: docker compose exec flotilla flotilla
      FLOTILLA_REMOVAL: docker compose down -v
    # Host and container ports are the same, so that the addresses that Flotilla prints are valid in both.
    ports:
      - "127.0.0.1:${FLOTILLA_API_PORT:-6443}:${FLOTILLA_API_PORT:-6443}"
      - "127.0.0.1:${FLOTILLA_DASHBOARD_PORT:-7069}:${FLOTILLA_DASHBOARD_PORT:-7069}"
      - "127.0.0.1:${FLOTILLA_SERVICES_PORT:-7080}:${FLOTILLA_SERVICES_PORT:-7080}"
    volumes:
      - state:/var/lib/flotilla
      - switches:/run/flotilla/switches

  cp1: { <<: *switch, command: [switch, cp1] }
  cp2: { <<: *switch, command: [switch, cp2] }
  cp3: { <<: *switch, command: [switch, cp3] }
  worker1: { <<: *switch, command: [switch, worker1] }
  worker2: { <<: *switch, command: [switch, worker2] }
  worker3: { <<: *switch, command: [switch, worker3] }

volumes:
  state:
    name: ${FLOTILLA_VOLUME:-flotilla-compose}
  switches:
