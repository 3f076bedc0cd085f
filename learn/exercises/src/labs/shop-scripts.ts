// The application that drills break: web -> api -> db. The scripts run in BusyBox's ash and in the
// playground's shell.

const LIBRARY = `log() { echo "$(date +%FT%TZ) $*" >&2; }
fatal() { log "fatal: $*"; exit 1; }

# fetch SECONDS URL: sets $reply to the body, or to the error. Debian's BusyBox crashes on wget -T.
fetch() {
  reply=$(timeout "$1" wget -qO- --header "Authorization: Bearer \${DB_TOKEN:-}" "$2" 2>&1) && return
  reply=\${reply#wget: }
  reply="GET $2: \${reply:-no response within $1s}"
  return 1
}
`;

const MAIN = `#!/bin/sh
. /lib/shop.sh
export COMPONENT="\${1:-}"
DATA=/var/lib/db/orders
SETTINGS=/etc/shop/settings.conf

require() {
  for name in "$@"; do env | grep -q "^$name=." || fatal "the environment variable $name is not set"; done
}

serve() {
  port=\${SHOP_PORT:-8080}
  case $port in *[!0-9]*) fatal "SHOP_PORT is not a port number: $port" ;; esac
  log "listening on :$port (health check: /healthz)"
  httpd -f -p "$port" -h /srv &
  wait $!
}

trap 'log "received SIGTERM, shutting down"; exit 0' TERM
log "shop $VERSION: starting $COMPONENT"
case $COMPONENT in
web)
  require API_URL
  serve
  ;;
api)
  require DB_URL DB_TOKEN
  [ -f $SETTINGS ] || fatal "can't read $SETTINGS"
  CURRENCY=$(sed -n 's/^currency *= *//p' $SETTINGS)
  [ -n "$CURRENCY" ] || fatal "$SETTINGS has no line 'currency = CODE'"
  export CURRENCY
  log "building the price index in /tmp, which takes 24 MiB of memory"
  dd if=/dev/zero of=/dev/null bs=24M count=1 2>/dev/null || exit
  touch /tmp/prices.idx || fatal "can't write the price index"
  if [ -n "\${WARMUP_SECONDS:-}" ]; then
    log "warming up the cache for $WARMUP_SECONDS seconds"
    sleep "$WARMUP_SECONDS" &
    wait $!
  fi
  serve
  ;;
db)
  require DB_TOKEN
  touch $DATA || fatal "can't open $DATA for writing"
  log "loaded $(grep -c . $DATA) orders from $DATA"
  export DATA
  serve
  ;;
report)
  require DB_URL DB_TOKEN
  # A new pod's address takes a moment to become known to the NetworkPolicies of other nodes.
  for attempt in 1 2 3; do
    if fetch 2 "$DB_URL"; then
      log "report sent: $reply"
      exit 0
    fi
    log "error: attempt $attempt: $reply"
    sleep 1
  done
  fatal "can't read the orders"
  ;;
*) fatal "usage: shop web|api|db|report" ;;
esac
`;

const HANDLER = `#!/bin/sh
. /lib/shop.sh

respond() {
  log "$REQUEST_METHOD $REQUEST_URI $1"
  printf 'Status: %s\\r\\nContent-Type: text/plain\\r\\n\\r\\n%s\\n' "$1" "$2"
  exit 0
}

# call SECONDS URL
call() {
  fetch "$@" && return
  log "error: $reply"
  respond "503 Service Unavailable" "Checkout is unavailable. Please try again later."
}

case $COMPONENT in
web)
  call 4 "$API_URL"
  respond "200 OK" "Checkout is open. $reply"
  ;;
api)
  call 2 "$DB_URL"
  respond "200 OK" "Prices are in $CURRENCY. $reply"
  ;;
db)
  [ "\${HTTP_AUTHORIZATION:-}" = "Bearer $DB_TOKEN" ] || respond "401 Unauthorized" "The token doesn't match DB_TOKEN."
  orders=$(cat "$DATA")
  respond "200 OK" "Orders: \${orders:-none}"
  ;;
esac
`;

/** The files of the image `lab/shop`, by path. */
export const SHOP_FILES: Readonly<Record<string, string>> = {
  "/bin/shop": MAIN,
  "/lib/shop.sh": LIBRARY,
  "/srv/cgi-bin/index.cgi": HANDLER,
  "/srv/healthz": "ok\n",
};
