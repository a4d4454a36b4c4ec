# Remembers how each region was created, and refuses changes that a running cluster can't make, before any other resource changes.

locals {
  founded = yamldecode(terraform_data.founding.input.world)
  wanted  = yamldecode(module.topology.founding)

  # The controllers' founding file: today's regions, each as it was created. So new nodes in one region change no server of another,
  # and `isochrone region add` can be repeated. `failover` is today's, too: each new controller sets it with `isochrone init`.
  world = yamlencode(merge(local.wanted, {
    cluster = local.founded.cluster
    regions = { for name, region in terraform_data.region : name => region.input.settings }
  }))
}

# The cluster as it was first applied.
resource "terraform_data" "founding" {
  input = {
    world   = module.topology.founding
    servers = keys(module.topology.servers)
  }

  lifecycle {
    ignore_changes = [input]
  }
}

# A region as it was first applied, with the cluster or later.
resource "terraform_data" "region" {
  for_each = var.regions

  input = {
    settings = try(local.founded.regions[each.key], local.wanted.regions[each.key])
    servers  = setunion(keys(local.servers[each.key]), [for name in terraform_data.founding.input.servers : name if startswith(name, "${each.key}-")])
  }

  lifecycle {
    ignore_changes       = [input]
    replace_triggered_by = [terraform_data.founding]

    precondition {
      condition     = each.value.joined_later || contains(keys(local.founded.regions), each.key)
      error_message = "${each.key} is not one of the regions that the cluster was created with: set 'joined_later = true' for it."
    }

    # The number of nodes may change: it only matters when the region is created.
    postcondition {
      condition     = jsonencode(merge(self.input.settings, { nodes = 0 })) == jsonencode(merge(local.wanted.regions[each.key], { nodes = 0 }))
      error_message = "${each.key} was created with other partitions, replicas, controllers, addresses, location, 'witness' or 'joined_later', which can't change: ${jsonencode(self.input.settings)}. The section 'Change regions' of docs/setup/aws.md says what you can do."
    }

    # The advice knows which nodes are drained. The postcondition above covers the controllers.
    postcondition {
      condition     = length(setsubtract(try(module.topology.kept[each.key], self.input.servers), keys(local.servers[each.key]))) == 0
      error_message = "These servers can't be removed, because Terraform does not move their data to other servers: ${join(", ", setsubtract(try(module.topology.kept[each.key], self.input.servers), keys(local.servers[each.key])))}."
    }
  }
}
