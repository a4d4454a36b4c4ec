#!/usr/bin/env bash
# Installs the programs of chaos/applications into chaos/.tools/applications, without root. All of them together need Debian 12 with
# Python's venv, npm, Go, Maven and micromamba.
#
#   install-applications.sh [NAME...]   all by default
#
# The function `setup` of NAME/scenario.sh runs in the empty folder $APP, and again whenever its text changes.
set -euo pipefail
chaos=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/..")
installed=$(readlink -f "$chaos/.tools")/applications

from_pip() {
  python3 -m venv env
  env/bin/pip install --quiet --disable-pip-version-check "$@"
}

from_npm() {
  npm install --prefix . --loglevel=error --ignore-scripts --no-audit --no-fund --no-update-notifier "$@"
}

from_conda() {
  micromamba create --yes --quiet --prefix "$APP/env" --channel conda-forge "$@"
}

# Unpacks packages into root/, without their dependencies. The release of Debian fixes their versions.
from_debian() {
  apt-get download -qq "$@"
  for package in ./*.deb; do
    dpkg --extract "$package" root
  done
}

# Copies each GROUP:ARTIFACT:VERSION with its dependencies into lib/.
from_maven() {
  {
    echo '<project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>app</artifactId><version>1</version><dependencies>'
    printf '%s\n' "$@" | while IFS=: read -r group artifact version; do
      echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
    done
    echo '</dependencies></project>'
  } >pom.xml
  mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=lib
}

install_program() (
  export SOURCE=$chaos/applications/$1 APP=$installed/$1
  # shellcheck source=/dev/null
  . "$SOURCE/scenario.sh"
  if [ "$(cat "$APP/installed" 2>/dev/null)" != "$(declare -f setup)" ]; then
    rm -rf "$APP"
    mkdir -p "$APP"
    cd "$APP"
    setup >&2
    declare -f setup >installed
  fi
  echo "$APP"
)

[ $# -gt 0 ] || set -- "$chaos"/applications/*/
for name in "$@"; do
  install_program "$(basename "$name")"
done
