variable "ends" {
  description = "The networks of two regions, by region: output 'network' of module 'region'."
  type = map(object({
    vpc         = string
    cidr        = string
    route_table = string
    servers     = string # security group of the servers
  }))

  validation {
    condition     = length(var.ends) == 2
    error_message = "ends must contain two regions."
  }
}

variable "ports" {
  description = "Ports by purpose: output 'ports' of module 'topology'."
  type        = object({ client = number, internal = number, raft = number })
}

variable "has_clients" {
  description = "Whether a backup runs in one of the regions. It also calls the other region's port for clients."
  type        = bool
}
