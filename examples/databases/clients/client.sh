#!/bin/sh
# A set in a PostgreSQL table, with psql.
field() { echo "$invocation" | sed -E "s/.*\"$1\":\"?([^\",}]*).*/\1/"; }
reply() { echo "{\"type\":\"$1\",\"index\":$(field index)$2}"; }
sql() { timeout 2 psql --quiet --tuples-only --no-align --command "$1" </dev/null; }

sql "CREATE TABLE IF NOT EXISTS elements (key text, value int)"
while read -r invocation; do
  if [ "$(field f)" = add ]; then
    # After an error, the commit may still have happened.
    sql "INSERT INTO elements VALUES ('$(field key)', $(field value))" && reply ok || reply info
  elif values=$(sql "SELECT string_agg(value::text, ',') FROM elements WHERE key = '$(field key)'"); then
    reply ok ",\"value\":[$values]"
  else
    reply fail
  fi
done
