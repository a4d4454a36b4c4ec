# Three regions, and changes to one of them. AwsTest checks that the plans change nothing else.

mock_provider "aws" {
  source = "./tests/mocks"
}

variables {
  release = { bucket = "releases-{region}", key = "isochrone.tar.gz", sha256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" }
  regions = {
    eu-west-1  = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"], clients = ["10.40.0.0/16"], monitors = ["10.50.0.0/24"] }
    us-east-1  = { cidr = "10.2.0.0/16", zones = ["a", "b", "c"], partitions = 4 }
    ap-south-1 = { cidr = "10.3.0.0/16", zones = ["a"], witness = true }
  }
}

run "three" {
  assert {
    condition     = keys(output.endpoints) == ["eu-west-1", "us-east-1"]
    error_message = "A witness should have no endpoint for clients."
  }
}

run "change_of_us-east-1" {
  command = plan
  variables {
    regions = {
      eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"], clients = ["10.40.0.0/16"], monitors = ["10.50.0.0/24"] }
      us-east-1 = {
        cidr           = "10.2.0.0/16", zones = ["a", "b", "c", "d"]
        nodes_per_zone = 2
        partitions     = 4
        instance_type  = "m7i.xlarge"
        volume         = { gib = 200 }
        clients        = ["10.41.0.0/16"]
      }
      ap-south-1 = { cidr = "10.3.0.0/16", zones = ["a"], witness = true }
    }
  }
}

run "new_release" {
  command = plan
  variables {
    release = { bucket = "releases-{region}", key = "next.tar.gz", sha256 = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad" }
  }
}

run "upgrade_of_one_node" {
  command = plan
  plan_options {
    replace = [module.region["us-east-1"].aws_instance.server["us-east-1-b-0"]]
  }
  variables {
    release = { bucket = "releases-{region}", key = "next.tar.gz", sha256 = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad" }
  }
}

run "automatic_failover" {
  command = plan
  variables {
    failover = "automatic"
  }
  assert {
    condition     = yamldecode(local.world).failover == "automatic"
    error_message = "New controllers of a running cluster should get today's setting."
  }
}
