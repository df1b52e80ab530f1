# Deletes the Preview named PREVIEW once the time EXPIRES, in seconds since 1970, has come.
account=/var/run/secrets/kubernetes.io/serviceaccount
if [ "$(date +%s)" -ge "$EXPIRES" ]; then
  curl --silent --show-error --fail-with-body --request DELETE \
    --cacert "$account/ca.crt" --header "Authorization: Bearer $(cat "$account/token")" \
    "https://kubernetes.default.svc/apis/acme.example/v1/previews/$PREVIEW"
fi
