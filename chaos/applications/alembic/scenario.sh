# shellcheck shell=bash
setup() {
  from_pip alembic==1.20.1 sqlalchemy==2.1.10 'psycopg[binary]==3.3.11'
}

migrate() {
  alembic revision --autogenerate && alembic upgrade head && alembic check
}

scenario() {
  need "init" alembic init migrations
  sed -i 's|^sqlalchemy.url = .*|sqlalchemy.url = postgresql+psycopg://|' alembic.ini
  sed -i 's/^target_metadata = None/from shop import metadata as target_metadata/' migrations/env.py
  need "migrate" migrate
  need "write" sql "INSERT INTO authors (name) VALUES ('Ann'); INSERT INTO books (author, price) SELECT id, 10 FROM authors"
  sed -i 's/String(80)/String(200)/; s/# second version: //' shop.py
  need "second migration" migrate
  check "the columns" is '12.0|3' sql 'SELECT gross, stock FROM books'
  check "downgrade" alembic downgrade base
}
