# Asks Prometheus how many of the real requests that the counters REQUESTS have seen since this Job began have failed.
# Exit code 1 is a verdict, and 75 tells Slipway that there is no result. After exit code 2, the Job tries again.
cd "$(mktemp -d)"

# Writes the result of a query into the file series, with a line for each series.
query() {
  : >answer
  status=$(curl -gsSG --max-time 10 --retry 2 --retry-all-errors -o answer -w '%{http_code}' --data-urlencode "query=$1" "${PROMETHEUS_URL%/}/api/v1/query") || status=000
  case $status in
  # A Prometheus that is starting or overloaded has one of these statuses, and so has a proxy that cannot reach it. Traefik says 404 then.
  000 | 404 | 408 | 429 | 5??)
    echo "Prometheus at $PROMETHEUS_URL gives no answer, which says nothing about the application. $(head -c 300 answer)" >&2
    echo "Check that it runs, and that pods of this namespace may reach that address." >&2
    exit 75
    ;;
  esac
  if ! grep -q '"status": *"success"' answer; then
    echo "$PROMETHEUS_URL refuses the query, or is no Prometheus. Check the key prometheus in the kinds' config. $(head -c 300 answer)" >&2
    exit 2
  fi
  # The answer has members of its own before the first series, such as "status", which is also the name of a label.
  tr -d ' \n' <answer | tr ']' '\n' | sed -n 's/.*"metric":{\(.*"value":\)/\1/p' >series
}

# Each method is judged separately, so that many reads cannot hide that writes fail. Three standard deviations allow for bad luck,
# and are squared because some builds of awk lack sqrt. A proxy notes the status 499 if the visitor has given up waiting.
judge() {
  awk -F '"' -v label="$STATUS_LABEL" -v most="$TOLERATED_SHARE" -v seconds="$seconds" '
    function valueOf(key, i) { for (i = 2; i < NF; i += 2) if ($i == key && $(i + 1) == ":") return $(i + 2) }
    # A method with few past requests goes by those of all methods.
    function tolerated(method, usual) {
      if (pastSent[method] >= 100) usual = pastFailed[method] / pastSent[method]
      else if (allSent >= 100) usual = allFailed / allSent
      else return most + 0
      return usual + 0.1 < most + 0 ? usual + 0.1 : most + 0
    }
    { method = valueOf("method"); count = $(NF - 1); failures = valueOf(label) ~ /^(5|499)/ ? count : 0 }
    FILENAME == "past" { pastSent[method] += count; pastFailed[method] += failures; allSent += count; allFailed += failures; next }
    { sent[method] += count; failed[method] += failures; if (valueOf(label) != "") hasLabel = 1; hasSeries = 1 }
    END {
      if (hasSeries && !hasLabel) {
        print "The counters have no label " label ", so no failure could show. Check prometheus.statusLabel in the config of the kinds."
        exit 2
      }
      for (method in sent) {
        n = sent[method]
        if (n < 5) continue
        isJudged = 1
        printf "%d of %d %s requests have failed in %d seconds.\n", failed[method], n, method, seconds
        share = tolerated(method)
        excess = failed[method] - n * share
        if (excess <= 0 || excess * excess <= 9 * n * share * (1 - share)) continue
        isBroken = 1
        reason = share < most + 0 ? "are ten points above the share of the last 24 hours" : "prometheus.toleratedShare allows"
        printf "That is clearly more than the %.3g%% that %s.\n", share * 100, reason
      }
      if (!isJudged) print "There was too little traffic to judge in " seconds " seconds, so this passes."
      exit isBroken
    }' past series
}

# Over a day, a proxy may have restarted. increase() allows for that.
query "sum by (method, $STATUS_LABEL) (increase(${REQUESTS}[24h]))"
mv series past
for seconds in 30 60 90 120; do
  sleep 30
  # Unlike increase(), this does not extrapolate, which would make a few requests look like many.
  # The counter of a status appears with its first requests, so a new one counts from zero.
  # After an outage of Prometheus every counter looks new, so that holds only if the proxy was being scraped when the Job began.
  new="($REQUESTS unless $REQUESTS offset ${seconds}s) and on (job, instance) up offset ${seconds}s == 1"
  query "sum by (method, $STATUS_LABEL) (($new) or ($REQUESTS - min_over_time(${REQUESTS}[${seconds}s])))"
  verdict=$(judge) || { code=$?; echo "$verdict" >&2; exit "$code"; }
  [ "$seconds" -ge 60 ] || continue
  [ -s series ] || echo "Prometheus has no recent samples of $REQUESTS. If there are visitors, check prometheus.requests in the kinds' config."
  # A difference takes two samples, so a Prometheus that scrapes only once a minute gets more time.
  query "max(count_over_time(${REQUESTS}[${seconds}s])) < 2"
  [ -s series ] || break
done
echo "$verdict"
