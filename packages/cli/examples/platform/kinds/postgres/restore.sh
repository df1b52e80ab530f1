# Fills an empty database from FILE, or from the newest dump. It never overwrites a table.
inspect
file=${FILE:-$(ls | grep '\.dump$' | tail -n 1)}
mark="restored from $CLAIM/$FILE"
comment=$(sql "select shobj_description(oid, 'pg_database') from pg_database where datname = 'app'")
if [ "$tables" != 0 ] && [ "$comment" = "$mark" ]; then
  echo "The disk was $mark before, and keeps its present data."
elif [ ! -f "$file" ]; then
  ls -lh
  fail "The claim $CLAIM has no dump${FILE:+ $FILE}. Make one and delete this Job, or order the instance again with another restore."
elif [ "$tables" = 0 ]; then
  pg_restore --dbname=app --single-transaction --no-owner --no-privileges "$file"
  echo "comment on database app is :'mark'" | psql -Xq -v ON_ERROR_STOP=1 -v mark="$mark"
  echo "The database was restored from $file."
elif [ -z "$FILE" ] && [ "${file%-"$disk"-last.dump}" != "$file" ]; then
  echo "The disk has outlived its instance, and already holds what $file does."
else
  fail "The disk data-$PGHOST-0 already has tables, so $file is not restored. Restore under another name, or remove the field restore to keep them."
fi
