locals {
  ports = { client = 7400, internal = 7401, raft = 7402, http = 7403, sql = 7404 }

  # The first addresses of each zone's block are left to the network's operator. The controller and the nodes follow.
  zone_bits       = 3 # divide a region's block into 8 zones, the maximum
  controller_host = 5
  first_node_host = 8

  # The advice replaces a region's own number, but takes no node away before it is drained. A later disk has the suffix -diskN.
  kept = { for region, it in var.scale : region => [for node in it.keep : replace(node, "/-disk[0-9]+$/", "")] }
  nodes_per_zone = merge(
    { for region, it in var.regions : region => it.nodes_per_zone },
    { for region, it in var.scale : region => max(it.nodes_per_zone, [for node in local.kept[region] : 1 + regex("[0-9]+$", node)]...) }
  )

  places = merge([
    for region, it in var.regions : merge(
      {
        for index in range(it.controllers) : "${region}-ctl-${index}" => {
          kind = "controller", region = region, zone = it.zones[index], zone_index = index, number = local.controller_host
        }
      },
      it.witness ? {} : merge([
        for index, zone in it.zones : {
          for number in range(local.nodes_per_zone[region]) : "${region}-${zone}-${number}" => {
            kind = "node", region = region, zone = zone, zone_index = index, number = local.first_node_host + number
          }
        }
      ]...)
    )
  ]...)

  subnets = {
    for region, it in var.regions : region => it.cidr == null ? {} : {
      for index, zone in it.zones : zone => cidrsubnet(it.cidr, local.zone_bits, index)
    }
  }

  servers = {
    for name, place in local.places : name => merge(place, {
      address = try(cidrhost(local.subnets[place.region][place.zone], place.number), null)
      host = var.host == null ? cidrhost(local.subnets[place.region][place.zone], place.number) : replace(
        replace(replace(var.host, "{server}", name), "{region}", place.region), "{zone}", place.zone
      )
    })
  }

  controllers = {
    for region in keys(var.regions) : region => {
      for name, server in local.servers : name => server if server.kind == "controller" && server.region == region
    }
  }

  # Settings in the files of all servers. Null values are omitted.
  shared = {
    for name, server in local.servers : name => {
      data-dir = replace(var.data_dir, "{server}", name)
      http     = { listen = "${coalesce(server.address, "0.0.0.0")}:${local.ports.http}" }
      log      = { format = "json" }
      tls      = var.tls == null ? null : { for key, path in var.tls : key => try(replace(path, "{server}", name), path) if path != null }
    }
  }

  listen = {
    for name, server in local.servers : name => {
      for port in(server.kind == "node" ? ["client", "internal", "raft"] : ["internal", "raft"]) :
      port => "${coalesce(server.address, "0.0.0.0")}:${local.ports[port]}"
    }
  }

  node_files = {
    for name, server in local.servers : name => merge(var.node_settings, local.shared[name], {
      node   = name
      region = server.region
      join = {
        controllers = [for controller in local.controllers[server.region] : "${controller.host}:${local.ports.internal}"]
        zone        = server.zone
      }
      listen    = local.listen[name]
      sql       = { listen = "${coalesce(server.address, "0.0.0.0")}:${local.ports.sql}" }
      advertise = { for port in keys(local.listen[name]) : port => "${server.host}:${local.ports[port]}" }
    }) if server.kind == "node"
  }

  controller_files = {
    for name, server in local.servers : name => merge(var.controller_settings, local.shared[name], {
      controller = name
      cluster    = var.founding_file
      listen     = local.listen[name]
    }) if server.kind == "controller"
  }

  files = merge(local.node_files, local.controller_files)

  founding = {
    cluster = var.cluster
    regions = {
      for region, it in var.regions : region => {
        for key, value in {
          witness      = it.witness ? true : null
          partitions   = it.witness ? null : it.partitions
          replicas     = it.witness ? null : it.replicas
          nodes        = it.witness ? null : length(it.zones) * local.nodes_per_zone[region]
          coordinates  = it.location
          joined-later = it.joined_later ? true : null
          controllers = {
            for name, controller in local.controllers[region] : name => {
              for port in ["internal", "raft"] : port => "${controller.host}:${local.ports[port]}"
            }
          }
        } : key => value if value != null
      }
    }
  }
}
