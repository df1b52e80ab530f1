# Stores a value in memcached for a minute, and reads it back.
answer=$(printf 'set slipway-verification 0 60 2\r\nok\r\nget slipway-verification\r\nquit\r\n' | curl -sS --max-time 10 "telnet://$ADDRESS")
case $answer in
  *"VALUE slipway-verification"*) echo "$ADDRESS keeps a value." ;;
  *) echo "$ADDRESS has not kept a value. It answered: $answer" >&2 && exit 1 ;;
esac
