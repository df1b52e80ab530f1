# Runs at each start of the server, with the platform's settings as the lines of $1.
psql -Xq -U app -v ON_ERROR_STOP=1 -v new="$POSTGRES_PASSWORD" -v settings="$1" postgres <<'SQL'
-- The image sets the password only on an empty disk.
alter role app password :'new';
-- A copy of a setting in the data would override each later value. Other stored values are the tenant's own, and stay.
select format('alter role all reset %I', split_part(stored, '=', 1))
  from pg_db_role_setting, unnest(setconfig) as stored
  where setrole = 0 and setdatabase = 0 and lower(stored) = any (string_to_array(lower(:'settings'), chr(10))) \gexec
SQL
