# Connects the networks of two regions. Only servers may use the connection, to call each other.

locals {
  asks    = keys(var.ends)[0]
  accepts = keys(var.ends)[1]

  # The other region's network, by region.
  far = { (local.asks) = var.ends[local.accepts], (local.accepts) = var.ends[local.asks] }
}

resource "aws_vpc_peering_connection" "between" {
  region      = local.asks
  vpc_id      = var.ends[local.asks].vpc
  peer_region = local.accepts
  peer_vpc_id = var.ends[local.accepts].vpc
  tags        = { Name = "${local.asks}/${local.accepts}" }
}

resource "aws_vpc_peering_connection_accepter" "between" {
  region                    = local.accepts
  vpc_peering_connection_id = aws_vpc_peering_connection.between.id
  auto_accept               = true
  tags                      = { Name = "${local.asks}/${local.accepts}" }
}

resource "aws_route" "far" {
  for_each                  = local.far
  region                    = each.key
  route_table_id            = var.ends[each.key].route_table
  destination_cidr_block    = each.value.cidr
  vpc_peering_connection_id = aws_vpc_peering_connection_accepter.between.id
}

resource "aws_vpc_security_group_ingress_rule" "far" {
  for_each          = local.far
  region            = each.key
  security_group_id = var.ends[each.key].servers
  description       = "servers of the other region"
  cidr_ipv4         = each.value.cidr
  ip_protocol       = "tcp"
  from_port         = var.has_clients ? var.ports.client : var.ports.internal
  to_port           = var.ports.raft
}

resource "aws_vpc_security_group_egress_rule" "far" {
  for_each          = local.far
  region            = each.key
  security_group_id = var.ends[each.key].servers
  description       = "servers of the other region"
  cidr_ipv4         = each.value.cidr
  ip_protocol       = "tcp"
  from_port         = var.has_clients ? var.ports.client : var.ports.internal
  to_port           = var.ports.raft
}
