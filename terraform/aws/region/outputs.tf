output "network" {
  description = "The region's network, as module 'peering' needs it."
  value = {
    vpc         = aws_vpc.region.id
    cidr        = aws_vpc.region.cidr_block
    route_table = aws_route_table.region.id
    servers     = aws_security_group.servers.id
  }
}

output "endpoint" {
  description = "The load balancer's address for clients; null for a witness."
  value       = one([for balancer in aws_lb.region : "${balancer.dns_name}:${var.ports.client}"])
}

output "servers" {
  description = "Servers by name: instance, address, and whether the instance runs the newest version of its launch template."
  value = {
    for name, server in var.servers : name => {
      instance = aws_instance.server[name].id
      address  = server.address
      current  = aws_instance.server[name].launch_template[0].version == tostring(aws_launch_template.server[name].latest_version)
    }
  }
}

output "certificates" {
  description = "Certificates by server: path in the parameter store, the key that encrypts them there, and the hosts that they are valid for."
  value = {
    for name, server in var.servers : name => {
      parameters = local.parameters[name]
      key        = aws_kms_alias.region.name
      hosts      = concat([server.address], server.kind == "node" ? [for balancer in aws_lb.region : balancer.dns_name] : [])
    }
  }
}

output "key_id" {
  description = "The ID of the key that encrypts the region's volumes and certificates."
  value       = aws_kms_alias.region.target_key_id
}

output "backup_parameters" {
  description = "The path in the parameter store of the server that runs backups; null without backups."
  value       = lookup(local.parameters, local.backup_server, null)
}
