# Writes TIME-DISK-LABEL.dump. A file gets that name only when it is complete.
inspect
if [ "$tables" = 0 ]; then
  echo "The database has no tables. It is not dumped, so that the newest dump stays one with data."
else
  find . -maxdepth 1 -name '*.partial' -mtime +0 -exec rm {} +
  partial=$(hostname).partial
  trap 'rm -f "$partial"' EXIT
  file=$(sql "select to_char(now() at time zone 'UTC', 'YYYYMMDD-HH24MISS.MS')")-$disk-$LABEL.dump
  pg_dump --format=custom --file="$partial"
  mv "$partial" "$file"
  sync .
  # Last dumps, and the dumps of an earlier disk, stay until somebody deletes them.
  [ "$LABEL" = last ] || ls -r -- *-"$disk"-scheduled.dump | tail -n "+$((KEEP + 1))" | xargs rm -f
fi
ls -lh
