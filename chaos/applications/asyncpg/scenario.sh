# shellcheck shell=bash
setup() {
  from_pip asyncpg==0.32.0
}

scenario() {
  need "write" python day.py write
  for part in arrays enums pool alter; do check "$part" python day.py "$part"; done
}
