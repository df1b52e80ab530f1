# Locks the clients of the user app out, so that they write no row after the last dump. The server's next start lets them in again.
echo "alter role app password :'new'" | psql -Xq -v new="closed-$PGPASSWORD" || echo "An earlier attempt may have closed the server."
export PGPASSWORD="closed-$PGPASSWORD"
sql "select pg_terminate_backend(pid, 30000) from pg_stat_activity where datname = 'app' and pid <> pg_backend_pid()" >/dev/null
