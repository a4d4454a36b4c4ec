# shellcheck shell=bash
setup() {
  cp "$SOURCE/day.go" .
  go mod init day
  go get gorm.io/gorm@v1.31.2 gorm.io/driver/postgres@v1.6.3
  go build -o /dev/null day.go
}

scenario() {
  cp "$APP"/go.{mod,sum} .
  need "compile" go build -o day day.go
  for part in migrate write; do need "$part" ./day "$part"; done
  check "migrate again, as at each start" ./day migrate
  need "second migration" ./day second
  check "the new column" is 6 sql 'SELECT sum(stock) FROM books'
}
