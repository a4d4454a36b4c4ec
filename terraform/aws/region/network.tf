# A network without internet access. Servers reach only each other, the bucket with their release, and Systems Manager.

resource "aws_vpc" "region" {
  #checkov:skip=CKV2_AWS_11:flow logs are charged by traffic, and their destination is a decision for the whole account
  region               = var.region
  cidr_block           = var.network.cidr
  enable_dns_hostnames = true # endpoints are reached under the usual names of their services
  enable_dns_support   = true
  tags                 = { Name = var.cluster }
}

# Removes all rules from the network's default security group, which would let its members call each other. It has no members.
resource "aws_default_security_group" "closed" {
  region = var.region
  vpc_id = aws_vpc.region.id
}

resource "aws_subnet" "zone" {
  for_each                = var.network.zones
  region                  = var.region
  vpc_id                  = aws_vpc.region.id
  availability_zone       = "${var.region}${each.key}"
  cidr_block              = each.value
  map_public_ip_on_launch = false
  tags                    = { Name = "${var.cluster}-${each.key}" }
}

# Reserves the first 32 addresses of a zone for its servers. Otherwise AWS could assign them to the load balancer or the endpoints.
resource "aws_ec2_subnet_cidr_reservation" "servers" {
  for_each         = var.network.zones
  region           = var.region
  subnet_id        = aws_subnet.zone[each.key].id
  cidr_block       = cidrsubnet(each.value, 27 - tonumber(split("/", each.value)[1]), 0)
  reservation_type = "explicit"
  description      = "servers of ${var.cluster}"
}

resource "aws_route_table" "region" {
  region = var.region
  vpc_id = aws_vpc.region.id
  tags   = { Name = var.cluster }
}

resource "aws_route_table_association" "zone" {
  for_each       = var.network.zones
  region         = var.region
  subnet_id      = aws_subnet.zone[each.key].id
  route_table_id = aws_route_table.region.id
}

resource "aws_vpc_endpoint" "s3" {
  region            = var.region
  vpc_id            = aws_vpc.region.id
  vpc_endpoint_type = "Gateway"
  service_name      = "com.amazonaws.${var.region}.s3"
  route_table_ids   = [aws_route_table.region.id]
  tags              = { Name = "${var.cluster}-s3" }

  policy = jsonencode({
    Version = "2012-10-17"
    Statement = concat(
      [{ Effect = "Allow", Principal = "*", Action = "s3:GetObject", Resource = local.releases_arn }],
      [for statement in local.backup_statements : merge(statement, { Principal = "*" })],
    )
  })
}

# For certificates, operators' sessions and wrapping keys.
resource "aws_vpc_endpoint" "ssm" {
  for_each            = toset(concat(["ssm", "ssmmessages"], length(var.wrapping_keys) > 0 ? ["kms"] : []))
  region              = var.region
  vpc_id              = aws_vpc.region.id
  vpc_endpoint_type   = "Interface"
  service_name        = "com.amazonaws.${var.region}.${each.key}"
  private_dns_enabled = true
  subnet_ids          = [for subnet in aws_subnet.zone : subnet.id]
  security_group_ids  = [aws_security_group.endpoints.id]
  tags                = { Name = "${var.cluster}-${each.key}" }
  depends_on          = [aws_ec2_subnet_cidr_reservation.servers]
}
