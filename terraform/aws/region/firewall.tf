# Allowed connections. Security groups block everything that no rule allows, in both directions. Module 'peering' adds rules to 'servers'.

resource "aws_security_group" "servers" {
  region      = var.region
  vpc_id      = aws_vpc.region.id
  name        = "servers-${var.cluster}"
  description = "Controllers and nodes of ${var.cluster}"
}

resource "aws_security_group" "balancer" {
  region      = var.region
  vpc_id      = aws_vpc.region.id
  name        = "balancer-${var.cluster}"
  description = "The balancer of ${var.cluster}"
}

resource "aws_security_group" "endpoints" {
  region      = var.region
  vpc_id      = aws_vpc.region.id
  name        = "endpoints-${var.cluster}"
  description = "AWS services that servers of ${var.cluster} call"
}

locals {
  groups = {
    servers   = aws_security_group.servers.id
    balancer  = aws_security_group.balancer.id
    endpoints = aws_security_group.endpoints.id
  }

  # Connections within the region: source, target, first port, last port.
  inner = merge(
    {
      "servers to each other"   = ["servers", "servers", var.ports.internal, var.ports.raft]
      "balancer to nodes"       = ["balancer", "servers", var.ports.client, var.ports.client]
      "servers to AWS services" = ["servers", "endpoints", 443, 443]
    },
    length(var.backups) == 0 ? {} : { "backups to nodes" = ["servers", "servers", var.ports.client, var.ports.client] },
    var.has_leases ? { "checks of the balancer" = ["balancer", "servers", var.ports.http, var.ports.http] } : {},
  )

  # Connections from the networks in 'callers': target, source, port. Clients call the load balancer first, and then nodes directly.
  outer = merge(
    { for cidr in var.callers.clients : "clients ${cidr} to the balancer" => ["balancer", cidr, var.ports.client] },
    { for cidr in var.callers.clients : "clients ${cidr} to nodes" => ["servers", cidr, var.ports.client] },
    { for cidr in var.callers.clients : "SQL clients ${cidr} to nodes" => ["servers", cidr, var.ports.sql] },
    { for cidr in var.callers.monitors : "monitors ${cidr}" => ["servers", cidr, var.ports.http] },
  )
}

resource "aws_vpc_security_group_ingress_rule" "inner" {
  for_each                     = local.inner
  region                       = var.region
  security_group_id            = local.groups[each.value[1]]
  referenced_security_group_id = local.groups[each.value[0]]
  description                  = each.key
  ip_protocol                  = "tcp"
  from_port                    = each.value[2]
  to_port                      = each.value[3]
}

resource "aws_vpc_security_group_egress_rule" "inner" {
  for_each                     = local.inner
  region                       = var.region
  security_group_id            = local.groups[each.value[0]]
  referenced_security_group_id = local.groups[each.value[1]]
  description                  = each.key
  ip_protocol                  = "tcp"
  from_port                    = each.value[2]
  to_port                      = each.value[3]
}

resource "aws_vpc_security_group_ingress_rule" "outer" {
  for_each          = local.outer
  region            = var.region
  security_group_id = local.groups[each.value[0]]
  cidr_ipv4         = each.value[1]
  description       = each.key
  ip_protocol       = "tcp"
  from_port         = each.value[2]
  to_port           = each.value[2]
}

resource "aws_vpc_security_group_egress_rule" "release" {
  region            = var.region
  security_group_id = aws_security_group.servers.id
  prefix_list_id    = aws_vpc_endpoint.s3.prefix_list_id
  description       = "the bucket of the release"
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}
