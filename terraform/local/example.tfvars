# Three regions that can grow to two nodes per zone. Copy this file to terraform.tfvars before the first apply.
regions = {
  ap-south = { cidr = "127.30.1.0/24", partitions = 4, location = { latitude = 19.08, longitude = 72.88 } }
  eu-west  = { cidr = "127.30.2.0/24", partitions = 4, location = { latitude = 53.35, longitude = -6.26 } }
  us-east  = { cidr = "127.30.3.0/24", partitions = 4, location = { latitude = 39.04, longitude = -77.49 } }
}

# These limits apply to each partition of a node. Together they fit the default 'memory'.
node_settings = { store = { memtable = "4MiB", memory = "12MiB", row-cache = "4MiB" } }
