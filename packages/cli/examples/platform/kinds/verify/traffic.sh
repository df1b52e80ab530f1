# Asks Prometheus how many of the real requests that the counters REQUESTS have seen since this Job began have failed.
# Exit code 1 is a verdict. After exit code 2, the Job tries again.
cd "$(mktemp -d)"

# Writes the result of a query into the file series, with a line for each series.
query() {
  : >answer
  curl -gsSG --max-time 5 --retry 2 --retry-all-errors -o answer --data-urlencode "query=$1" "${PROMETHEUS_URL%/}/api/v1/query" || true
  if ! grep -q '"status": *"success"' answer; then
    echo "Prometheus at $PROMETHEUS_URL gives no result, which says nothing about the application. $(head -c 300 answer)" >&2
    echo "Check the key prometheus in the kinds' config, and that pods of this namespace may reach that address." >&2
    exit 2
  fi
  tr -d ' \n' <answer | tr ']' '\n' | grep '"value":' >series || true
}

# Each method is judged separately, so that many reads cannot hide that writes fail. Three standard deviations allow for bad luck,
# and are squared because some builds of awk lack sqrt. A proxy notes the status 499 if the visitor has given up waiting.
judge() {
  awk -F '"' -v label="$STATUS_LABEL" -v share="$TOLERATED_SHARE" -v seconds="$seconds" '
    function after(key, i) { for (i = 2; i < NF; i += 2) if ($i == key) return $(i + 2) }
    {
      sent[after("method")] += after("value")
      if (after(label) ~ /^(5|499)/) failed[after("method")] += after("value")
    }
    END {
      for (method in sent) {
        n = sent[method]
        if (n < 5) continue
        isJudged = 1
        printf "%d of %d %s requests have failed in %d seconds.\n", failed[method], n, method, seconds
        excess = failed[method] - n * share
        if (excess > 0 && excess * excess > 9 * n * share * (1 - share)) isBroken = 1
      }
      if (!isJudged) print "There was too little traffic to judge in " seconds " seconds, so this passes."
      if (isBroken) print "That is clearly more than the " share * 100 "% that prometheus.toleratedShare allows."
      exit isBroken
    }' series
}

query "count($REQUESTS)" # a wrong address or selector fails without the wait
for seconds in 30 60 90 120; do
  sleep 30
  # Unlike increase(), this does not extrapolate, which would make a few requests look like many.
  # The counter of a status appears with its first requests, so a new one counts from zero.
  query "sum by (method, $STATUS_LABEL) (($REQUESTS unless $REQUESTS offset ${seconds}s) or ($REQUESTS - min_over_time(${REQUESTS}[${seconds}s])))"
  verdict=$(judge) || { echo "$verdict" >&2; exit 1; }
  [ "$seconds" -ge 60 ] || continue
  [ -s series ] || echo "Prometheus has no recent samples of $REQUESTS. If there are visitors, check prometheus.requests in the kinds' config."
  # A difference takes two samples, so a Prometheus that scrapes only once a minute gets more time.
  query "max(count_over_time(${REQUESTS}[${seconds}s])) < 2"
  [ -s series ] || break
done
echo "$verdict"
