# One provider for all regions: every resource sets its own region.
provider "aws" {
  region = keys(var.regions)[0]

  default_tags {
    tags = { Cluster = var.cluster }
  }
}

data "aws_caller_identity" "operator" {}

module "topology" {
  source              = "../modules/topology"
  cluster             = var.cluster
  regions             = var.regions
  scale               = var.scale
  controller_settings = var.controller_settings
  allow_even_votes    = var.allow_even_votes
  failover            = var.failover
  residency_domains   = var.residency_domains
  data_dir            = "/var/lib/isochrone"
  node_settings       = var.node_settings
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

  servers = { for region in keys(var.regions) : region => { for name, it in module.topology.servers : name => it if it.region == region } }

  pairs = {
    for pair in setproduct(keys(var.regions), keys(var.regions)) : join("/", pair) => pair
    if index(keys(var.regions), pair[0]) < index(keys(var.regions), pair[1])
  }
}

# A warning, not an error: nodes without partitions still take over from lost ones.
check "partitions" {
  assert {
    condition     = length(module.topology.short_of_partitions) == 0
    error_message = "Some nodes of ${join(", ", module.topology.short_of_partitions)} may get no rows: a region needs two partitions for each node of a zone. Later, only 'isochrone partition split' adds partitions. See docs/setup/sizing.md."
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
  world    = local.world
  machines = { image = var.image, type = each.value.instance_type, heap = each.value.heap, volume = each.value.volume }
  release  = merge(var.release, { bucket = replace(var.release.bucket, "{region}", each.key) })

  joined_later  = each.value.joined_later
  has_leases    = var.failover == "automatic"
  wrapping_keys = [for arn in var.wrapping_keys : arn if split(":", arn)[3] == each.key]
  backups       = { for name, it in var.backups : name => it if it.region == each.key }
}

module "peering" {
  source   = "./peering"
  for_each = local.pairs

  ends        = { for region in each.value : region => module.region[region].network }
  ports       = module.topology.ports
  has_clients = anytrue([for it in var.backups : contains(each.value, it.region)])
}
