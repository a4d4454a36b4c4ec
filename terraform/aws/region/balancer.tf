# One address for the region's clients. The load balancer does not decrypt TLS, so clients and nodes check each other's certificates.

locals {
  nodes = { for name, server in var.servers : name => server if server.kind == "node" }
  doors = length(local.nodes) > 0 ? { nodes = var.ports.client } : {} # a witness has no nodes
}

resource "aws_lb" "region" {
  #checkov:skip=CKV_AWS_91:a network load balancer only logs connections that it decrypts, and this one decrypts none
  #checkov:skip=CKV_AWS_150:prevent_destroy protects it, and it stores no data
  for_each                         = local.doors
  region                           = var.region
  name                             = var.cluster
  internal                         = true
  load_balancer_type               = "network"
  enable_cross_zone_load_balancing = true
  subnets                          = [for subnet in aws_subnet.zone : subnet.id]
  security_groups                  = [aws_security_group.balancer.id]
  depends_on                       = [aws_ec2_subnet_cidr_reservation.servers]

  lifecycle {
    prevent_destroy = true # the nodes' certificates contain its name
  }
}

resource "aws_lb_target_group" "region" {
  for_each    = local.doors
  region      = var.region
  name        = var.cluster
  vpc_id      = aws_vpc.region.id
  target_type = "ip"
  protocol    = "TCP"
  port        = each.value

  # Nodes limit and audit logins by address. By default, TCP targets of type 'ip' see only the load balancer's.
  preserve_client_ip = true

  # A node without a lease still accepts connections. If all nodes fail the check, AWS uses all, so operators still reach them.
  health_check {
    protocol            = var.has_leases ? "HTTPS" : "TCP"
    port                = var.has_leases ? var.ports.http : "traffic-port"
    path                = var.has_leases ? "/balancer" : null
    interval            = var.has_leases ? 5 : 10
    unhealthy_threshold = var.has_leases ? 2 : 3
  }
}

resource "aws_lb_listener" "region" {
  for_each          = local.doors
  region            = var.region
  load_balancer_arn = aws_lb.region[each.key].arn
  protocol          = "TCP"
  port              = each.value

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.region[each.key].arn
  }
}

resource "aws_lb_target_group_attachment" "node" {
  for_each         = local.nodes
  region           = var.region
  target_group_arn = aws_lb_target_group.region["nodes"].arn
  target_id        = each.value.address
  depends_on       = [aws_subnet.zone] # AWS refuses an address that is in no subnet yet
}
