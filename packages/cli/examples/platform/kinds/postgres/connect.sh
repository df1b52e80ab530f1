# Every Job starts with this script, which waits for the server.
fail() { echo "$*" >&2; exit 1; }
sql() { psql -XAtqc "$1"; }
list() { ls -lh | grep '\.dump$' || true; }
# Sets disk to a number that PostgreSQL has chosen for this disk, and tables to the number of tables on it.
inspect() {
  disk=$(sql "select system_identifier from pg_control_system()")
  tables=$(sql "select count(*) from pg_tables where schemaname !~ '^(pg_|information_schema)'")
}
cd /dumps
for _ in $(seq 60); do pg_isready -q && break; sleep 1; done
