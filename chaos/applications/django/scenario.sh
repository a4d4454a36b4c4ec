# shellcheck shell=bash
setup() {
  from_pip django==6.1.4 'psycopg[binary]==3.3.11'
}

manage() {
  python manage.py "$@"
}

scenario() {
  django-admin startproject site1 .
  cat >> site1/settings.py <<'PY'
import os
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}}
INSTALLED_APPS += ["shop"]
ALLOWED_HOSTS = ["testserver"]
PY
  touch shop/__init__.py
  need "makemigrations" manage makemigrations shop
  need "migrate" manage migrate
  DJANGO_SUPERUSER_PASSWORD=first-day need "createsuperuser" manage createsuperuser --noinput --username admin --email admin@example.org
  need "write" manage shell -c 'from shop import day; day.write()'
  for part in query admin search; do check "$part" manage shell -c "from shop import day; day.$part()"; done
  sed -i 's/max_length=80/max_length=200/; s/# second version: //' shop/models.py
  need "second makemigrations" manage makemigrations shop
  need "second migrate" manage migrate
  check "the new column" is 9 sql 'SELECT sum(stock) FROM shop_book'
  check "inspectdb" says "ForeignKey('ShopAuthor'" manage inspectdb shop_book
  check "dumpdata" manage dumpdata shop -o shop.json
  check "flush" manage flush --noinput
  check "loaddata" says 'Installed 6 object' manage loaddata shop.json
  check "test" says 'Ran 1 test' manage test --noinput
}
