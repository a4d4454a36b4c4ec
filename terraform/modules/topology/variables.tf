variable "cluster" {
  description = "The cluster's name, shown to operators."
  type        = string
  default     = "isochrone"
  nullable    = false

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,30}[a-z0-9]$", var.cluster))
    error_message = "cluster must have 2 to 32 lower-case letters, digits and hyphens, begin with a letter and not end with a hyphen."
  }
}

variable "regions" {
  description = <<-EOT
    The cluster's regions, by name; an odd number, without those that joined later.
    cidr: the region's IPv4 block, /16 to /24. Zones and servers get their addresses from it. Not needed if servers have names (host).
    zones: names of the region's failure domains. Addresses depend on their order, so add new zones at the end.
    nodes_per_zone: storage servers in each zone.
    controllers: servers that store the directory, at most one per zone; an odd number.
    replicas: copies of each partition, one per zone; an odd number.
    partitions: parts of the region's rows, 1 to 1024, when it is created. It needs two for each node of a zone; later ones come from splits.
    witness: if true, the region votes but stores no rows, and has only controllers.
    joined_later: true for a region that is added to the running cluster. It gets copies of all rows, and then a vote.
    location: latitude and longitude in degrees, north and east positive; for tables whose rows live in the nearest region.
  EOT
  type = map(object({
    cidr           = optional(string)
    zones          = list(string)
    nodes_per_zone = optional(number, 1)
    controllers    = optional(number, 1)
    replicas       = optional(number, 3)
    partitions     = optional(number, 1)
    witness        = optional(bool, false)
    joined_later   = optional(bool, false)
    location       = optional(object({ latitude = number, longitude = number }))
  }))
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.regions) : can(regex("^[a-z][a-z0-9-]{0,30}[a-z0-9]$", name))])
    error_message = "A region's name must have 2 to 32 lower-case letters, digits and hyphens, begin with a letter and not end with a hyphen."
  }

  validation {
    condition     = anytrue([for region in var.regions : !region.witness])
    error_message = "No region would store data: at least one region must not have 'witness = true'."
  }

  validation {
    condition     = length([for region in var.regions : region if !region.joined_later]) % 2 == 1 || var.allow_even_votes
    error_message = "The first regions have one vote each, and an even number tolerates no more failures than one vote less: add a region with 'witness = true', which stores no data. Set 'joined_later = true' for a region that you add to a running cluster, and 'allow_even_votes = true' if you remove one of the first."
  }

  validation {
    condition     = alltrue([for region in var.regions : alltrue([for zone in region.zones : can(regex("^[a-z0-9]{1,8}$", zone)) && zone != "ctl"])])
    error_message = "A zone's name must have 1 to 8 lower-case letters and digits. 'ctl' is reserved for the names of controllers."
  }

  validation {
    condition     = alltrue([for region in var.regions : length(region.zones) >= 1 && length(region.zones) <= 8 && length(distinct(region.zones)) == length(region.zones)])
    error_message = "A region must have 1 to 8 zones with different names."
  }

  validation {
    condition     = alltrue([for region in var.regions : region.replicas >= 1 && region.replicas <= 7 && region.replicas % 2 == 1])
    error_message = "replicas must be 1, 3, 5 or 7. A majority decides, so an even number tolerates no more failures than one replica less."
  }

  validation {
    condition     = alltrue([for region in var.regions : region.witness || length(region.zones) >= region.replicas])
    error_message = "The replicas of a partition are in different zones, so a region with data needs at least as many zones as replicas. Add zones or reduce 'replicas'."
  }

  validation {
    condition     = alltrue([for region in var.regions : region.controllers >= 1 && region.controllers % 2 == 1 && region.controllers <= length(region.zones)])
    error_message = "controllers must be an odd number, at most one per zone."
  }

  validation {
    condition     = alltrue([for region in var.regions : floor(region.nodes_per_zone) == region.nodes_per_zone && region.nodes_per_zone >= 1 && region.nodes_per_zone <= 20])
    error_message = "nodes_per_zone must be a whole number from 1 to 20."
  }

  validation {
    condition     = alltrue([for region in var.regions : floor(region.partitions) == region.partitions && region.partitions >= 1 && region.partitions <= 1024])
    error_message = "partitions must be a whole number from 1 to 1024."
  }

  validation {
    condition = alltrue([
      for region in var.regions :
      region.location == null ? true : abs(region.location.latitude) <= 90 && abs(region.location.longitude) <= 180
    ])
    error_message = "location: latitude must be between -90 and 90, longitude between -180 and 180."
  }

  validation {
    condition     = var.host != null || alltrue([for region in var.regions : region.cidr != null])
    error_message = "Every region needs a 'cidr', unless 'host' gives the servers names."
  }

  validation {
    condition = alltrue([
      for region in var.regions :
      region.cidr == null ? true : can(cidrnetmask(region.cidr)) && try(tonumber(split("/", region.cidr)[1]) >= 16 && tonumber(split("/", region.cidr)[1]) <= 24, false)
    ])
    error_message = "cidr must be an IPv4 block of /16 to /24, such as 10.1.0.0/16."
  }

  # Two blocks overlap if they are equal after both are cut to the shorter of their prefixes.
  validation {
    condition = alltrue(flatten([
      for one, a in var.regions : [
        for other, b in var.regions :
        one == other || a.cidr == null || b.cidr == null ? true : try(
          cidrhost("${split("/", a.cidr)[0]}/${min(split("/", a.cidr)[1], split("/", b.cidr)[1])}", 0) !=
          cidrhost("${split("/", b.cidr)[0]}/${min(split("/", a.cidr)[1], split("/", b.cidr)[1])}", 0),
          true
        )
      ]
    ]))
    error_message = "The 'cidr' blocks of two regions overlap. Servers call each other across regions, so every address must be unique."
  }
}

variable "residency_domains" {
  description = "Residency domains by name, each with the regions that its rows never leave: { eu = [\"eu-west\"] }. Tables refer to a domain by its name."
  type        = map(set(string))
  default     = {}
  nullable    = false

  validation {
    condition = alltrue([
      for regions in var.residency_domains :
      length(regions) > 0 && alltrue([for region in regions : try(!var.regions[region].witness, false)])
    ])
    error_message = "A residency domain must have at least one region, and each must be one of 'regions' that stores data."
  }
}

variable "host" {
  description = "The host name under which a server is reached; {server}, {region} and {zone} are replaced. Null: servers are reached by their addresses from 'cidr'."
  type        = string
  default     = null

  validation {
    condition     = var.host == null ? true : strcontains(var.host, "{server}")
    error_message = "host must contain {server}, because each server needs its own name."
  }
}

variable "tls" {
  description = "Paths of a server's certificates and key; {server} is replaced by the server's name. Null: plaintext, which is only allowed on loopback addresses."
  type = object({
    ca           = string
    cert         = string
    key          = string
    client-ca    = optional(string)
    crl          = optional(string)
    server-names = optional(list(string)) # not paths; see docs/setup/tls.md
  })
  default = null

  validation {
    condition     = var.tls != null || (var.host == null && alltrue([for region in var.regions : startswith(coalesce(region.cidr, "127."), "127.")]))
    error_message = "Only servers on loopback addresses may run without TLS: set 'tls' to the paths of the certificates."
  }
}

variable "data_dir" {
  description = "A server's data directory; {server} is replaced by the server's name, for servers that share a machine. Relative paths start at the directory of the server's file."
  type        = string
  default     = "data"
  nullable    = false
}

variable "founding_file" {
  description = "The path at which a controller finds the founding file (output 'founding'). Relative paths start at the directory of the controller's file."
  type        = string
  default     = "world.yaml"
  nullable    = false
}

variable "node_settings" {
  description = "Additional settings for the file of every storage server, see docs/reference/configuration.md: { store = { memtable = \"128MiB\" } }."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition = length(setintersection(
      try(keys(var.node_settings), []), ["node", "region", "data-dir", "cluster", "join", "listen", "advertise", "http", "log", "tls"]
    )) == 0
    error_message = "node_settings can't contain node, region, data-dir, cluster, join, listen, advertise, http, log or tls, because this module sets them."
  }
}

variable "allow_even_votes" {
  description = "Whether an even number of regions may vote, as after the removal of one of the first regions."
  type        = bool
  default     = false
  nullable    = false
}

variable "scale" {
  description = "What `isochrone scale advice -o json` prints. It replaces a region's nodes_per_zone, but the nodes in keep stay."
  type        = map(object({ nodes_per_zone = number, keep = optional(list(string), []) }))
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for region in var.scale : contains(range(1, 21), region.nodes_per_zone)])
    error_message = "scale: nodes_per_zone must be a whole number from 1 to 20. Lower scale.max-nodes of the controllers."
  }
}

variable "controller_settings" {
  description = "Additional settings for the file of every controller, see docs/reference/configuration.md: { scale = { max-nodes = 4 } }."
  type        = any
  default     = {}
  nullable    = false
}

variable "failover" {
  description = "automatic: the controllers fail a lost region over, see docs/recovery/failover.md. manual: an operator does. Null: the cluster keeps its setting, which is manual at first."
  type        = string
  default     = null

  validation {
    condition     = contains(["automatic", "manual"], coalesce(var.failover, "manual"))
    error_message = "failover must be automatic or manual."
  }

  validation {
    condition     = var.failover != "automatic" || (length(var.regions) >= 3 && length([for region in var.regions : region if !region.witness]) >= 2)
    error_message = "Automatic failover needs votes in three regions, and two regions with data. Add regions; the third may have 'witness = true'."
  }
}
