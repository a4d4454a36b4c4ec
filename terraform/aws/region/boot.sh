#!/usr/bin/env bash
# Sets up an instance as a server: data volume, release, certificates and service. If something is missing, the script fails and systemd
# (isochrone-boot.service) runs it again; completed steps are not repeated. The settings are in /etc/isochrone/instance.env.
set -euo pipefail
: "${KIND:?}" "${JOINED_LATER:?}" "${RELEASE:?}" "${SHA256:?}"
device=/dev/sdf
data=/var/lib/isochrone

# The user ID is the same on all instances, so that a new instance owns the files on an existing volume.
id isochrone >/dev/null 2>&1 || useradd --system --uid 7400 --home-dir "$data" --shell /sbin/nologin isochrone

[ -e "$device" ] || { echo "waiting for the data volume $device" >&2; exit 1; }
# blkid returns 2 if the device is empty. In addition, mkfs.xfs refuses a device that contains a file system.
found=0
blkid -p "$device" || found=$?
if [ "$found" = 2 ]; then
  mkfs.xfs -L isochrone "$device"
  udevadm settle
fi
systemctl start var-lib-isochrone.mount
xfs_growfs "$data"
chown isochrone: "$data"

if ! [ -d /opt/isochrone ]; then
  part=$(mktemp -d /opt/isochrone.XXXXXX)
  trap 'rm -rf "$part"' EXIT
  aws s3 cp --no-progress "$RELEASE" "$part/release.tar.gz"
  echo "$SHA256  $part/release.tar.gz" | sha256sum --check
  mkdir "$part/release"
  tar -xzf "$part/release.tar.gz" -C "$part/release" --strip-components=1 --no-same-owner
  mv "$part/release" /opt/isochrone
fi

/usr/local/sbin/isochrone-certificates
systemctl enable --now --no-block "/opt/isochrone/systemd/isochrone-$KIND.service"
for file in /etc/isochrone/backup-*.env; do
  [ -e "$file" ] || continue
  name=$(basename "$file" .env)
  cp /opt/isochrone/systemd/isochrone-backup@.service /etc/systemd/system
  systemctl enable --now --no-block "isochrone-backup@${name#backup-}.service"
done

# The first controller creates the cluster, or adds its region to it. For the others, the command changes nothing. Later boots skip it,
# because this instance's file may by then name a removed region, which 'region add' refuses.
if [ "$KIND" = controller ] && ! [ -e /etc/isochrone/joined ]; then
  if [ "$JOINED_LATER" = true ]; then join=(region add); else join=(init -f); fi
  tls=/etc/isochrone/tls
  /opt/isochrone/isochrone "${join[@]}" /etc/isochrone/world.yaml --tls-ca "$tls/ca.crt" --tls-cert "$tls/node.crt" --tls-key "$tls/node.key"
  touch /etc/isochrone/joined
fi
