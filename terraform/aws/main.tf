# One provider for all regions: every resource sets its own region.
provider "aws" {
  region = keys(var.regions)[0]

  default_tags {
    tags = { Cluster = var.cluster }
  }
}

data "aws_caller_identity" "operator" {}

module "topology" {
  source            = "../modules/topology"
  cluster           = var.cluster
  regions           = var.regions
  residency_domains = var.residency_domains
  data_dir          = "/var/lib/isochrone"
  node_settings     = var.node_settings
  tls = {
    ca        = "tls/ca.crt"
    cert      = "tls/node.crt"
    key       = "tls/node.key"
    client-ca = "tls/client-ca.crt"
  }
}

locals {
  account = {
    id        = data.aws_caller_identity.operator.account_id
    partition = split(":", data.aws_caller_identity.operator.arn)[1]
  }

  founding = yamldecode(module.topology.founding)

  # Settings that are fixed once the cluster exists. The number of nodes is not: it only matters when the cluster is created.
  fixed = {
    for name, region in local.founding.regions : name => jsonencode({ for key, value in region : key => value if key != "nodes" })
  }

  servers = { for region in keys(var.regions) : region => { for name, it in module.topology.servers : name => it if it.region == region } }

  pairs = {
    for pair in setproduct(keys(var.regions), keys(var.regions)) : join("/", pair) => pair
    if index(keys(var.regions), pair[0]) < index(keys(var.regions), pair[1])
  }
}

# The cluster as it was first applied. Its controllers keep this founding file permanently, so changing one region does not change the
# servers of others. The postconditions refuse changes that a running cluster can't make, before any other resource changes.
resource "terraform_data" "founding" {
  input = {
    world   = module.topology.founding
    fixed   = local.fixed
    servers = keys(module.topology.servers)
  }

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition = self.output.fixed == local.fixed
      error_message = "These regions differ from those that the cluster was created with: ${join(", ", [
        for region in setunion(keys(self.output.fixed), keys(local.fixed)) : region
        if lookup(self.output.fixed, region, "") != lookup(local.fixed, region, "")
      ])}. This module can't add or remove regions, or change their partitions, replicas, controllers, addresses and locations. The section 'Change regions' of terraform/aws/README.md says what you can do."
    }

    postcondition {
      condition     = length(setsubtract(self.output.servers, keys(module.topology.servers))) == 0
      error_message = "These servers can't be removed, because Terraform does not move their data to other servers: ${join(", ", setsubtract(self.output.servers, keys(module.topology.servers)))}."
    }
  }
}

# A warning, not an error: nodes without partitions still take over from lost ones.
check "partitions" {
  assert {
    condition     = length(module.topology.short_of_partitions) == 0
    error_message = "Some nodes of ${join(", ", module.topology.short_of_partitions)} may get no rows: a region needs two partitions for each node of a zone. Later, only 'isochrone partition split' adds partitions. See docs/operating/sizing.md."
  }
}

module "region" {
  source   = "./region"
  for_each = var.regions

  cluster  = var.cluster
  account  = local.account
  region   = each.key
  network  = { cidr = each.value.cidr, zones = module.topology.subnets[each.key] }
  callers  = { clients = each.value.clients, monitors = each.value.monitors }
  ports    = module.topology.ports
  servers  = local.servers[each.key]
  world    = terraform_data.founding.output.world
  machines = { image = var.image, type = each.value.instance_type, heap = each.value.heap, volume = each.value.volume }
  release  = merge(var.release, { bucket = replace(var.release.bucket, "{region}", each.key) })

  wrapping_keys = [for arn in var.wrapping_keys : arn if split(":", arn)[3] == each.key]
}

module "peering" {
  source   = "./peering"
  for_each = local.pairs

  ends  = { for region in each.value : region => module.region[region].network }
  ports = module.topology.ports
}
