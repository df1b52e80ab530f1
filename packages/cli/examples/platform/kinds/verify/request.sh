# Asks the application for VERIFY_PATH at SERVICE_URL, and then tries the way to it from PUBLIC_URL, if there is one.
# Exit code 1 is a verdict. After exit code 2, the Job tries again.
cd "$(mktemp -d)"
fail() { printf '%s\n' "$@" >&2; exit 1; }
ask() { curl -gs --connect-timeout 3 --max-time 10 -b cookies -c cookies "$@" || true; }

# Sends five requests for $url, each on a connection of its own, so that they reach several pods.
ask_five() {
  for _ in 1 2 3 4 5; do set -- "$@" -o /dev/null "$url"; done
  ask --parallel --parallel-immediate --no-progress-meter -H "Connection: close" \
    -w '%{exitcode} %{http_code} %{redirect_url}%{errormsg}\n' "$@"
}

# Asks for $url until it is clear whether it works. A failure adds two to the doubt, and a success takes one away, so an application
# that loses one request in five passes, and one that loses half of them fails. Sets the status and target of the last good answer.
sample() {
  doubt=0 sent=0 good=0 status='' target='' fault=''
  while [ "$doubt" -gt -15 ] && [ "$sent" -lt 200 ]; do
    ask_five "$@" >answers
    good_before=$good sent=$((sent + 5))
    while read -r error code detail; do
      case $way/$error/$code in
        */0/[23]?? | */0/40[13]) doubt=$((doubt - 1)) good=$((good + 1)) status=$code target=$detail ;;
        */0/429) doubt=$((doubt - 1)) fault="answers 429" ;; # these requests may have hit a rate limit
        */0/*) doubt=$((doubt + 2)) fault="answers $code" ;;
        # Some load balancers drop those connections of a pod that they lead back to its node, which no visitor notices.
        public/*) fault=${fault:-"gives no answer ($detail)"} ;;
        */28/*) doubt=$((doubt + 2)) fault="times out" ;;
        *) doubt=$((doubt + 2)) fault="gives no answer ($detail)" ;;
      esac
    done <answers
    outcome="$url $fault: $((sent - good)) of $sent requests have failed"
    if [ "$doubt" -gt 20 ] || [ "$good/$sent" = 0/15 ]; then return 1; fi
    [ "$good" != "$good_before" ] || sleep 3 # a moment's outage is no verdict
  done
  [ "$doubt" -lt -5 ]
}

# The host of an address, with its port unless that is a usual one.
server_of() { printf '%s\n' "${1#*://}" | sed -E 's,[/?].*,,; s,:(80|443)$,,'; }

# Asks the Service with $1 as the header Host, and follows the application's redirects to its own pages.
application_works() {
  way=service url=$SERVICE_URL$VERIFY_PATH scheme=http target=$PUBLIC_URL
  for _ in $(seq 10); do
    case $target in https:*) scheme=https ;; esac
    sample -H "Host: $1" -H "X-Forwarded-Host: $HOST" -H "X-Forwarded-Proto: $scheme" || return 1
    case $(server_of "$target") in "$HOST" | "${SERVICE_URL#*://}") ;; *) return 0 ;; esac
    url=$SERVICE_URL$(printf '%s\n' "$target" | sed 's,^[a-z]*://[^/?]*,,')
  done
  outcome="$SERVICE_URL$VERIFY_PATH redirects without end"
  # An application that insists on real TLS has answered, and only the public address leads further.
  [ "$scheme/$1" = "https/$HOST" ]
}

# A mesh routes by the header Host, and may know only the Service's name. With a 403, the application refuses that name.
works_in_mesh() {
  case $good/$fault in "0/answers 404" | "0/answers 50"[23] | "0/gives no answer"*) ;; *) return 1 ;; esac
  [ "$HOST" != "${SERVICE_URL#*://}" ] || return 1
  inner_host=${SERVICE_URL#*://}
  application_works "$inner_host" && [ "$status" != 403 ]
}

public_address_works() {
  way=public url=$PUBLIC_URL$VERIFY_PATH
  for _ in $(seq 10); do
    sample || return 1
    case $(server_of "$target") in "${HOST%:*}" | "${HOST%:*}":*) ;; *) return 0 ;; esac
    url=$target
  done
  fail "$PUBLIC_URL$VERIFY_PATH redirects without end."
}

# Whether a page that no application has gets the proxy's answer for an unknown host.
routes_only_front_page() {
  page=/slipway/no-such-page
  set -- --retry 5 --retry-delay 1 --retry-all-errors
  [ "$(ask "$@" -o public -w '%{http_code}' "$PUBLIC_URL$page")" = 404 ] || return 1
  ask "$@" -o proxy -H "Host: unknown.invalid" "$PUBLIC_URL$page"
  ask "$@" -o application -H "Host: $inner_host" "$SERVICE_URL$page"
  cmp -s public proxy && ! cmp -s public application
}

inner_host=$HOST
if ! application_works "$HOST"; then
  verdict="$outcome."
  [ "$fault" != "answers 404" ] || verdict="$verdict If the application has no such page, set spec.verifyPath."
  works_in_mesh || fail "$verdict"
fi
echo "$SERVICE_URL$VERIFY_PATH works: it answers $status to $good of $sent requests."
[ -n "$PUBLIC_URL" ] || exit 0

if ! public_address_works; then
  echo "$outcome, although the application works. Check the Ingress or the route, its class or Gateway, its certificate and DNS." >&2
  # An address that answers is within reach. One that does not may still get its new certificate or load balancer.
  case $fault in answers*) exit 1 ;; esac
  echo "Only if this has never passed, because the cluster's pods cannot reach or trust its public addresses, add to the kinds' config: verifyPublicAddress: false" >&2
  exit 2
fi
if [ "$VERIFY_PATH" = / ] && routes_only_front_page; then
  fail "$PUBLIC_URL/ works, but the proxy itself answers 404 for the pages below it. Check the paths of the Ingress." \
    "If the proxy only replaces error pages, set spec.verifyPath to another page than /."
fi
case $status in
  2??) echo "$url answers $status." ;;
  *) echo "$url answers $status. If that comes from a proxy, the way behind it has not been tried." ;;
esac
