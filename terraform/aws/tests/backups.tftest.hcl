# A backup runs on the first node, with a key that the node may use.

mock_provider "aws" {
  source = "./tests/mocks"
}

variables {
  release       = { bucket = "releases", key = "isochrone.tar.gz", sha256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855" }
  regions       = { eu-west-1 = { cidr = "10.1.0.0/16", zones = ["a", "b", "c"] } }
  wrapping_keys = ["arn:aws:kms:eu-west-1:111122223333:key/b"]
}

run "backup" {
  variables {
    backups = { all = { region = "eu-west-1", bucket = "acme", key = "arn:aws:kms:eu-west-1:111122223333:key/b", options = "--keep 14d" } }
  }

  assert {
    condition     = output.backup_parameters["eu-west-1"] == "/isochrone/isochrone/eu-west-1-a-0"
    error_message = "The backup should run on the first node."
  }
}

run "unlisted_key" {
  command = plan
  variables {
    backups = { all = { region = "eu-west-1", bucket = "acme", key = "arn:aws:kms:eu-west-1:111122223333:key/other" } }
  }
  expect_failures = [var.backups]
}
