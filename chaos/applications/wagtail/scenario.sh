# shellcheck shell=bash
setup() {
  from_pip wagtail==8.1.1 django==5.2.20 'psycopg[binary]==3.3.11'
}

scenario() {
  need "start" wagtail start site1 .
  cat >site1/settings/local.py <<'PY'
import os
from .base import INSTALLED_APPS
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}}
INSTALLED_APPS = list(dict.fromkeys([*INSTALLED_APPS, "django.contrib.postgres"]))
PY
  need "migrate" python manage.py migrate
  check "publish, move, search" python manage.py shell -c 'import day'
  check "rebuild the search index" python manage.py update_index
}
