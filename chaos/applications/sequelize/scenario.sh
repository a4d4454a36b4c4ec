# shellcheck shell=bash
setup() {
  from_npm sequelize@6.37.8 pg@8.23.1
}

scenario() {
  for part in connect sync write; do need "$part" node day.js "$part"; done
  for part in findOrCreate alter addEnum; do check "$part" node day.js "$part"; done
}
