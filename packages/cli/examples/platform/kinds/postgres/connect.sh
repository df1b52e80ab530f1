# Every Job starts with this script, which waits for the server.
fail() { echo "$*" >&2; exit 1; }
sql() { psql -XAtqc "$1"; }
list() { ls -lh | grep '\.dump$' || true; }
# Sets tables to the number of tables, and disk to the number that PostgreSQL has chosen for this disk. After a restore,
# comment says where the data came from, and disk starts with "restored".
inspect() {
  disk=$(sql "select system_identifier from pg_control_system()")
  comment=$(sql "select shobj_description(oid, 'pg_database') from pg_database where datname = 'app'")
  case $comment in "restored from "*) disk=restored$disk ;; esac
  tables=$(sql "select count(*) from pg_tables where schemaname !~ '^(pg_|information_schema)'")
}
cd /dumps
for _ in $(seq 60); do pg_isready -q && break; sleep 1; done
