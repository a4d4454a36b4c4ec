variable "regions" {
  description = "The cluster's regions, by name. terraform/modules/topology explains the settings. cidr must be a block of loopback addresses."
  type = map(object({
    cidr           = string
    zones          = optional(list(string), ["a", "b", "c"])
    nodes_per_zone = optional(number, 1)
    controllers    = optional(number, 1)
    replicas       = optional(number, 3)
    partitions     = optional(number, 1)
    witness        = optional(bool, false)
    joined_later   = optional(bool, false)
    location       = optional(object({ latitude = number, longitude = number }))
  }))
  # Existing clusters depend on this default of one partition. For a cluster that can grow, copy example.tfvars.
  default = {
    ap-south = { cidr = "127.30.1.0/24", location = { latitude = 19.08, longitude = 72.88 } }
    eu-west  = { cidr = "127.30.2.0/24", location = { latitude = 53.35, longitude = -6.26 } }
    us-east  = { cidr = "127.30.3.0/24", location = { latitude = 39.04, longitude = -77.49 } }
  }
  nullable = false
}

variable "residency_domains" {
  description = "Residency domains by name, each with the regions that its rows never leave. A domain that you remove here stays in the cluster until `isochrone residency drop`."
  type        = map(set(string))
  default     = {}
  nullable    = false
}

variable "directory" {
  description = "The directory for data, logs and settings of all servers. Apply creates it, and destroy removes it."
  type        = string
  default     = "cluster"
  nullable    = false
}

variable "isochrone" {
  description = "Path of the command `isochrone`, relative to this folder: that of an unpacked release, or of this checkout, which first builds it."
  type        = string
  default     = "../../isochrone"
  nullable    = false
}

variable "memory" {
  description = "Java heap of each server, in the format of -Xmx."
  type        = string
  default     = "320m"
  nullable    = false

  validation {
    condition     = can(regex("^[1-9][0-9]*[mg]$", var.memory))
    error_message = "memory must be a number followed by m or g, such as 320m."
  }
}

variable "node_settings" {
  description = "Additional settings for the file of every storage server, see docs/reference/configuration.md. The default limits memory, because many servers share this machine."
  type        = any
  default     = { store = { memtable = "16MiB", memory = "48MiB", row-cache = "16MiB" } }
}

variable "allow_even_votes" {
  description = "Whether an even number of regions may vote, as after the removal of one of the first regions."
  type        = bool
  default     = false
  nullable    = false
}

variable "backups" {
  description = "Backups by name, each with the options of `isochrone backup run`. Use absolute paths. Destroy stops them, and keeps their files."
  type        = map(list(string))
  default     = {}
  nullable    = false

  validation {
    condition     = alltrue([for name in keys(var.backups) : can(regex("^[a-z][a-z0-9-]*$", name))])
    error_message = "The name of a backup has lower-case letters, digits and dashes."
  }
}

variable "scale" {
  description = "What `isochrone scale advice -o json` prints. It replaces a region's nodes_per_zone. Apply drains the nodes that it takes away."
  type        = map(object({ nodes_per_zone = number }))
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
