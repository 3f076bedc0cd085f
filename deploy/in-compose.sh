#!/bin/sh
# Runs a command of `./flotilla` in the cluster of docker-compose.yml, for users who only have Docker.
# flotilla.ps1 does the same in PowerShell, and cli/src/in-compose.test.ts tests both.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd -P)
here=$(pwd -P)

fail() {
  echo "error: $1" >&2
  exit 2
}

compose() {
  (cd "$root" && docker compose "$@")
}

# Prints the absolute path of a file without symbolic links. Only its directory has to exist.
resolve() (
  if [ -d "$1" ]; then cd -- "$1" && pwd -P; else cd -- "$(dirname -- "$1")" && echo "$(pwd -P)/$(basename -- "$1")"; fi
) 2>/dev/null

# Prints the name by which the container knows a path of the host. Other text stays as it is.
translate() {
  # Words such as "chaos" and "cluster" aren't paths, although the clone has such directories.
  case $1 in */* | *.*) path=$(resolve "$1") || path= ;; *) path= ;; esac
  case $path/ in
    "$workspace"/*)
      # A name without a directory may be no path at all, and needs no translation if it is one.
      case $1 in */*) printf %s "/workspace${path#"$workspace"}" ;; *) printf %s "$1" ;; esac
      return ;;
    "$root"/examples/*)
      if [ -e "$1" ]; then
        docker cp "$root/examples" "$container:/opt/flotilla" >/dev/null # the user may have edited them
        printf %s "/opt/flotilla${path#"$root"}"
        return
      fi ;;
  esac
  # Absolute paths outside of the home directory may be meant for the container, or be part of a URL.
  case $1 in "${HOME:-/home}"/* | [!/]*)
    if [ -n "$path" ] && [ -e "$1" ]; then fail "the cluster in Docker can't see $1. Copy it into $workspace"; fi ;;
  esac
  printf %s "$1"
}

command -v docker >/dev/null || fail "Flotilla needs either Docker, or Node.js on Linux. This host has neither"

if [ "${1:-}" = up ]; then
  [ $# = 1 ] || fail "the cluster in Docker takes its options from variables. See docs/guides/docker.md#variables"
  compose up --wait || { compose logs --no-log-prefix --tail 20 flotilla; exit 1; }
  echo "The cluster is up. Its dashboard is at $(compose exec -T flotilla flotilla open --print)"
  echo "Next, try: ./flotilla status"
  exit
fi

container=$(compose ps --quiet flotilla)
[ -n "$container" ] || fail "the cluster isn't running. Start it with: ./flotilla up"

workspace=$(docker exec "$container" printenv FLOTILLA_HOST_WORKSPACE)
workspace=$(cd "$root" && resolve "$workspace") || fail "the cluster's workspace isn't on this host"
directory=/workspace
case $here/ in "$workspace"/*) directory=/workspace${here#"$workspace"} ;; esac

# The arguments of these two commands are meant for a node and for etcd.
case ${1:-} in ssh | etcdctl) ;; *)
  for argument; do
    shift
    case $argument in
      --*=*) translated=${argument%%=*}=$(translate "${argument#*=}") ;;
      *) translated=$(translate "$argument") ;;
    esac
    set -- "$@" "$translated"
  done ;;
esac

flags=-i
if [ -t 0 ] && [ -t 1 ]; then flags=-it; fi
exec docker exec $flags --workdir="$directory" "$container" flotilla "$@"
