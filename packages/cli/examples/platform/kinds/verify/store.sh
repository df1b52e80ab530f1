# Stores a value in memcached for a minute, and reads it back.
for _ in 1 2 3; do # a NetworkPolicy admits a new pod only after a moment
  printf 'quit\r\n' | curl -s --max-time 3 "telnet://$ADDRESS" && break
  sleep 1
done
answer=$(printf 'set slipway-verification 0 60 2\r\nok\r\nget slipway-verification\r\nquit\r\n' | curl -sS --max-time 10 "telnet://$ADDRESS")
case $answer in
  *"VALUE slipway-verification"*) echo "$ADDRESS keeps a value." ;;
  *) echo "$ADDRESS has not kept a value. It answered: $answer" >&2 && exit 1 ;;
esac
