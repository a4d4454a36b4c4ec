# The plan of an invalid cluster fails with an error for the variable that causes it.

variables {
  regions = {
    eu-west  = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"] }
    us-east  = { cidr = "127.20.2.0/24", zones = ["a", "b", "c"] }
    ap-south = { cidr = "127.20.3.0/24", zones = ["a", "b", "c"] }
  }
}

run "two_regions_lack_a_third_vote" {
  command = plan
  variables {
    regions = {
      eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"] }
      us-east = { cidr = "127.20.2.0/24", zones = ["a", "b", "c"] }
    }
  }
  expect_failures = [var.regions]
}

run "witnesses_alone_hold_no_data" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/24", zones = ["a"], witness = true } }
  }
  expect_failures = [var.regions]
}

run "an_even_number_of_replicas" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"], replicas = 2 } }
  }
  expect_failures = [var.regions]
}

run "fewer_zones_than_replicas" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b"] } }
  }
  expect_failures = [var.regions]
}

run "an_even_number_of_controllers" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"], controllers = 2 } }
  }
  expect_failures = [var.regions]
}

run "a_zone_twice" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b", "b"], replicas = 1 } }
  }
  expect_failures = [var.regions]
}

run "a_zone_called_as_controllers_are" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/24", zones = ["a", "b", "ctl"] } }
  }
  expect_failures = [var.regions]
}

run "a_name_that_servers_refuse" {
  command = plan
  variables {
    regions = { EU_West = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"] } }
  }
  expect_failures = [var.regions]
}

run "overlapping_addresses" {
  command = plan
  variables {
    tls = { ca = "ca.crt", cert = "node.crt", key = "node.key" }
    regions = {
      eu-west  = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"] }
      us-east  = { cidr = "10.1.128.0/17", zones = ["a", "b", "c"] }
      ap-south = { cidr = "10.3.0.0/16", zones = ["a", "b", "c"] }
    }
  }
  expect_failures = [var.regions]
}

run "no_addresses_at_all" {
  command = plan
  variables {
    regions = { eu-west = { zones = ["a", "b", "c"] } }
  }
  expect_failures = [var.regions]
}

run "a_block_too_small" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "127.20.1.0/28", zones = ["a", "b", "c"] } }
  }
  expect_failures = [var.regions]
}

run "plaintext_beyond_loopback" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"] } }
  }
  expect_failures = [var.tls]
}

run "plaintext_by_name" {
  command = plan
  variables {
    host = "{server}.example"
  }
  expect_failures = [var.tls]
}

run "one_name_for_all" {
  command = plan
  variables {
    tls  = { ca = "ca.crt", cert = "node.crt", key = "node.key" }
    host = "{region}.example"
  }
  expect_failures = [var.host]
}

run "a_domain_of_an_unknown_region" {
  command = plan
  variables {
    residency_domains = { eu = ["eu-west", "eu-north"] }
  }
  expect_failures = [var.residency_domains]
}

run "settings_that_the_map_makes" {
  command = plan
  variables {
    node_settings = { log = { level = "debug" } }
  }
  expect_failures = [var.node_settings]
}

run "automatic_failover_needs_an_heir" {
  command = plan
  variables {
    failover = "automatic"
    regions = {
      eu-west  = { cidr = "127.20.1.0/24", zones = ["a", "b", "c"] }
      us-east  = { cidr = "127.20.2.0/24", zones = ["a"], witness = true }
      ap-south = { cidr = "127.20.3.0/24", zones = ["a"], witness = true }
    }
  }
  expect_failures = [var.failover]
}

run "automatic_failover_is_in_the_founding_file" {
  command = plan
  variables {
    failover = "automatic"
  }
  assert {
    condition     = yamldecode(output.founding).failover == "automatic"
    error_message = "The founding file should have the setting."
  }
}
