variable "cluster" {
  description = "The cluster's name. It is in the names or tags of all its resources, and in the paths of its certificates."
  type        = string
  default     = "isochrone"
  nullable    = false

  validation {
    condition     = !startswith(var.cluster, "internal-")
    error_message = "cluster must not begin with 'internal-', because the load balancer has this name and AWS does not allow it."
  }
}

variable "regions" {
  description = <<-EOT
    The cluster's regions, by their AWS names. modules/topology explains the settings that are not listed here, and has their defaults.
    cidr: the region's private network, /16 to /23. It must not overlap with networks that the cluster is connected to.
    zones: letters of availability zones. Addresses depend on their order, so add new zones at the end.
    instance_type, volume: instance type (x86_64) and data volume of nodes.
    heap: Java heap of a node, in the format of -Xmx; see docs/setup/sizing.md.
    clients: networks that may call nodes (7400, and 7404 for SQL), none by default. Include clients in other regions: they call a row's home directly.
    monitors: networks that may read metrics (7403), none by default.
  EOT
  type = map(object({
    cidr           = string
    zones          = list(string)
    nodes_per_zone = optional(number)
    controllers    = optional(number)
    replicas       = optional(number)
    partitions     = optional(number)
    witness        = optional(bool)
    joined_later   = optional(bool, false)
    location       = optional(object({ latitude = number, longitude = number }))
    instance_type  = optional(string, "m7i.large")
    heap           = optional(string, "1g")
    volume = optional(object({
      gib            = optional(number, 100)
      iops           = optional(number, 3000)
      mib_per_second = optional(number, 125)
    }), {})
    clients  = optional(set(string), [])
    monitors = optional(set(string), [])
  }))
  nullable = false

  validation {
    condition     = alltrue([for name in keys(var.regions) : can(regex("^[a-z]{2}(-[a-z]+)+-[0-9]$", name))])
    error_message = "A region must have its AWS name, such as eu-west-1."
  }

  validation {
    condition     = alltrue(flatten([for region in var.regions : [for zone in region.zones : can(regex("^[a-z]$", zone))]]))
    error_message = "A zone must be the letter that AWS appends to the region: a for eu-west-1a."
  }

  validation {
    condition     = alltrue([for region in var.regions : try(tonumber(split("/", region.cidr)[1]) <= 23, false)])
    error_message = "cidr must be /16 to /23, because each zone also needs addresses for the load balancer and the endpoints."
  }

  validation {
    condition = alltrue(flatten([
      for region in var.regions : [
        for cidr in setunion(region.clients, region.monitors) : can(cidrnetmask(cidr)) && try(tonumber(split("/", cidr)[1]) >= 8, false)
      ]
    ]))
    error_message = "clients and monitors must be IPv4 networks of /8 or smaller, such as 10.40.0.0/16. Access from everywhere is not allowed."
  }

  validation {
    condition     = alltrue([for region in var.regions : can(regex("^[1-9][0-9]*[mg]$", region.heap))])
    error_message = "heap must be a number followed by m or g, such as 4g."
  }

  validation {
    condition     = alltrue([for region in var.regions : region.volume.gib >= 10 && region.volume.gib <= 16384])
    error_message = "volume.gib must be between 10 and 16384."
  }
}

variable "allow_even_votes" {
  description = "Whether an even number of regions may vote, as after the removal of one of the first regions."
  type        = bool
  default     = false
  nullable    = false
}

variable "release" {
  description = <<-EOT
    The release that servers run: isochrone-VERSION-linux-x86_64.tar.gz in one of your buckets in each region.
    bucket: a bucket that contains only releases, because servers may read all of it. {region} is replaced by the region's name:
    servers can only reach buckets of their own region.
    key: the tarball's key in the bucket.
    sha256: the tarball's checksum.
  EOT
  type = object({
    bucket = string
    key    = string
    sha256 = string
  })
  nullable = false

  validation {
    condition     = length(var.regions) == 1 || strcontains(var.release.bucket, "{region}")
    error_message = "release.bucket must contain {region}, because each region needs its own bucket."
  }

  validation {
    condition     = can(regex("^[0-9a-f]{64}$", var.release.sha256))
    error_message = "release.sha256 must be 64 hexadecimal digits, as printed by sha256sum."
  }
}

variable "ca_directory" {
  description = "The directory that `isochrone cert ca` created on this machine. With it, apply certifies new servers, and needs `isochrone` and `aws` on the PATH. Null: servers wait until you run certify.sh."
  type        = string
  default     = null

  validation {
    condition = var.ca_directory == null ? true : alltrue([
      for file in ["ca.crt", "ca.key", "client-ca.crt"] : try(fileexists("${abspath(pathexpand(var.ca_directory))}/${file}"), false)
    ])
    error_message = "ca_directory must be a directory with ca.crt, ca.key and client-ca.crt. For a new cluster, create it with `isochrone cert ca --out DIRECTORY`; for an existing cluster, name the one that certified its servers."
  }
}

variable "image" {
  description = "The machine image. It must contain systemd, the AWS CLI and the SSM agent, like Amazon Linux 2023. Default: the newest Amazon Linux 2023 at the launch of each instance."
  type        = string
  default     = "resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64"
  nullable    = false
}

variable "residency_domains" {
  description = "Residency domains by name, each with the regions that its rows never leave: { eu = [\"eu-west-1\"] }."
  type        = map(set(string))
  default     = {}
  nullable    = false
}

variable "wrapping_keys" {
  description = "ARNs of KMS keys for `isochrone encryption enable --key aws-kms://ARN`. Nodes may use the keys of their own region."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition = alltrue([
      for arn in var.wrapping_keys : contains(keys(var.regions), try(regex("^arn:[a-z-]+:kms:([a-z0-9-]+):[0-9]{12}:key/[a-z0-9-]+$", arn)[0], ""))
    ])
    error_message = "wrapping_keys must be ARNs of keys, not of aliases, in the cluster's regions."
  }
}

variable "backups" {
  description = <<-EOT
    Backups by name. Each runs on the first node of its region, and writes to the prefix NAME of an existing bucket there.
    key: one of wrapping_keys in that region. options: more options of `isochrone backup run`, such as "--domain eu --keep 14d".
  EOT
  type        = map(object({ region = string, bucket = string, key = string, options = optional(string, "") }))
  default     = {}
  nullable    = false

  validation {
    condition = alltrue([
      for name, it in var.backups :
      can(regex("^[a-z][a-z0-9-]*$", name)) && can(regex("^[a-z0-9.-]+$", it.bucket)) && can(regex("^[a-z0-9 -]*$", it.options))
    ])
    error_message = "The name, the bucket and the options of a backup have lower-case letters, digits and dashes."
  }

  validation {
    condition = alltrue([
      for it in var.backups :
      contains(var.wrapping_keys, it.key) && try(split(":", it.key)[3] == it.region && var.regions[it.region].witness != true, false)
    ])
    error_message = "A backup needs a region with nodes, and a key of that region that is listed in wrapping_keys."
  }
}

variable "node_settings" {
  description = "Additional settings for the file of every storage server, see docs/reference/configuration.md: { store = { memtable = \"128MiB\" } }."
  type        = any
  default     = {}
}

variable "scale" {
  description = "What `isochrone scale advice -o json` prints. It replaces a region's nodes_per_zone, but the nodes in keep stay."
  type        = map(object({ nodes_per_zone = number, keep = optional(list(string), []) }))
  default     = {}
  nullable    = false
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
}
