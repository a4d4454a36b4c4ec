# shellcheck shell=bash
setup() {
  from_npm typeorm@1.1.4 pg@8.23.1
}

scenario() {
  for part in synchronize write alter clear; do need "$part" node day.js "$part"; done
}
