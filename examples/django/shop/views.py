from django.db import transaction
from django.db.models import F, Sum
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.views import View

from shop.models import Customer, Product


class Products(View):
    def get(self, request):
        return JsonResponse({product.name: product.price for product in Product.objects.order_by("name")})


class Customers(View):
    def post(self, request):
        """Signs a customer up, unless the address is known."""
        customer, _ = Customer.objects.get_or_create(
            email=request.POST["email"], defaults={"country": request.POST["country"]}
        )
        return JsonResponse({"id": customer.id})


class Orders(View):
    def get(self, request, email):
        """Lists the customer's ten newest orders."""
        customer = get_object_or_404(Customer, email=email)
        orders = customer.orders.annotate(total=Sum(F("lines__quantity") * F("lines__price")))
        return JsonResponse({"orders": list(orders.order_by("-placed").values("id", "placed", "total")[:10])})

    @transaction.atomic
    def post(self, request, email):
        """Places an order from a form such as tea=2&cup=1."""
        order = get_object_or_404(Customer, email=email).orders.create()
        for name, quantity in request.POST.items():
            product = get_object_or_404(Product, name=name)
            order.lines.create(product=product, quantity=int(quantity), price=product.price)
        return JsonResponse({"id": order.id})
