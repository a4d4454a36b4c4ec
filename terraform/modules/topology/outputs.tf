output "servers" {
  description = "Servers by name: kind (controller or node), region, zone, address (null without 'cidr'), host (the name or address under which it is reached) and file (its configuration)."
  value = {
    for name, server in local.servers : name => {
      kind    = server.kind
      region  = server.region
      zone    = server.zone
      address = server.address
      host    = server.host
      file    = yamlencode({ for key, value in local.files[name] : key => value if value != null })
    }
  }
}

output "founding" {
  description = "The founding file: every controller has it under 'cluster', and `isochrone init -f` reads it."
  value       = yamlencode(merge(local.founding, var.failover == null ? {} : { failover = var.failover }))
}

output "subnets" {
  description = "Address blocks by region and zone; empty for a region without a cidr."
  value       = local.subnets
}

output "ports" {
  description = "Ports by purpose: client, internal (between servers), raft, http (metrics and health)."
  value       = local.ports
}

output "endpoints" {
  description = "Addresses for clients by region, in the format of ISOCHRONE_ENDPOINTS."
  value = {
    for region, it in var.regions : region => join(",", [
      for server in local.servers : "${server.host}:${local.ports.client}" if server.region == region && server.kind == "node"
    ]) if !it.witness
  }
}

output "metrics_targets" {
  description = "Addresses by region that serve /metrics, /healthz and /readyz."
  value = {
    for region in keys(var.regions) : region => [
      for server in local.servers : "${server.host}:${local.ports.http}" if server.region == region
    ]
  }
}

output "residency_domains" {
  description = "The regions of each residency domain, for `isochrone residency create`."
  value       = { for name, regions in var.residency_domains : name => sort(regions) }
}

output "short_of_partitions" {
  description = "Regions in which some nodes may get no rows, because they have fewer than two partitions for each node of a zone."
  value       = [for region, it in var.regions : region if !it.witness && local.nodes_per_zone[region] > max(1, it.partitions / 2)]
}

output "kept" {
  description = "For each region in `scale`, the nodes that are not drained."
  value       = local.kept
}
