variable "cluster" {
  description = "The cluster's name."
  type        = string
}

variable "account" {
  description = "The account's ID and its AWS partition, such as aws or aws-us-gov."
  type        = object({ id = string, partition = string })
}

variable "region" {
  description = "The region's AWS name. Every resource of this module sets it."
  type        = string
}

variable "network" {
  description = "The region's address block, and the blocks of its zones by letter."
  type        = object({ cidr = string, zones = map(string) })
}

variable "callers" {
  description = "Networks that may call nodes, and networks that may read metrics."
  type        = object({ clients = set(string), monitors = set(string) })
}

variable "ports" {
  description = "Ports by purpose: output 'ports' of module 'topology'."
  type        = object({ client = number, internal = number, raft = number, http = number, sql = number })
}

variable "servers" {
  description = "The region's servers by name, from output 'servers' of module 'topology'."
  type        = map(object({ kind = string, zone = string, address = string, file = string }))
}

variable "wrapping_keys" {
  description = "ARNs of the region's KMS keys that nodes may use as wrapping keys."
  type        = list(string)
}

variable "backups" {
  description = "The backups that run on the region's first node, by name."
  type        = map(object({ bucket = string, key = string, options = string }))
}

variable "world" {
  description = "The founding file, for controllers."
  type        = string
}

variable "joined_later" {
  description = "Whether the region's controllers add it to a running cluster, instead of creating the cluster."
  type        = bool
}

variable "machines" {
  description = "The machine image of all servers; instance type, Java heap and data volume of nodes."
  type = object({
    image  = string
    type   = string
    heap   = string
    volume = object({ gib = number, iops = number, mib_per_second = number })
  })
}

variable "release" {
  description = "Bucket, key and checksum of the release's tarball."
  type        = object({ bucket = string, key = string, sha256 = string })
}

variable "has_leases" {
  description = "Whether nodes need region leases. The load balancer then avoids those that have none."
  type        = bool
}
