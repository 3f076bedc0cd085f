#!/bin/sh
# The command `flotilla` in the image. The commands that it prints can be typed where it was called.
container=$(cat /etc/hostname) # by default, this is the id by which Docker knows the container
export FLOTILLA_REMOVAL="${FLOTILLA_REMOVAL:-docker rm -fv $container}"
# Without the project's name, a printed command could hit another project in the same directory.
if [ -n "${FLOTILLA_PROJECT:-}" ]; then
  FLOTILLA_COMMAND="docker compose -p $FLOTILLA_PROJECT exec flotilla flotilla"
  FLOTILLA_REMOVAL="docker compose -p $FLOTILLA_PROJECT down -v"
fi
# In a clone, ./flotilla sets this to its own name.
FLOTILLA_COMMAND=${FLOTILLA_LAUNCHER:-${FLOTILLA_COMMAND:-}}
case $(cat "/proc/$PPID/comm" 2>/dev/null) in
  # It was called from outside, which leaves no parent in the container's process namespace, or its output goes to Docker's log.
  '' | containerd-shim* | runc* | docker-init | start.sh) FLOTILLA_COMMAND=${FLOTILLA_COMMAND:-docker exec -it $container flotilla} ;;
  *) FLOTILLA_COMMAND=flotilla ;;
esac
export FLOTILLA_COMMAND
# The workspace belongs to the host's user, and Git wouldn't read another user's repository for `check`.
export GIT_CONFIG_COUNT=2 GIT_CONFIG_KEY_0=safe.directory GIT_CONFIG_VALUE_0=/workspace
export GIT_CONFIG_KEY_1=safe.directory GIT_CONFIG_VALUE_1='/workspace/*'
exec node /opt/flotilla/dist/cli.mjs "$@"
