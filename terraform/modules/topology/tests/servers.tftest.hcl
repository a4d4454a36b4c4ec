# Server configurations for one region, for two regions and a witness, and for five and more regions.

run "two_regions_and_a_witness" {
  command = plan
  variables {
    regions = {
      eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"], location = { latitude = 53.35, longitude = -6.26 } }
      us-east = { cidr = "127.20.2.0/24", zones = ["a", "b", "c"], nodes_per_zone = 2, partitions = 4 }
      brazil  = { cidr = "127.20.3.0/24", zones = ["a"], witness = true }
    }
    residency_domains = { eu = ["eu-west"] }
    node_settings     = { store = { memtable = "16MiB" } }
  }

  assert {
    condition     = length(output.servers) == 3 + 3 + 6
    error_message = "There should be one controller per region, and the nodes of two regions."
  }
  assert {
    condition = yamldecode(output.servers["us-east-b-1"].file) == {
      node      = "us-east-b-1"
      region    = "us-east"
      data-dir  = "data"
      join      = { controllers = ["127.20.2.5:7401"], zone = "b" }
      listen    = { client = "127.20.2.41:7400", internal = "127.20.2.41:7401", raft = "127.20.2.41:7402" }
      advertise = { client = "127.20.2.41:7400", internal = "127.20.2.41:7401", raft = "127.20.2.41:7402" }
      http      = { listen = "127.20.2.41:7403" }
      sql       = { listen = "127.20.2.41:7404" }
      log       = { format = "json" }
      store     = { memtable = "16MiB" }
    }
    error_message = "The node's file has other settings: ${output.servers["us-east-b-1"].file}"
  }
  assert {
    condition     = yamldecode(output.servers["brazil-ctl-0"].file).cluster == "world.yaml"
    error_message = "The controller's file should name the founding file."
  }
  assert {
    condition = yamldecode(output.founding) == {
      cluster = "isochrone"
      regions = {
        brazil = { witness = true, controllers = { brazil-ctl-0 = { internal = "127.20.3.5:7401", raft = "127.20.3.5:7402" } } }
        eu-west = {
          partitions  = 1, replicas = 3, nodes = 3
          coordinates = { latitude = 53.35, longitude = -6.26 }
          controllers = { eu-west-ctl-0 = { internal = "127.20.1.5:7401", raft = "127.20.1.5:7402" } }
        }
        us-east = {
          partitions  = 4, replicas = 3, nodes = 6
          controllers = { us-east-ctl-0 = { internal = "127.20.2.5:7401", raft = "127.20.2.5:7402" } }
        }
      }
    }
    error_message = "The founding file has other settings: ${output.founding}"
  }
  assert {
    condition     = output.endpoints["eu-west"] == "127.20.1.8:7400,127.20.1.40:7400,127.20.1.72:7400" && !contains(keys(output.endpoints), "brazil")
    error_message = "Endpoints should contain only nodes."
  }
}

run "servers_by_name" {
  command = plan
  variables {
    regions = { eu-west = { zones = ["a", "b", "c"], controllers = 3 } }
    host    = "{server}.{region}.example"
    tls     = { ca = "/tls/ca.crt", cert = "/tls/{server}.crt", key = "/tls/{server}.key", server-names = ["*.example"] }
  }

  assert {
    condition     = yamldecode(output.servers["eu-west-a-0"].file).advertise.raft == "eu-west-a-0.eu-west.example:7402"
    error_message = "The node should advertise its name."
  }
  assert {
    condition     = yamldecode(output.servers["eu-west-a-0"].file).listen.raft == "0.0.0.0:7402"
    error_message = "Without a 'cidr' the node should listen on all addresses."
  }
  assert {
    condition     = yamldecode(output.servers["eu-west-a-0"].file).tls == { ca = "/tls/ca.crt", cert = "/tls/eu-west-a-0.crt", key = "/tls/eu-west-a-0.key", server-names = ["*.example"] }
    error_message = "The paths should contain the node's own name."
  }
  assert {
    condition     = length(yamldecode(output.servers["eu-west-a-0"].file).join.controllers) == 3
    error_message = "The node should know all controllers of its region."
  }
}

run "five_regions" {
  command = plan
  variables {
    tls = { ca = "ca.crt", cert = "node.crt", key = "node.key" }
    regions = {
      for number in range(5) : "region-${number}" => { cidr = "10.${number}.0.0/16", zones = ["a", "b", "c"] }
    }
  }

  assert {
    condition     = length(distinct([for server in output.servers : server.address])) == 5 * 4
    error_message = "Each server should have its own address."
  }
}

# Adding regions does not change the servers of existing regions.
run "a_region_more" {
  command = plan
  variables {
    tls = { ca = "ca.crt", cert = "node.crt", key = "node.key" }
    regions = {
      for number in range(7) : "region-${number}" => { cidr = "10.${number}.0.0/16", zones = ["a", "b", "c"] }
    }
  }

  assert {
    condition     = alltrue([for name, server in run.five_regions.servers : output.servers[name] == server])
    error_message = "The servers of existing regions should keep their configuration."
  }
}

run "short_of_partitions" {
  command = plan
  variables {
    regions = {
      single  = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"] }
      enough  = { cidr = "127.20.2.0/24", zones = ["a", "b", "c"], nodes_per_zone = 2, partitions = 4 }
      short   = { cidr = "127.20.3.0/24", zones = ["a", "b", "c"], nodes_per_zone = 2, partitions = 3 }
      omitted = { cidr = "127.20.4.0/24", zones = ["a", "b", "c"], nodes_per_zone = 2 }
      witness = { cidr = "127.20.5.0/24", zones = ["a"], nodes_per_zone = 2, witness = true }
    }
  }

  assert {
    condition     = output.short_of_partitions == ["omitted", "short"]
    error_message = "A region with several nodes per zone should need two partitions for each."
  }
}

run "scale" {
  command = plan
  variables {
    regions = {
      grows   = { cidr = "127.20.1.0/24", zones = ["a"], replicas = 1 }
      drained = { cidr = "127.20.2.0/24", zones = ["a"], replicas = 1, nodes_per_zone = 3 }
      stores  = { cidr = "127.20.3.0/24", zones = ["a"], replicas = 1, nodes_per_zone = 3 }
    }
    scale = {
      grows   = { nodes_per_zone = 2, keep = ["grows-a-0"] }
      drained = { nodes_per_zone = 1, keep = ["drained-a-0"] }
      stores  = { nodes_per_zone = 1, keep = ["stores-a-0", "stores-a-1-disk7"] }
    }
  }

  assert {
    condition = [for name, server in output.servers : name if server.kind == "node"] == [
      "drained-a-0", "grows-a-0", "grows-a-1", "stores-a-0", "stores-a-1"
    ]
    error_message = "The advice should set the number of nodes, but keep those that are not drained."
  }
}
