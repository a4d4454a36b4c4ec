module "topology" {
  source = "../modules/topology"

  cluster             = "local"
  regions             = var.regions
  scale               = var.scale
  controller_settings = var.controller_settings
  allow_even_votes    = var.allow_even_votes
  failover            = var.failover
  residency_domains   = var.residency_domains
  founding_file       = "../../../world.yaml"
  node_settings       = merge(var.node_settings, { engine = merge(try(var.node_settings.engine, {}), { allow-ram-disk = true }) })
}

locals {
  directory = startswith(var.directory, "/") ? var.directory : abspath("${path.module}/${var.directory}")
  script    = abspath("${path.module}/servers.sh")

  environment = {
    ISOCHRONE           = startswith(var.isochrone, "/") ? var.isochrone : abspath("${path.module}/${var.isochrone}")
    ISOCHRONE_JAVA_OPTS = "-Xmx${var.memory} -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
  }

  # The files of each region's servers as one text. A line with kind and name precedes each file.
  files = {
    for region in keys(var.regions) : region => join("", [
      for name, server in module.topology.servers : "--- ${server.kind} ${name}\n${server.file}" if server.region == region
    ])
  }
}

# A warning, not an error: nodes without partitions still take over from lost ones.
check "partitions" {
  assert {
    condition     = length(module.topology.short_of_partitions) == 0
    error_message = "Some nodes of ${join(", ", module.topology.short_of_partitions)} may get no rows: a region needs two partitions for each node of a zone. Later, only 'isochrone partition split' adds partitions. See docs/setup/sizing.md."
  }
}

# The cluster's directory, which is fixed once it exists. All other resources use this value, even if var.directory has changed.
resource "terraform_data" "directory" {
  input = local.directory

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition     = self.output == local.directory
      error_message = "'directory' can't change while the cluster exists: set it to ${self.output}, or remove the cluster with terraform destroy."
    }
  }
}

# A region's data. It remains when processes are replaced, and is deleted with the region.
resource "terraform_data" "region" {
  for_each = var.regions

  input = { script = local.script, directory = terraform_data.directory.output }

  # Terraform calls the script without a shell, here and below, so that paths may contain any character.
  provisioner "local-exec" {
    interpreter = [self.input.script, "add", self.input.directory]
    command     = each.key
    environment = { JOINED_LATER = each.value.joined_later }
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = [self.input.script, "remove", self.input.directory]
    command     = each.key
  }
}

# A region's processes. When their settings change, they restart one after the other.
resource "terraform_data" "servers" {
  for_each = var.regions

  triggers_replace = {
    files  = local.files[each.key]
    memory = var.memory
    shape  = "${each.value.partitions} partitions of ${each.value.replicas} replicas"
  }

  provisioner "local-exec" {
    interpreter = [local.script, "run", terraform_data.directory.output]
    command     = each.key
    environment = merge(local.environment, {
      FOUNDING = module.topology.founding
      FILES    = local.files[each.key]
      SHAPE    = self.triggers_replace.shape

      JOINED_LATER = each.value.joined_later
    })
  }

  depends_on = [terraform_data.region]
}

# The cluster itself. It is created once, and later settings of its regions don't change it.
resource "terraform_data" "cluster" {
  input = { script = local.script, directory = terraform_data.directory.output }

  provisioner "local-exec" {
    interpreter = [self.input.script, "found"]
    command     = self.input.directory
    environment = local.environment
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = [self.input.script, "end"]
    command     = self.input.directory
  }

  depends_on = [terraform_data.servers]
}

# The founding file sets `failover` in a new cluster. This sets it in a running one, and waits until it is in force.
resource "terraform_data" "failover" {
  count = var.failover == null ? 0 : 1

  triggers_replace = var.failover

  provisioner "local-exec" {
    interpreter = [local.environment.ISOCHRONE, "region", "leases", "--timeout", "60", "--failover"]
    command     = var.failover
    environment = merge(local.environment, { ISOCHRONE_ENDPOINTS = join(",", values(module.topology.endpoints)) })
  }

  depends_on = [terraform_data.cluster, terraform_data.servers]
}

resource "terraform_data" "residency_domain" {
  for_each = module.topology.residency_domains

  triggers_replace = each.value

  provisioner "local-exec" {
    interpreter = [local.environment.ISOCHRONE, "residency", "create", each.key, "--regions"]
    command     = join(",", each.value)
    environment = merge(local.environment, { ISOCHRONE_ENDPOINTS = join(",", values(module.topology.endpoints)) })
  }

  depends_on = [terraform_data.cluster]
}

resource "terraform_data" "backup" {
  for_each = var.backups

  triggers_replace = each.value
  input            = { script = local.script, directory = terraform_data.directory.output }

  provisioner "local-exec" {
    interpreter = [self.input.script, "start_backup", self.input.directory]
    command     = each.key
    environment = merge(local.environment, {
      ISOCHRONE_ENDPOINTS = join(",", values(module.topology.endpoints))
      OPTIONS             = join("\n", each.value)
    })
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = [self.input.script, "stop_backup", self.input.directory]
    command     = each.key
  }

  depends_on = [terraform_data.cluster, terraform_data.residency_domain]
}
