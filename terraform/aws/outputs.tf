output "endpoints" {
  description = "The load balancer's address for clients, by region. ISOCHRONE_ENDPOINTS accepts one or several, separated by commas."
  value       = { for region, it in module.region : region => it.endpoint if it.endpoint != null }
}

output "metrics_targets" {
  description = "Addresses by region that serve /metrics, /healthz and /readyz over TLS."
  value       = module.topology.metrics_targets
}

output "servers" {
  description = "Servers by region and name: instance (for `aws ssm start-session --target`) and address."
  value       = { for region, it in module.region : region => { for name, server in it.servers : name => { instance = server.instance, address = server.address } } }
}

output "certificates" {
  description = "Input of certify.sh, one line per server: region, name, path in the parameter store, encryption key, hosts of the certificate."
  value       = join("", flatten([for lines in local.certificates : [for line in lines : "${line}\n"]]))
}

output "outdated" {
  description = "Instances that run an older release, image or setting than the last one applied. Replace them with -replace, one zone at a time."
  value       = flatten([for region, it in module.region : [for name, server in it.servers : "module.region[\"${region}\"].aws_instance.server[\"${name}\"]" if !server.current]])
}

output "networks" {
  description = "Networks by region: vpc, cidr and route_table, to connect the networks of your clients."
  value       = { for region, it in module.region : region => it.network }
}

output "residency_domains" {
  description = "The regions of each residency domain, for `isochrone residency create`."
  value       = module.topology.residency_domains
}

output "backup_parameters" {
  description = "For each region with backups, where to store their backup.crt and backup.key in the parameter store."
  value       = { for name, region in module.region : name => region.backup_parameters if region.backup_parameters != null }
}
