from django.urls import path

from shop import views

urlpatterns = [
    path("products", views.Products.as_view()),
    path("customers", views.Customers.as_view()),
    path("customers/<email>/orders", views.Orders.as_view()),
]
