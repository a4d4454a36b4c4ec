from django.contrib.auth.models import User
from django.test import Client
from home.models import HomePage
from wagtail.models import Page

home = HomePage.objects.get()
editor = User.objects.create_superuser("ann")
for title in ["Growing apples", "Fruit"]:
    home.add_child(instance=HomePage(title=title, live=False)).save_revision(editor).publish(editor)
apples = Page.objects.get(slug="growing-apples")
apples.move(Page.objects.get(slug="fruit"), pos="last-child")
assert list(Page.objects.search("apple")) == [apples]
assert list(Page.objects.autocomplete("grow")) == [apples]

browser = Client()
browser.force_login(editor)
for path in ["/fruit/growing-apples/", "/admin/pages/search/?q=apples", f"/admin/pages/{apples.id}/edit/", "/admin/reports/site-history/"]:
    assert b"Growing apples" in browser.get(path).content, path
