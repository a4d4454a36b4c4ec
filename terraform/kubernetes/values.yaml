# Settings of the whole cluster. They must be equal in every region, and Terraform accepts the same file (-var-file).
# ../modules/topology/variables.tf explains `regions`. The chart ignores a region's cidr, because Kubernetes assigns the addresses.
cluster: isochrone
regions: {} # {eu-west: {zones: [a, b, c], partitions: 16}}; without partitions, a region spreads over more nodes only after splits
residency_domains: {}

# automatic: the controllers fail a lost region over (docs/recovery/failover.md). manual: an operator does. Each install and upgrade
# sets it. Null: the cluster keeps its setting, which is manual at first.
failover: null

# Additional settings for the file of every storage server, see docs/reference/configuration.md: {store: {memtable: 128MiB}}.
node_settings: {}
controller_settings: {} # the same for controllers: {scale: {max-nodes: 4}}

# What `isochrone scale advice -o json` prints. It replaces a region's nodes_per_zone, but nodes stay until they are drained.
scale: {}

# The host name under which clients and the servers of all regions reach a server; {server}, {region} and {zone} are replaced. Null:
# {server}.isochrone-{region}.NAMESPACE.svc.cluster.local, which works if each Kubernetes cluster resolves the names of the others.
host: null

# ---- Settings of this Kubernetes cluster, from here on.

# The region that runs in this Kubernetes cluster, one of `regions`.
region: null

# The label topology.kubernetes.io/zone of the Kubernetes nodes. {zone} is replaced by the zone's name in `regions`: eu-west-1{zone}.
zone_label: "{zone}"

# The container image. Null: isochrone:VERSION, with the chart's appVersion.
image: null
image_pull_secrets: [] # [{name: …}]

certificates:
  # An existing Secret. The chart never creates it, and no value contains a certificate.
  secret: isochrone-tls
  # Keys of the Secret. The defaults are the files of `isochrone cert node --name node`. cert-manager has tls.crt, tls.key, and ca.crt
  # for both authorities.
  cert: node.crt
  key: node.key
  ca: ca.crt
  client_ca: client-ca.crt
  # The names by which servers recognise each other's certificates (docs/setup/tls.md). Empty: if `ca` and `client_ca` are the same key,
  # `host` with * for {server}, {region} and {zone}. No client may get a certificate with such a name.
  server_names: []
  # An existing ConfigMap with the key revoked.crl, which has lists of revoked certificates. Null: none.
  revoked: null

# An existing Secret whose keys become files in /etc/isochrone-secrets on nodes, such as a wrapping key or Vault's token. Null: none.
node_secret: null

# The service account of the nodes, by which a cloud gives them a role. Without name and annotations: the namespace's default one.
node_service_account:
  name: null # without annotations: an existing account
  annotations: {} # the chart creates an account with them: {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/isochrone"}

# The backups that run in this region, by name (docs/setup/backup.md). Each has:
#   options: those of `isochrone backup run`: [--to, "s3://acme/all?region=eu-west-1", --key, "file:/etc/isochrone-secrets/wrapping.key"]
#   secret: an existing Secret whose keys become files in /etc/isochrone-secrets: ca.crt, backup.crt and backup.key of
#     `isochrone cert client --name backup`, and if needed a wrapping key and AWS's file `credentials`
#   service_account, claim (optional): an existing account with a role for the bucket; an existing claim, which is mounted at /backup
backups: {}

# Annotations of all pods: {sidecar.istio.io/inject: "false"}.
pod_annotations: {}

# Allowed callers in addition to the servers of this namespace, each list in the format of `from` in a NetworkPolicy. Empty: none.
access:
  clients: [] # ports 7400 and 7404 (SQL); all pods of this namespace: [{podSelector: {}}]
  servers: [] # ports 7401 and 7402, in both directions; the pod addresses of other regions: [{ipBlock: {cidr: 10.2.0.0/16}}]
  metrics: [] # port 7403; a namespace: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  services: [] # what servers and backups may call, on any port: S3, Vault, AWS KMS and STS, an OpenID provider: [{ipBlock: {cidr: 10.9.0.7/32}}]

# See docs/setup/sizing.md. A server's heap is 1 GB unless ISOCHRONE_JAVA_OPTS sets another size.
node:
  storage: 100Gi
  resources:
    requests: { cpu: "2", memory: 2Gi }
    limits: { memory: 2Gi }
controller:
  storage: 10Gi
  resources:
    requests: { cpu: 250m, memory: 2Gi }
    limits: { memory: 2Gi }
storage_class: null # null: the default of the Kubernetes cluster

# Additional environment variables of every server: {ISOCHRONE_JAVA_OPTS: -Xmx4g, ISOCHRONE_LOG_LEVEL: info}.
environment: {}
