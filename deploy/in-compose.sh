#!/bin/sh
# Runs a command of `./flotilla` in the cluster of docker-compose.yml, for users who only have Docker.
# flotilla.ps1 does the same in PowerShell, and cli/src/in-compose.test.ts tests both.
set -eu
unset CDPATH
root=$(cd "$(dirname "$0")/.." && pwd -P)
here=$(pwd -P)
launcher=${FLOTILLA_COMMAND:-./flotilla} # as the user has typed it

fail() {
  echo "error: $1" >&2
  exit 2
}

compose() {
  if docker compose version >/dev/null 2>&1; then set -- docker compose "$@"; else set -- docker-compose "$@"; fi
  (cd "$root" && "$@")
}

# Prints the absolute form of a path, without symbolic links to directories. It needn't exist.
resolve() (
  if [ -d "$1" ]; then cd -- "$1" && pwd -P; else parent=$(resolve "$(dirname -- "$1")") && echo "${parent%/}/$(basename -- "$1")"; fi
)

# Succeeds for an argument that is evidently a path of the user's, and not a name such as pod/web.
is_host_path() {
  case $1 in
    . | .. | ./* | ../* | workspace/* | "$root"/* | "$workspace" | "$workspace"/* | "${HOME:-/home}"/*) ;;
    /*) [ "$command" = check ] && [ -e "$1" ] ;; # others may be meant for the container, or be part of a URL
    */* | *.*) [ -e "$1" ] ;;
    *) [ "$command" = check ] && [ "$1" != check ] && [ -e "$1" ] ;; # words such as "chaos" are also directories of the clone
  esac
}

# Prints the name by which the container knows a path of the host. Other text stays as it is.
translate() {
  is_host_path "$1" || { printf %s "$1"; return; }
  path=$(resolve "$1")
  case $path/ in
    "$workspace"/*)
      # There, the container has the same working directory, and a name may be more than a file's.
      case $here/:$1 in "$workspace"/*:*/*) ;; "$workspace"/*) printf %s "$1"; return ;; esac
      printf %s "/workspace${path#"$workspace"}"
      return ;;
    "$root"/examples/*) [ ! -e "$1" ] || { printf %s "/opt/flotilla${path#"$root"}"; return; } ;;
  esac
  fail "the cluster in Docker can't see $1. Use a path in $workspace"
}

command -v docker >/dev/null || fail "Flotilla needs either Docker, or Node.js on Linux. This host has neither"

command=${1:-}
case $command in
  up)
    # These options only apply to a new cluster, or to ports that Compose must publish.
    for argument; do
      case ${argument%%=*} in --blank | --control-planes | --from | --runtime | --upstream | --api-port | --services-port | --node-ports)
        variable=FLOTILLA_$(echo "${argument%%=*}" | cut -c 3- | tr a-z- A-Z_)
        fail "in Docker, ${argument%%=*} is the variable $variable in the file .env. See docs/guides/docker.md#variables" ;;
      esac
    done
    if [ $# = 1 ] || [ -z "$(compose ps --quiet flotilla)" ]; then
      compose up --wait || { compose logs --no-log-prefix --tail 20 flotilla; exit 1; }
    fi
    # Other options change the running cluster, below.
    if [ $# = 1 ]; then
      echo "The cluster is up. Its dashboard is at $(compose exec -T flotilla flotilla open --print)"
      echo "Next, try: $launcher status"
      exit
    fi ;;
  down)
    # --state-dir selects a temporary cluster that `check` has kept.
    case $* in *--state-dir*) ;; *) fail "the cluster is in Docker. Delete it, with its snapshots, with: docker compose down -v" ;; esac ;;
esac

container=$(compose ps --quiet flotilla)
[ -n "$container" ] || fail "this command runs in the cluster's container. Start it with: docker compose up --wait"

workspace=$(docker exec "$container" sh -c 'echo "$FLOTILLA_HOST_WORKSPACE"') || fail "the cluster's container doesn't respond. $workspace"
workspace=$(cd "$root" && resolve "$workspace")
directory=/workspace
case $here/ in "$workspace"/*) directory=/workspace${here#"$workspace"} ;; esac

# The arguments of these two commands are meant for a node and for etcd.
case $command in ssh | etcdctl) ;; *)
  is_for_pod=
  for argument; do
    shift
    # What follows the -- of `kubectl exec` or `kubectl run` is meant for a pod.
    if [ "$argument" = -- ]; then is_for_pod=yes; fi
    if [ "$is_for_pod" ]; then set -- "$@" "$argument"; continue; fi

    case $argument in
      --*=*) translated=${argument%%=*}=$(translate "${argument#*=}") ;;
      *) translated=$(translate "$argument") ;;
    esac
    set -- "$@" "$translated"
  done

  # The user may have edited the examples since the image was built.
  case $* in */opt/flotilla/examples*)
    docker exec "$container" rm -rf /opt/flotilla/examples
    docker cp "$root/examples" "$container:/opt/flotilla" >/dev/null ;;
  esac ;;
esac

case $command in kubectl | helm) ;; *) set -- flotilla "$@" ;; esac
set -- --env=FLOTILLA_LAUNCHER="$launcher" --workdir="$directory" "$container" "$@"
if [ -t 0 ] && [ -t 1 ]; then exec docker exec -it "$@"; fi

# Without a terminal, `docker exec` passes no signal on, and may exit with 0 when it gets one. So this
# script interrupts the command itself, and waits up to a minute for its cleanup. The command is the
# process that has this variable, and no parent in the container.
call=FLOTILLA_CALL=$$-$(date +%s)
interrupt() {
  docker exec "$container" sh -c '
    for process in /proc/[0-9]*; do
      grep -qs "^PPid:.0$" "$process/status" && tr "\0" "\n" <"$process/environ" | grep -qxF "$0" || continue
      kill -INT "${process#/proc/}"
      for second in $(seq 60); do [ -e "$process" ] || exit 0; sleep 1; done
      echo "warning: the command still runs in the container, a minute after its interruption" >&2
    done' "$call"
  exit "$1"
}
trap 'interrupt 130' INT
trap 'interrupt 143' TERM
# A command in the background would otherwise read from /dev/null.
exec 3<&0
docker exec -i --env="$call" "$@" <&3 3<&- &
wait $!
