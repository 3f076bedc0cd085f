# Pods become containers of your own Docker engine, instead of Flotilla's own container runtime: `docker ps` shows them, and they use
# the images that Docker has. For a new cluster:
#
#   docker compose -f docker-compose.yml -f deploy/pods-in-docker.yml up -d
#
# Whoever controls Docker's socket controls the host. The cluster also sees the processes of all other containers, because it has to
# connect pods to their networks. Its files have the same path in the container and for Docker, which mounts them into pods.
#
# If `docker info` names another "Docker Root Dir" than /var/lib/docker, set DOCKER_ROOT to it. Compose 1 also needs COMPOSE_PROJECT_NAME.

x-docker: &docker
  pid: host
  environment:
    FLOTILLA_RUNTIME: docker
    FLOTILLA_HOME: ${DOCKER_ROOT:-/var/lib/docker}/volumes/${COMPOSE_PROJECT_NAME:?}_state/_data
  volumes:
    - /var/run/docker.sock:/var/run/docker.sock
    - ${DOCKER_ROOT:-/var/lib/docker}/containers:${DOCKER_ROOT:-/var/lib/docker}/containers:ro # the logs
    # Docker also has to see what the cluster mounts there.
    - ${DOCKER_ROOT:-/var/lib/docker}/volumes/${COMPOSE_PROJECT_NAME:?}_state/_data:${DOCKER_ROOT:-/var/lib/docker}/volumes/${COMPOSE_PROJECT_NAME:?}_state/_data:rshared

services: { flotilla: *docker, cp1: *docker, cp2: *docker, cp3: *docker, worker: *docker }
