# Logs in with each of the published credentials, and writes and reads a row. It commits nothing.
: "${DATABASE_URL:?is missing from the Secret}" "${PGPASSWORD:?is missing from the Secret}"
export PGCONNECT_TIMEOUT=10
for _ in 1 2 3; do pg_isready -q -h "$HOST" -U app && break; sleep 1; done # a NetworkPolicy admits a new pod only after a moment
psql -Xqw -h "$HOST" -U app -c "select" app >/dev/null
unset PGPASSWORD
psql -Xqw -d "$DATABASE_URL" -c "begin; set local statement_timeout = '20s';
  create table slipway_verification as select 1; table slipway_verification; rollback" >/dev/null
echo "The database accepts its credentials, and can be written."
