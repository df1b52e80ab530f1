# Asks for VERIFY_PATH as a visitor would: at PUBLIC_URL if there is one, and otherwise at SERVICE_URL.
cd "$(mktemp -d)"
fail() { printf '%s\n' "$@" >&2; exit 1; }
# Sets status, which is 000 without a whole answer, and the target of a redirect. The answer goes into the file body.
ask() {
  : >body
  result=$(curl -gsS --max-time 10 -b cookies -c cookies -o body -w '%{http_code} %{redirect_url}' "$@" 2>error) || result="000 "
  status=${result%% *} target=${result#* }
}
ask_service() { ask -H "Host: $HOST" "$SERVICE_URL$1"; }
# Follows the redirects that stay on the host.
visit() {
  target=$1
  for _ in $(seq 10); do
    ask "$target"
    case $target in "http://$HOST/"* | "https://$HOST/"*) ;; *) return ;; esac
  done
  fail "$1 redirects without end."
}
outcome() { if [ "$status" = 000 ]; then echo "gives no answer: $(head -n 1 error)"; else echo "answers $status"; fi; }
# A page may ask for a login, as long as it is the application that asks.
works() { case $status in 2?? | 3?? | 401 | 403) ;; *) return 1 ;; esac; }

# Several requests reach several pods.
for _ in 1 2 3 4 5; do
  if [ -n "$PUBLIC_URL" ]; then
    visit "$PUBLIC_URL$VERIFY_PATH"
    case $status in 2?? | 3??) continue ;; esac
    public_status=$status public="$PUBLIC_URL$VERIFY_PATH $(outcome)"
  fi
  ask_service "$VERIFY_PATH"
  inner="$SERVICE_URL$VERIFY_PATH $(outcome)"
  [ "$status" != 404 ] || fail "$inner. If the application has no such page, set spec.verifyPath."
  works || fail "${public:+$public, and }$inner."
  case ${public_status:-none}/$status in none/* | 40[13]/40[13] | 40[13]/3??) continue ;; esac
  fault="$public, although $inner. Check the Ingress or the route, its class or Gateway, its certificate and DNS."
  # An address that answers is within reach, so turning the check off would only hide the fault.
  [ "$public_status" = 000 ] || fail "$fault"
  fail "$fault" \
    "Only if this has never passed, because the cluster's pods cannot reach or trust its public addresses, add to the kinds' config: verifyPublicAddress: false"
done

# The front page says nothing about the others. A page that no application has must not get the proxy's answer for an unknown host.
if [ -n "$PUBLIC_URL" ] && [ "$VERIFY_PATH" = / ]; then
  page=/slipway/no-such-page
  ask_service "$page" && mv body application
  ask -H "Host: unknown.invalid" "$PUBLIC_URL$page" && mv body proxy
  ask "$PUBLIC_URL$page"
  if [ "$status" = 404 ] && cmp -s body proxy && ! cmp -s body application; then
    fail "$PUBLIC_URL/ works, but the proxy itself answers 404 for the pages below it. Check the paths of the Ingress." \
      "If the proxy only replaces error pages, set spec.verifyPath to another page than /."
  fi
fi
echo "${PUBLIC_URL:-$SERVICE_URL}$VERIFY_PATH works."
