#!/usr/bin/env bash
# Fetches this server's certificates and key, which only its own role may read. The server loads new ones without a restart.
set -euo pipefail
: "${PARAMETERS:?}"
directory=/etc/isochrone/tls
umask 077

mkdir -p "$directory"
chown isochrone: "$directory"
fetch() {
  aws ssm get-parameter --name "$PARAMETERS/$1" --with-decryption --query Parameter.Value --output text >"$directory/.$1" &&
    chown isochrone: "$directory/.$1" &&
    mv "$directory/.$1" "$directory/$1"
}
for file in ca.crt client-ca.crt node.crt node.key; do
  fetch "$file"
done

# The server does not wait for the certificate of its backups.
if compgen -G '/etc/isochrone/backup-*.env' >/dev/null; then
  { fetch backup.key && fetch backup.crt; } || echo "backups wait for $PARAMETERS/backup.crt and backup.key" >&2
fi
