log() { echo "$(date +%FT%TZ) $*" >&2; }
fatal() { log "fatal: $*"; exit 1; }

# fetch SECONDS URL: sets $reply to the body, or to the error. Debian's BusyBox crashes on wget -T.
fetch() {
  reply=$(timeout "$1" wget -qO- --header "Authorization: Bearer ${DB_TOKEN:-}" "$2" 2>&1) && return
  reply=${reply#wget: }
  reply="GET $2: ${reply:-no response within $1s}"
  return 1
}
