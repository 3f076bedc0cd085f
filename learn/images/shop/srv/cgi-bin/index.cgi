#!/bin/sh
. /lib/shop.sh

respond() {
  log "$REQUEST_METHOD $REQUEST_URI $1"
  printf 'Status: %s\r\nContent-Type: text/plain\r\n\r\n%s\n' "$1" "$2"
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
  [ "${HTTP_AUTHORIZATION:-}" = "Bearer $DB_TOKEN" ] || respond "401 Unauthorized" "The token doesn't match DB_TOKEN."
  orders=$(cat "$DATA")
  respond "200 OK" "Orders: ${orders:-none}"
  ;;
esac
