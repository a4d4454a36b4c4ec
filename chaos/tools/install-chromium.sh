#!/usr/bin/env bash
# Installs Debian's Chromium and ChromeDriver for the console's tests, unless both are on the PATH. Exits with status 3 if it can't.
set -euo pipefail
if command -v chromium >/dev/null && command -v chromedriver >/dev/null; then
  exit 0
fi
if ! command -v apt-get >/dev/null || [ "$(id -u)" != 0 ]; then
  echo "install-chromium.sh: put chromium and chromedriver on the PATH. On Debian: sudo apt-get install chromium chromium-driver" >&2
  exit 3
fi
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -qq --yes --no-install-recommends chromium chromium-driver fonts-dejavu-core >/dev/null
