# The plan fails for values that AWS does not allow or that would be insecure.

mock_provider "aws" {
  source = "./tests/mocks"
}

variables {
  release = { bucket = "releases", key = "isochrone.tar.gz", sha256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" }
  regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"] } }
}

run "clients_from_everywhere" {
  command = plan
  variables {
    regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"], clients = ["0.0.0.0/0"] } }
  }
  expect_failures = [var.regions]
}

run "clients_from_half_of_everywhere" {
  command = plan
  variables {
    regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"], clients = ["0.0.0.0/1", "128.0.0.0/1"] } }
  }
  expect_failures = [var.regions]
}

run "metrics_for_everybody" {
  command = plan
  variables {
    regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"], monitors = ["::/0"] } }
  }
  expect_failures = [var.regions]
}

run "a_region_that_aws_lacks" {
  command = plan
  variables {
    regions = { eu-west = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"] } }
  }
  expect_failures = [var.regions]
}

run "zones_with_their_region" {
  command = plan
  variables {
    regions = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["1a", "1b", "1c"] } }
  }
  expect_failures = [var.regions]
}

run "zones_without_room" {
  command = plan
  variables {
    regions = { eu-west-1 = { cidr = "10.1.0.0/24", zones = ["a", "b", "c"] } }
  }
  expect_failures = [var.regions]
}

run "one_bucket_for_all_regions" {
  command = plan
  variables {
    regions = {
      eu-west-1  = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"] }
      us-east-1  = { cidr = "10.2.0.0/16", zones = ["a", "b", "c"] }
      ap-south-1 = { cidr = "10.3.0.0/16", zones = ["a"], witness = true }
    }
  }
  expect_failures = [var.release]
}

run "a_directory_without_an_authority" {
  command = plan
  variables {
    ca_directory = "tests"
  }
  expect_failures = [var.ca_directory]
}

run "a_release_without_a_sum" {
  command = plan
  variables {
    release = { bucket = "releases", key = "isochrone.tar.gz", sha256 = "latest" }
  }
  expect_failures = [var.release]
}
