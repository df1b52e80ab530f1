# Fills an empty database from FILE, or from the newest dump. It never overwrites a table.
inspect
file=${FILE:-$(ls | grep '\.dump$' | tail -n 1)}
mark="restored from $CLAIM/$FILE"
disks=$(ls | grep '\.dump$' | cut -d - -f 3 | sort -u | wc -l)
if [ "$tables" != 0 ] && [ "$comment" = "$mark" ]; then
  echo "The disk was $mark before, and keeps its present data."
elif [ ! -f "$file" ]; then
  list
  fail "The claim $CLAIM has no dump${FILE:+ $FILE}. Make one and delete this Job, or order the instance again with another restore."
elif [ -z "$FILE" ] && [ "$disks" -gt 1 ] && [ "${file#*-restored}" = "$file" ]; then
  list
  fail "The newest dump in $CLAIM is of a disk that started empty, so it may lack the data of the others. Order a new instance with restore.file."
elif [ "$tables" = 0 ]; then
  # The user app keeps its own password. A dump from elsewhere has no file of roles, so app gets all of its objects.
  flags="--no-owner --no-privileges"
  if [ -f "$file.roles" ]; then
    grep -vE '^(CREATE ROLE app;|ALTER ROLE app WITH )' "$file.roles" | psql -Xq
    flags=
  fi
  # Without --create, pg_restore leaves out the settings and grants of the database itself.
  pg_restore $flags --create --schema-only -f - "$file" |
    grep -E '^(ALTER (ROLE .* IN )?DATABASE app SET|(GRANT|REVOKE) .* ON DATABASE app) ' | psql -Xq -v ON_ERROR_STOP=1
  pg_restore $flags --dbname=app --single-transaction "$file"
  echo "comment on database app is :'mark'" | psql -Xq -v ON_ERROR_STOP=1 -v mark="$mark"
  echo "The database was restored from $file."
elif [ -z "$FILE" ] && [ "${file%-"$disk"-last.dump}" != "$file" ]; then
  echo "The disk has outlived its instance, and already holds what $file does."
else
  fail "The disk data-$PGHOST-0 already has tables, so $file is not restored. Restore under another name, or remove the field restore to keep them."
fi
